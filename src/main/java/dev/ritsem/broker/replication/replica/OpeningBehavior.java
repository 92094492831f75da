package dev.ritsem.broker.replication.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.EndCommand;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.RoleCommand;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first state of a {@link LogOwner}: the log is being opened, which takes long after a crash.
 * It returns here for a repair. Requests wait for the role; of the parent's commands the last role
 * and the last end count.
 */
final class OpeningBehavior extends AbstractBehavior<LogOwnerCommand> {
  private final LogOwner.Parts parts;
  private final StashBuffer<LogOwnerCommand> stash;
  private final LogOwner next;

  /** The log that is being closed and repaired; null at the start. */
  private final @Nullable Log damaged;

  private @Nullable RoleCommand role;
  private @Nullable EndCommand end;

  OpeningBehavior(
      ActorContext<LogOwnerCommand> context,
      StashBuffer<LogOwnerCommand> stash,
      LogOwner.Parts parts,
      LogOwner next,
      @Nullable Log damaged) {
    super(context);
    this.stash = stash;
    this.parts = parts;
    this.next = next;
    this.damaged = damaged;
  }

  @Override
  public Receive<LogOwnerCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(LogOwnerCommand.Open.class, this::onOpen)
        .onMessage(LogOwnerCommand.Opened.class, this::onOpened)
        .onMessage(LogOwnerCommand.TaskDone.class, this::onTaskDone)
        .onMessage(RoleCommand.class, this::onRole)
        .onMessage(EndCommand.class, this::onEnd)
        .onMessage(LogOwnerCommand.Reconfigure.class, this::onReconfigure)
        .onAnyMessage(this::onRequest)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<LogOwnerCommand> onOpen(LogOwnerCommand.Open open) {
    getContext().pipeToSelf(open.opening(), LogOwnerCommand.Opened::new);
    return this;
  }

  private Behavior<LogOwnerCommand> onTaskDone(LogOwnerCommand.TaskDone done) throws Exception {
    Log log = Objects.requireNonNull(damaged);
    next.tasks().ended();
    if (done.fault() != null) {
      return onOpened(new LogOwnerCommand.Opened(null, done.fault()));
    }
    if (done.task() == LogTasks.Task.REPAIR) {
      next.manifests().send(log, ReplicaEntity.AfterJournal.REOPEN);
    }
    next.tasks().doNext(log);
    return this;
  }

  private Behavior<LogOwnerCommand> onRole(RoleCommand newRole) {
    if (role != null) {
      parts.parent().tell(new ReplicaEntity.RoleSettled(/* skipped= */ true));
    }
    role = newRole;
    return this;
  }

  private Behavior<LogOwnerCommand> onEnd(EndCommand newEnd) {
    // One that is to be closed or deleted stops in any case.
    if (end == null || !(newEnd instanceof LogOwnerCommand.GoOffline)) {
      end = newEnd;
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onReconfigure(LogOwnerCommand.Reconfigure reconfigure) {
    next.reconfigure(reconfigure.config());
    return this;
  }

  private Behavior<LogOwnerCommand> onPostStop() {
    next.stopped();
    return this;
  }

  private Behavior<LogOwnerCommand> onRequest(LogOwnerCommand request) {
    boolean waits =
        request instanceof LogOwnerCommand.Append
            || request instanceof LogOwnerCommand.AskLeader
            || request instanceof LogOwnerCommand.DeleteRecords;
    if (waits && !stash.isFull()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onOpened(LogOwnerCommand.Opened opened) throws Exception {
    next.opened(opened);
    Behavior<LogOwnerCommand> after = end == null ? next : next.receive(getContext(), end);
    if (after != next) {
      return after;
    }
    Log log = next.log();
    if (log != null && (log.integrity().isShort() || log.integrity().endsBeforeJournal())) {
      return new TruncatingBehavior(getContext(), parts, next.tasks(), next, log).afterLoss(role);
    }
    return role == null ? next.resumeRole() : next.receive(getContext(), role);
  }
}
