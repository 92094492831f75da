package dev.ritsem.broker.replication.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.EndCommand;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.RoleCommand;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link LogOwner} while its log is truncated by blocking I/O. It lasts until the
 * truncation survives a crash: records that are appended earlier could be lost or hidden by the
 * next start. Nothing else changes the log meanwhile. Of the parent's roles the last one counts,
 * and begins afterwards.
 */
final class TruncatingBehavior extends AbstractBehavior<LogOwnerCommand> {
  private final LogOwner.Parts parts;
  private final LogTasks tasks;
  private final LogOwner actor;
  private final Log log;
  private @Nullable RoleCommand nextRole;
  private boolean integrityChanged;
  private boolean lowersCheckpoints;

  TruncatingBehavior(
      ActorContext<LogOwnerCommand> context,
      LogOwner.Parts parts,
      LogTasks tasks,
      LogOwner actor,
      Log log) {
    super(context);
    this.parts = parts;
    this.tasks = tasks;
    this.actor = actor;
    this.log = log;
  }

  Behavior<LogOwnerCommand> begin(Runnable truncation) {
    tasks.truncateSoon(truncation, log);
    return this;
  }

  /**
   * Treats the end that a log has lost in a crash like one that was just truncated. The checkpoints
   * of a short log must not vouch for the records that get the lost offsets. They are lowered once
   * the journal knows of the loss, because they may be its only evidence.
   *
   * @param role null if none has come while the log was being opened
   */
  Behavior<LogOwnerCommand> afterLoss(@Nullable RoleCommand role) {
    nextRole = role;
    lowersCheckpoints = log.integrity().isShort();
    actor.manifests().send(log, ReplicaEntity.AfterJournal.CONFIRM_TRUNCATION);
    return this;
  }

  @Override
  public Receive<LogOwnerCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(LogOwnerCommand.TaskDone.class, this::onTaskDone)
        .onMessage(LogOwnerCommand.TruncationJournaled.class, message -> onJournaled())
        .onMessage(RoleCommand.class, this::onRole)
        .onMessage(EndCommand.class, this::onEnd)
        .onMessage(LogOwnerCommand.Maintain.class, message -> this) // The next time is soon enough.
        .onMessage(LogOwnerCommand.IntegrityChanged.class, this::onIntegrityChanged)
        .onMessage(LogOwnerCommand.Journaled.class, this::onManifestJournaled)
        .onMessage(LogOwnerCommand.Repair.class, this::refuse)
        .onMessage(LogOwnerCommand.RunOnLog.class, this::refuse)
        .onMessage(LogOwnerCommand.ListProducers.class, this::refuse)
        .onMessage(LogOwnerCommand.BecomeIdle.class, this::refuse)
        .onAnyMessage(this::onOther)
        .onSignal(PostStop.class, signal -> actor.stopped())
        .build();
  }

  private Behavior<LogOwnerCommand> onTaskDone(LogOwnerCommand.TaskDone done) throws Exception {
    if (done.fault() != null) {
      return actor.receive(getContext(), done);
    }
    if (done.task() != Task.TRUNCATION) {
      // A flush, which the truncation had to wait for.
      tasks.ended();
      tasks.doNext(log);
      return this;
    }
    tasks.ended();
    integrityChanged = false;
    actor.manifests().send(log, ReplicaEntity.AfterJournal.CONFIRM_TRUNCATION);
    tasks.doNext(log);
    return this;
  }

  private Behavior<LogOwnerCommand> onIntegrityChanged(LogOwnerCommand.IntegrityChanged message) {
    integrityChanged = true;
    return this;
  }

  private Behavior<LogOwnerCommand> onManifestJournaled(LogOwnerCommand.Journaled journaled) {
    log.integrity().journaled(journaled.manifest());
    actor.manifests().confirmed();
    return this;
  }

  private Behavior<LogOwnerCommand> onJournaled() throws Exception {
    if (lowersCheckpoints) {
      lowersCheckpoints = false;
      return begin(/* truncation= */ () -> {});
    }
    if (integrityChanged) {
      actor.manifests().sendSoon(log);
    }
    // The next role may be the same one.
    Runnable nextStep = actor.truncated();
    if (nextStep != null) {
      return begin(nextStep);
    }
    return nextRole == null ? actor.resumeRole() : actor.receive(getContext(), nextRole);
  }

  private Behavior<LogOwnerCommand> onRole(RoleCommand newRole) {
    if (nextRole != null) {
      parts.parent().tell(new ReplicaEntity.RoleSettled(/* skipped= */ true));
    }
    nextRole = newRole;
    return this;
  }

  private Behavior<LogOwnerCommand> onEnd(EndCommand end) throws Exception {
    return actor.receive(getContext(), end);
  }

  private Behavior<LogOwnerCommand> refuse(LogOwnerCommand request) {
    UndeliveredRequests.answer(request);
    return this;
  }

  /** The actor does not change the log for it. */
  private Behavior<LogOwnerCommand> onOther(LogOwnerCommand message) throws Exception {
    if (message instanceof LogOwnerCommand.FollowerCommand command) {
      actor.applyToFollower(command);
      return this;
    }
    var _ = actor.receive(getContext(), message);
    return this;
  }
}
