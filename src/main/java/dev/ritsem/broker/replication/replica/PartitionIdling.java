package dev.ritsem.broker.replication.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import dev.ritsem.broker.replication.replica.PartitionCommand.EndCommand;
import dev.ritsem.broker.replication.replica.PartitionCommand.RoleCommand;
import org.jspecify.annotations.Nullable;

/**
 * The last state of a {@link PartitionActor} whose replica becomes idle. Closes the log as an
 * orderly stop does, while readers still see its last view. Requests that change it wait, and are
 * the first that the next owner of the log gets. The supervisor assigns nothing meanwhile.
 */
final class PartitionIdling extends AbstractBehavior<PartitionCommand> {
  private final StashBuffer<PartitionCommand> stash;
  private final LogTasks tasks;
  private final PartitionActor actor;
  private final Log log;
  private final PartitionCommand.BecomeIdle request;

  /** Null until the log is closed. */
  private @Nullable IdleReplica idle;

  PartitionIdling(
      ActorContext<PartitionCommand> context,
      StashBuffer<PartitionCommand> stash,
      LogTasks tasks,
      PartitionActor actor,
      Log log,
      PartitionCommand.BecomeIdle request) {
    super(context);
    this.stash = stash;
    this.tasks = tasks;
    this.actor = actor;
    this.log = log;
    this.request = request;
  }

  Behavior<PartitionCommand> begin() {
    tasks.doSoon(Task.CLOSE, log);
    return this;
  }

  @Override
  public Receive<PartitionCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(PartitionCommand.TaskDone.class, this::onTaskDone)
        .onMessage(PartitionCommand.Idle.class, message -> Behaviors.stopped())
        .onMessage(PartitionCommand.Append.class, this::onRequest)
        .onMessage(PartitionCommand.FindKey.class, this::onRequest)
        .onMessage(PartitionCommand.DeleteRecords.class, this::onRequest)
        .onMessage(EndCommand.class, this::onEnd)
        .onMessage(RoleCommand.class, message -> this) // The supervisor repeats it.
        .onAnyMessage(this::onOther)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<PartitionCommand> onTaskDone(PartitionCommand.TaskDone done) throws Exception {
    if (done.fault() != null) {
      return actor.receive(getContext(), done);
    }
    actor.manifests().sendLast(log);
    ClosedLog closed = log.closed();
    if (closed == null) {
      // Its state cannot be read: the supervisor has the log opened again.
      return Behaviors.stopped();
    }
    PartitionHandle partition = request.target();
    IdleReplica state = new IdleReplica(closed, () -> request.listener().needed(partition));
    idle = state;
    actor.becomeIdle(state);
    // Requests that were sent before the replica was idle are in the mailbox before this.
    getContext().getSelf().tell(PartitionCommand.Idle.MESSAGE);
    return this;
  }

  private Behavior<PartitionCommand> onRequest(PartitionCommand command) {
    if (idle != null) {
      idle.giveBack(command);
    } else if (stash.isFull()) {
      UndeliveredRequests.answer(command);
    } else {
      stash.stash(command);
    }
    return this;
  }

  /** The node stops, or the log directory has failed. */
  private Behavior<PartitionCommand> onEnd(EndCommand end) throws Exception {
    return idle == null ? actor.receive(getContext(), end) : this;
  }

  /** Followers fetch again, and a leader keeps what they have fetched. */
  private Behavior<PartitionCommand> onOther(PartitionCommand message) {
    UndeliveredRequests.answer(message);
    return this;
  }

  private Behavior<PartitionCommand> onPostStop() {
    if (idle == null) {
      actor.stopped();
    }
    return this;
  }
}
