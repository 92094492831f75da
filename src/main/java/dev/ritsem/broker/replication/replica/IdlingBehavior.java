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
import dev.ritsem.broker.replication.replica.LogOwnerCommand.EndCommand;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.RoleCommand;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import org.jspecify.annotations.Nullable;

/**
 * The last state of a {@link LogOwner} whose replica becomes idle. Closes the log as an orderly
 * stop does, while readers still see its last view. Requests that change it wait, and are the first
 * that the next owner of the log gets. The supervisor assigns nothing meanwhile.
 */
final class IdlingBehavior extends AbstractBehavior<LogOwnerCommand> {
  private final StashBuffer<LogOwnerCommand> stash;
  private final LogTasks tasks;
  private final LogOwner actor;
  private final Log log;
  private final LogOwnerCommand.BecomeIdle request;

  /** Null until the log is closed. */
  private @Nullable IdleState idle;

  IdlingBehavior(
      ActorContext<LogOwnerCommand> context,
      StashBuffer<LogOwnerCommand> stash,
      LogTasks tasks,
      LogOwner actor,
      Log log,
      LogOwnerCommand.BecomeIdle request) {
    super(context);
    this.stash = stash;
    this.tasks = tasks;
    this.actor = actor;
    this.log = log;
    this.request = request;
  }

  Behavior<LogOwnerCommand> begin() {
    tasks.doSoon(Task.CLOSE, log);
    return this;
  }

  @Override
  public Receive<LogOwnerCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(LogOwnerCommand.TaskDone.class, this::onTaskDone)
        .onMessage(LogOwnerCommand.Idle.class, message -> Behaviors.stopped())
        .onMessage(LogOwnerCommand.Append.class, this::onRequest)
        .onMessage(LogOwnerCommand.AskLeader.class, this::onRequest)
        .onMessage(LogOwnerCommand.DeleteRecords.class, this::onRequest)
        .onMessage(EndCommand.class, this::onEnd)
        .onMessage(RoleCommand.class, message -> this) // The supervisor repeats it.
        .onAnyMessage(this::onOther)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<LogOwnerCommand> onTaskDone(LogOwnerCommand.TaskDone done) throws Exception {
    if (done.fault() != null) {
      return actor.receive(getContext(), done);
    }
    actor.manifests().sendLast(log);
    ClosedLog closed = log.closed();
    if (closed == null) {
      // Its state cannot be read: the supervisor has the log opened again.
      return Behaviors.stopped();
    }
    ReplicaHandle partition = request.target();
    IdleState state = new IdleState(closed, () -> request.listener().needed(partition));
    idle = state;
    partition.logMemory().closed(log);
    actor.becomeIdle(state);
    // Requests that were sent before the replica was idle are in the mailbox before this.
    getContext().getSelf().tell(LogOwnerCommand.Idle.MESSAGE);
    return this;
  }

  private Behavior<LogOwnerCommand> onRequest(LogOwnerCommand command) {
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
  private Behavior<LogOwnerCommand> onEnd(EndCommand end) throws Exception {
    return idle == null ? actor.receive(getContext(), end) : this;
  }

  /** Followers fetch again, and a leader keeps what they have fetched. */
  private Behavior<LogOwnerCommand> onOther(LogOwnerCommand message) {
    UndeliveredRequests.answer(message);
    return this;
  }

  private Behavior<LogOwnerCommand> onPostStop() {
    if (idle == null) {
      actor.stopped();
    }
    return this;
  }
}
