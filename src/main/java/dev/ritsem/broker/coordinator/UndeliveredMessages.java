package dev.ritsem.broker.coordinator;

import akka.actor.SuppressedDeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.broker.supervision.SupervisionTree;

/**
 * Fails requests that reached a coordinator's mailbox after its actor stopped. Akka reports them as
 * dead letters; without a reply their senders would wait forever. One instance per actor system, so
 * that each dead letter is handled once.
 */
final class UndeliveredMessages implements Extension {
  private static final Id ID = new Id();

  private UndeliveredMessages() {}

  /** Creates the extension on first use. */
  private static final class Id extends ExtensionId<UndeliveredMessages> {
    @Override
    public UndeliveredMessages createExtension(ActorSystem<?> system) {
      ActorRef<SuppressedDeadLetter> listener =
          SupervisionTree.of(system).spawn(listener(), "undelivered-to-coordinators");
      // Subscribed here and not by the actor, whose first turn may come too late.
      Adapter.toClassic(system)
          .eventStream()
          .subscribe(Adapter.toClassic(listener), SuppressedDeadLetter.class);
      return new UndeliveredMessages();
    }
  }

  /** Starts to handle undelivered messages. */
  static void listen(ActorSystem<?> system) {
    system.registerExtension(ID);
  }

  private static Behavior<SuppressedDeadLetter> listener() {
    return Supervised.resuming(
        "undelivered-to-coordinators",
        Behaviors.receiveMessage(letter -> {
          if (letter.message() instanceof Undeliverable message) {
            message.undelivered();
          }
          return Behaviors.same();
        }));
  }
}
