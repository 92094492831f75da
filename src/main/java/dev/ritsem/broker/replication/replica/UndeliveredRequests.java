package dev.ritsem.broker.replication.replica;

import akka.actor.SuppressedDeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.util.Objects;

/**
 * Answers requests that reached a partition's mailbox after its actor had stopped. Akka reports
 * such messages as dead letters, to which this actor subscribes. Otherwise their senders would wait
 * without end, and the records of a leader's response would not be released.
 */
public final class UndeliveredRequests {
  private UndeliveredRequests() {}

  /** Answers all messages that become dead letters after this call. */
  public static void listen(ActorSystem<?> system) {
    ActorRef<SuppressedDeadLetter> listener =
        SupervisionTree.of(system).spawn(create(), "undelivered-appends");
    Adapter.toClassic(system)
        .eventStream()
        .subscribe(Adapter.toClassic(listener), SuppressedDeadLetter.class);
  }

  private static Behavior<SuppressedDeadLetter> create() {
    return Supervised.resuming(
        "undelivered-appends",
        Behaviors.receiveMessage(letter -> {
          answer(letter.message());
          return Behaviors.same();
        }));
  }

  private static WireException refusalOf(ReplicaHandle target) {
    AppendResult refusal = target.refusal();
    return new WireException(refusal.error(), Objects.toString(refusal.message(), ""));
  }

  /** Refuses a request; other messages are ignored. */
  static void answer(Object message) {
    if (message instanceof LogOwnerCommand.Append append) {
      append.target().refuse(append.request(), append.listener());
    } else if (message instanceof LogOwnerCommand.LeaderResponded answered) {
      answered.release();
    } else if (message instanceof LogOwnerCommand.DeleteRecords request) {
      AppendResult refusal = request.target().refusal();
      request.reply().complete(DeleteRecordsResult.failed(refusal.error(), refusal.message()));
    } else if (message instanceof LogOwnerCommand.AppendMirrored request) {
      request.reply().completeExceptionally(refusalOf(request.target()));
    } else if (message instanceof LogOwnerCommand.ListProducers request) {
      request.reply().completeExceptionally(refusalOf(request.target()));
    } else if (message instanceof LogOwnerCommand.AskLeader<?, ?> request) {
      request.reply().completeExceptionally(refusalOf(request.target()));
    } else if (message instanceof LogOwnerCommand.BecomeIdle request) {
      request.refuse();
    } else if (message instanceof LogOwnerCommand.Repair request) {
      request.started().complete(false);
    } else if (message instanceof LogOwnerCommand.RunOnLog<?> request) {
      request.refuse();
    }
  }
}
