package dev.ritsem.bench;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * An entity that recovers, writes one batch after another, and stops. It counts its events and
 * verifies each.
 */
final class JournalEntity extends EventSourcedBehavior<JournalEntity.Command, byte[], Long> {
  private static final byte[][] PAYLOADS = Topics.payloads(100, Topics.PAYLOADS);

  enum Command {
    WRITE
  }

  /** Batches of this size, for as long as the condition holds for the number of events. */
  record Writes(int batch, LongPredicate condition) {
    static final Writes NONE = new Writes(0, events -> false);
  }

  private final ActorRef<Command> self;
  private final Writes writes;
  private final CompletableFuture<Long> result;

  private JournalEntity(
      String id, ActorRef<Command> self, Writes writes, CompletableFuture<Long> result) {
    super(PersistenceId.of("Entity", id));
    this.self = self;
    this.writes = writes;
    this.result = result;
  }

  /** The result is the final number of events. */
  static Behavior<Command> create(String id, Writes writes, CompletableFuture<Long> result) {
    return Behaviors.setup(context -> new JournalEntity(id, context.getSelf(), writes, result));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, byte[], Long> commandHandler() {
    return (events, command) -> {
      if (!writes.condition().test(events)) {
        result.complete(events);
        return Effect().stop();
      }
      List<byte[]> batch = new ArrayList<>();
      for (int i = 0; i < writes.batch(); i++) {
        batch.add(event(events + i));
      }
      return Effect().persist(batch).thenRun(() -> self.tell(Command.WRITE));
    };
  }

  @Override
  public EventHandler<Long, byte[]> eventHandler() {
    return (events, event) -> {
      if (!Arrays.equals(event, event(events))) {
        throw new IllegalStateException(
            "event " + (events + 1) + " of " + persistenceId() + " is wrong");
      }
      return events + 1;
    };
  }

  @Override
  public SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), events -> self.tell(Command.WRITE))
        .onSignal(
            PostStop.instance(),
            events -> {
              if (!result.isDone()) {
                result.completeExceptionally(
                    new IllegalStateException(persistenceId() + " failed"));
              }
            })
        .build();
  }

  private byte[] event(long index) {
    int owner = persistenceId().id().hashCode();
    byte[] event = PAYLOADS[(int) (owner + index) & (Topics.PAYLOADS - 1)].clone();
    ByteBuffer.wrap(event).putInt(owner).putLong(index);
    return event;
  }
}
