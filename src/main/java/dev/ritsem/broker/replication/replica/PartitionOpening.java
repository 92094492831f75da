package dev.ritsem.broker.replication.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.PartitionCommand.EndCommand;
import dev.ritsem.broker.replication.replica.PartitionCommand.RoleCommand;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first state of a {@link PartitionActor}: the log is being opened, which takes long after a
 * crash. It returns here for a repair. Requests wait for the role; of the parent's commands the
 * last role and the last end count.
 */
final class PartitionOpening extends AbstractBehavior<PartitionCommand> {
  private final PartitionActor.Parts parts;
  private final StashBuffer<PartitionCommand> stash;
  private final PartitionActor next;

  /** The log that is being closed and repaired; null at the start. */
  private final @Nullable Log damaged;

  private @Nullable RoleCommand role;
  private @Nullable EndCommand end;

  PartitionOpening(
      ActorContext<PartitionCommand> context,
      StashBuffer<PartitionCommand> stash,
      PartitionActor.Parts parts,
      PartitionActor next,
      @Nullable Log damaged) {
    super(context);
    this.stash = stash;
    this.parts = parts;
    this.next = next;
    this.damaged = damaged;
  }

  @Override
  public Receive<PartitionCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(PartitionCommand.Open.class, this::onOpen)
        .onMessage(PartitionCommand.Opened.class, this::onOpened)
        .onMessage(PartitionCommand.TaskDone.class, this::onTaskDone)
        .onMessage(RoleCommand.class, this::onRole)
        .onMessage(EndCommand.class, this::onEnd)
        .onMessage(PartitionCommand.Reconfigure.class, this::onReconfigure)
        .onAnyMessage(this::onRequest)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<PartitionCommand> onOpen(PartitionCommand.Open open) {
    getContext().pipeToSelf(open.opening(), PartitionCommand.Opened::new);
    return this;
  }

  private Behavior<PartitionCommand> onTaskDone(PartitionCommand.TaskDone done) throws Exception {
    Log log = Objects.requireNonNull(damaged);
    next.tasks().ended();
    if (done.fault() != null) {
      return onOpened(new PartitionCommand.Opened(null, done.fault()));
    }
    if (done.task() == LogTasks.Task.REPAIR) {
      next.manifests().send(log, PartitionReplica.AfterJournal.REOPEN);
    }
    next.tasks().doNext(log);
    return this;
  }

  private Behavior<PartitionCommand> onRole(RoleCommand newRole) {
    if (role != null) {
      parts.parent().tell(new PartitionReplica.RoleSettled());
    }
    role = newRole;
    return this;
  }

  private Behavior<PartitionCommand> onEnd(EndCommand newEnd) {
    // One that is to be closed or deleted stops in any case.
    if (end == null || !(newEnd instanceof PartitionCommand.GoOffline)) {
      end = newEnd;
    }
    return this;
  }

  private Behavior<PartitionCommand> onReconfigure(PartitionCommand.Reconfigure reconfigure) {
    next.reconfigure(reconfigure.config());
    return this;
  }

  private Behavior<PartitionCommand> onPostStop() {
    next.stopped();
    return this;
  }

  private Behavior<PartitionCommand> onRequest(PartitionCommand request) {
    boolean waits =
        request instanceof PartitionCommand.Append
            || request instanceof PartitionCommand.FindKey
            || request instanceof PartitionCommand.DeleteRecords;
    if (waits && !stash.isFull()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private Behavior<PartitionCommand> onOpened(PartitionCommand.Opened opened) throws Exception {
    next.opened(opened);
    Behavior<PartitionCommand> after = end == null ? next : next.receive(getContext(), end);
    if (after != next) {
      return after;
    }
    Log log = next.log();
    if (log != null && (log.integrity().isShort() || log.integrity().endsBeforeJournal())) {
      return new PartitionTruncating(getContext(), parts, next.tasks(), next, log).afterLoss(role);
    }
    return role == null ? next.resumeRole() : next.receive(getContext(), role);
  }
}
