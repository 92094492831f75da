package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.Maintenance;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.FollowerRole;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.supervision.Supervised;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The owner of one partition's log: an actor on an event loop, and the only writer. Its parent,
 * {@link ReplicaEntity}, assigns the role, which is a {@link LeaderRole} or {@link FollowerRole}.
 * Requests arrive through {@link ReplicaHandle}. {@link LogTasks} runs blocking work (flush, close,
 * delete) and sends a message at its end.
 *
 * <p>Every append is answered exactly once: by {@link LeaderRole} while this replica leads;
 * otherwise by the rejections here; from the stash if opening fails; and by {@link
 * UndeliveredRequests} if it arrives after the actor has stopped.
 *
 * <p>After a disk error or a broken invariant the log is not touched again, and the replica is
 * offline until its supervisor opens it again.
 */
public final class LogOwner extends AbstractBehavior<LogOwnerCommand> {
  /** Requests that may wait for the first role, or for a leadership; more are refused. */
  static final int STASHED_MAX = 1_000;

  /**
   * How a log was closed.
   *
   * @param clean whether all records are flushed, so that the next start need not scan them
   */
  public record Closed(ReplicaHandle partition, boolean clean) {}

  /**
   * @param fetchBytesMax how much a follower fetches at once
   */
  record Parts(
      ReplicaHandle partition,
      LeaderRole.Node node,
      IsrWatch isrWatch,
      PeerLinks links,
      int fetchBytesMax,
      Executor blockingIo,
      ActorRef<ReplicaEntity.Command> parent) {}

  private final Parts parts;
  private final ReplicaHandle partition;
  private final StashBuffer<LogOwnerCommand> stash;
  private final LogTasks tasks;
  private final RoleSwitcher role;
  private final ManifestReports manifests;
  private final LogMemory memory;
  private final AppendAdmission admission;

  /** The last role from the parent; null before the first. */
  private LogOwnerCommand.@Nullable RoleCommand assigned;

  /** Null until the log is open, and again after a fault: then it is not touched any more. */
  private @Nullable Log log;

  /** Neither in a first role nor failed: requests wait, because a new topic's come early. */
  private boolean starting = true;

  /**
   * @param stash requests that came while the log was being opened
   */
  LogOwner(
      ActorContext<LogOwnerCommand> context,
      StashBuffer<LogOwnerCommand> stash,
      TimerScheduler<LogOwnerCommand> timers,
      Parts parts) {
    super(context);
    this.stash = stash;
    this.parts = parts;
    this.partition = parts.partition();
    this.tasks = new LogTasks(partition, parts.node().clock(), parts.blockingIo(), context);
    this.manifests = new ManifestReports(parts.parent());
    this.memory = partition.logMemory();
    this.admission = new AppendAdmission(partition, this::followers);
    this.role = new RoleSwitcher(this, parts, context.getSelf(), timers, tasks);
  }

  /** A fault stops it. Its parent takes the replica offline, and the log is recovered. */
  static Behavior<LogOwnerCommand> create(Parts parts) {
    return Supervised.replaceable(
        "log",
        Behaviors.setup(context ->
            Behaviors.withStash(
                STASHED_MAX,
                stash ->
                    Behaviors.withTimers(timers ->
                        new OpeningBehavior(
                            context,
                            stash,
                            parts,
                            new LogOwner(context, stash, timers, parts),
                            null)))));
  }

  @Override
  public Receive<LogOwnerCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(LogOwnerCommand.Append.class, this::onAppend)
        .onMessage(LogOwnerCommand.FollowerCommand.class, this::onFollowerCommand)
        .onMessage(LogOwnerCommand.LeaderCommand.class, this::onLeaderCommand)
        .onMessage(LogOwnerCommand.WakeReaders.class, message -> onWakeReaders())
        .onMessage(LogOwnerCommand.TaskDone.class, this::onTaskDone)
        .onMessage(LogOwnerCommand.RoleTimeReached.class, message -> onRoleTimeReached())
        .onMessage(LogOwnerCommand.Maintain.class, message -> maintain(message.task()))
        .onMessage(LogOwnerCommand.RunOnLog.class, this::onRunOnLog)
        .onMessage(LogOwnerCommand.AppendMirrored.class, this::onAppendMirrored)
        .onMessage(LogOwnerCommand.DeleteRecords.class, this::onDeleteRecords)
        .onMessage(LogOwnerCommand.ListProducers.class, this::onListProducers)
        .onMessage(LogOwnerCommand.AskLeader.class, this::onAskLeader)
        .onMessage(LogOwnerCommand.WakeExtension.class, this::onWakeExtension)
        .onMessage(
            LogOwnerCommand.TruncationJournaled.class, message -> this) // The log has failed.
        .onMessage(LogOwnerCommand.Journaled.class, this::onJournaled)
        .onMessage(LogOwnerCommand.IntegrityChanged.class, message -> onIntegrityChanged())
        .onMessage(LogOwnerCommand.Repair.class, this::onRepair)
        .onMessage(LogOwnerCommand.RoleCommand.class, this::onRole)
        .onMessage(LogOwnerCommand.Reconfigure.class, message -> reconfigure(message.config()))
        .onMessage(LogOwnerCommand.BecomeIdle.class, this::onBecomeIdle)
        .onMessage(LogOwnerCommand.Idle.class, message -> this) // The log has failed.
        .onMessage(LogOwnerCommand.GoOffline.class, this::onGoOffline)
        .onMessage(LogOwnerCommand.Close.class, this::onClose)
        .onMessage(LogOwnerCommand.Delete.class, this::onDelete)
        .onSignal(PostStop.class, signal -> stopped())
        .build();
  }

  private List<BrokerId> followers() {
    return partition.followersOf(parts.node().self());
  }

  /** The log, if it is open and has not failed. */
  @Nullable Log log() {
    return log;
  }

  /** The log is open now, or cannot be opened: then the replica stays, offline. */
  void opened(LogOwnerCommand.Opened opened) {
    log = opened.log();
    if (log == null) {
      fail("cannot open the log", opened.fault());
    } else {
      partition.opened(log);
      log.reconfigure(partition.status().config());
      ActorRef<LogOwnerCommand> self = getContext().getSelf();
      log.integrity().onChange(() -> self.tell(LogOwnerCommand.IntegrityChanged.MESSAGE));
      manifests.opened(log, /* wasSuspect= */ assigned != null);
      chargeRestored();
    }
  }

  private void chargeRestored() {
    try {
      if (log != null) {
        memory.restored(log);
      }
    } catch (RuntimeException | Error fault) {
      fail("expiring producers failed", fault);
    }
  }

  ManifestReports manifests() {
    return manifests;
  }

  LogTasks tasks() {
    return tasks;
  }

  // Roles.

  private Behavior<LogOwnerCommand> onRole(LogOwnerCommand.RoleCommand next) {
    assigned = next;
    takeRole();
    parts.parent().tell(new ReplicaEntity.RoleSettled(/* skipped= */ false));
    return settled();
  }

  /** Takes the role from before a repair, if the log has just been opened again after one. */
  Behavior<LogOwnerCommand> resumeRole() {
    if (assigned == null || !starting) {
      return this;
    }
    takeRole();
    return settled();
  }

  private void takeRole() {
    Log open = log;
    if (open == null) {
      return;
    }
    if (assigned instanceof LogOwnerCommand.Lead lead) {
      try {
        role.lead(open, lead.committed(), lead.recovery());
        manifests.sendIfOutdated(open);
      } catch (RuntimeException | Error fault) {
        fail("cannot become leader", fault);
      }
    } else if (assigned instanceof LogOwnerCommand.Follow follow) {
      role.follow(open, follow.leaderEpoch(), follow.leader(), follow.recovery());
    } else if (assigned instanceof LogOwnerCommand.StandDown standDown) {
      role.standDown(standDown.leaderEpoch());
    }
  }

  private Behavior<LogOwnerCommand> settled() {
    starting = false;
    // Processes the requests that waited for the role.
    return stash.isEmpty() || partition.isAboutToLead() ? this : stash.unstashAll(this);
  }

  /** Also before the log is open. */
  Behavior<LogOwnerCommand> reconfigure(LogConfig config) {
    if (log != null) {
      log.reconfigure(config);
    }
    role.reconfigure(config);
    partition.reconfigure(config);
    return this;
  }

  // Requests and what concerns the role.

  private Behavior<LogOwnerCommand> onAppend(LogOwnerCommand.Append append) {
    LeaderRole leader = role.leader();
    if (leader != null && log != null) {
      PendingAppend pending = new Unadmitted(append);
      if (!role.extension().takes(pending)) {
        pending.applyTo(leader, log);
      }
      partition.chargeRefusals();
    } else if (waitsForRole()) {
      stash.stash(append);
    } else {
      partition.refuse(append.request(), append.listener());
    }
    return this;
  }

  /** Is admitted and charged when it is stored, because many may wait in the extension at once. */
  private final class Unadmitted implements PendingAppend {
    private final LogOwnerCommand.Append append;

    Unadmitted(LogOwnerCommand.Append append) {
      this.append = append;
    }

    @Override
    public AppendRequest request() {
      return append.request();
    }

    @Override
    public Consumer<AppendResult> listener() {
      return append.listener();
    }

    @Override
    public void applyTo(LeaderRole leader, Log open) {
      AppendAdmission.Refusal refusal = admission.refusalOf(request(), open);
      if (refusal == null) {
        append.applyTo(leader, open);
      } else {
        open.producers().refusedEarly(request().firstBatch());
        leader.refuse(request().firstBatch(), listener(), refusal.error(), refusal.message());
      }
      if (log != null) {
        manifests.sendIfOutdated(log);
        memory.appended(request(), log);
      }
    }
  }

  private Behavior<LogOwnerCommand> onAppendMirrored(LogOwnerCommand.AppendMirrored request) {
    LeaderRole leader = role.leader();
    Log open = log;
    if (leader == null || open == null) {
      UndeliveredRequests.answer(request);
      return this;
    }
    long startOffset = open.logStartOffset();
    try {
      admission.check(request.read(), open);
      leader.appendMirrored(request.read());
      request.reply().complete(open.view().logEndOffset());
    } catch (WireException refused) {
      request.reply().completeExceptionally(refused);
    }
    if (log != null) {
      manifests.sendIfOutdated(open);
      memory.replayed(open);
    }
    return open.logStartOffset() > startOffset ? maintain(Maintenance.RETENTION) : this;
  }

  private void applyRetention(Log open) {
    int deleted = open.applyRetention();
    if (deleted > 0) {
      partition
          .home()
          .deletions()
          .info(() ->
              "%s: retention deleted %s; the local log now begins at offset %s"
                  .formatted(
                      partition.id().topicPartition(),
                      deleted == 1 ? "1 segment" : deleted + " segments",
                      open.published().localLogStartOffset()));
    }
  }

  private Behavior<LogOwnerCommand> onAskLeader(LogOwnerCommand.AskLeader<?, ?> request) {
    if (role.leader() != null && request.extension().isInstance(role.extension())) {
      request.applyTo(role.extension());
    } else if (waitsForRole()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onWakeExtension(LogOwnerCommand.WakeExtension wake) {
    switch (wake) {
      case PROGRESS -> role.extension().proceed();
      case TIMER -> role.extension().timeReached();
    }
    partition.chargeRefusals();
    return this;
  }

  /** Whether requests have to wait for a role, and can. */
  private boolean waitsForRole() {
    return (starting || partition.isAboutToLead()) && !stash.isFull();
  }

  private Behavior<LogOwnerCommand> onDeleteRecords(LogOwnerCommand.DeleteRecords request) {
    LeaderRole leader = role.leader();
    if (leader != null) {
      deleteRecords(leader, request);
    } else if (waitsForRole()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private void deleteRecords(LeaderRole leader, LogOwnerCommand.DeleteRecords request) {
    try {
      role.extension().checkDeletion();
      long logStartOffset = leader.deleteRecordsBefore(request.beforeOffset());
      leader.awaitDeletion(
          logStartOffset,
          error ->
              request
                  .reply()
                  .complete(
                      error == ErrorCode.NONE
                          ? DeleteRecordsResult.deleted(logStartOffset)
                          : DeleteRecordsResult.failed(error, null)));
      maintain(Maintenance.RETENTION);
    } catch (WireException refused) {
      request.reply().complete(DeleteRecordsResult.failed(refused.error(), refused.getMessage()));
    } catch (RuntimeException | Error fault) {
      request.reply().complete(DeleteRecordsResult.failed(ErrorCode.KAFKA_STORAGE_ERROR, null));
      fail("deleting records failed", fault);
    }
  }

  private Behavior<LogOwnerCommand> onListProducers(LogOwnerCommand.ListProducers request) {
    if (log == null || role.role() == null) {
      UndeliveredRequests.answer(request);
    } else {
      request.reply().complete(log.producers().listing());
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onLeaderCommand(LogOwnerCommand.LeaderCommand command) {
    LeaderRole leader = role.leader();
    if (leader != null) {
      command.applyTo(leader);
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onFollowerCommand(LogOwnerCommand.FollowerCommand command) {
    applyToFollower(command);
    Runnable truncation = role.takeTruncation();
    if (truncation == null && log != null) {
      memory.replayed(log);
      manifests.sendIfOutdated(log);
    }
    return truncation == null || log == null
        ? this
        : new TruncatingBehavior(getContext(), parts, tasks, this, log).begin(truncation);
  }

  void applyToFollower(LogOwnerCommand.FollowerCommand command) {
    try {
      if (command.role() == role.role()) {
        command.apply();
        role.endPredecessor();
      }
    } finally {
      command.release();
    }
  }

  /** A step of a truncation has ended. Returns the next step; null if it is complete. */
  @Nullable Runnable truncated() {
    if (role.role() instanceof FollowerRole follower) {
      follower.truncated();
    }
    Runnable nextStep = role.takeTruncation();
    if (nextStep == null) {
      chargeRestored();
      rebuildDerivedFiles();
    }
    return nextStep;
  }

  private Behavior<LogOwnerCommand> onRoleTimeReached() {
    role.timeReached();
    return this;
  }

  private Behavior<LogOwnerCommand> onWakeReaders() {
    role.wakeReaders();
    return this;
  }

  // Work on the log that is not of a role.

  private Behavior<LogOwnerCommand> maintain(Maintenance task) {
    Log open = log;
    if (open == null) {
      return this;
    }
    try {
      switch (task) {
        case RETENTION -> {
          // Only renames expired files, which is fast; another task deletes them.
          applyRetention(open);
          manifests.sendIfChanged(open);
          open.footprint().closeIdleFiles();
          role.extension().logChanged();
          partition.waiters().fireNews();
          rebuildDerivedFiles();
        }
        case PRODUCER_EXPIRATION -> {
          open.producers().expire(partition.memory().isCrowded());
          partition.refusedBatches().forgetOld();
          LeaderRole leader = role.leader();
          if (leader != null) {
            leader.guards().forgetUnsettled();
          }
          partition.chargeRefusals();
        }
        case FLUSH -> {}
      }
      memory.follow(open);
      if (open.flushDue()) {
        tasks.doSoon(Task.FLUSH, open);
      }
    } catch (RuntimeException | Error fault) {
      fail(task + " failed", fault);
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onRunOnLog(LogOwnerCommand.RunOnLog<?> request) {
    try {
      if (log != null) {
        request.applyTo(log);
        manifests.sendIfChanged(log);
      }
    } catch (RuntimeException | Error fault) {
      fail(request.what() + " failed", fault);
    }
    request.refuse();
    return this;
  }

  private Behavior<LogOwnerCommand> onTaskDone(LogOwnerCommand.TaskDone done) {
    tasks.ended();
    if (done.fault() != null && log != null) {
      fail(done.task() + " failed", done.fault());
    }
    // A leader may have waited with its flush for a task of the follower before it.
    role.flushed();
    if (log != null && log.expiredAwaitFlush()) {
      maintain(Maintenance.RETENTION);
    }
    if (log != null) {
      manifests.sendIfOutdated(log);
      tasks.doNext(log);
      if (log.hasUnflushedClosedSegments()) {
        tasks.flushUnlessBusy(log);
      }
    }
    return this;
  }

  // The manifest, and repairs.

  private Behavior<LogOwnerCommand> onJournaled(LogOwnerCommand.Journaled journaled) {
    Log open = log;
    if (open == null) {
      return this;
    }
    boolean releases =
        journaled.manifest().localStartOffset() > open.integrity().journaled().localStartOffset();
    open.integrity().journaled(journaled.manifest());
    try {
      manifests.confirmed();
      manifests.sendIfDue(open);
      role.flushed();
      if (releases) {
        applyRetention(open);
        manifests.sendIfChanged(open);
        partition.waiters().fireNews();
      }
    } catch (RuntimeException | Error fault) {
      fail("removing old segments failed", fault);
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onIntegrityChanged() {
    if (log != null) {
      manifests.sendSoon(log);
    }
    rebuildDerivedFiles();
    return this;
  }

  private void rebuildDerivedFiles() {
    Log open = log;
    try {
      if (open != null && open.derivedFiles().prepareRebuild()) {
        tasks.doSoon(Task.INDEX_REBUILD, open);
        if (open.flushDue()) {
          tasks.doSoon(Task.FLUSH, open);
        }
      }
    } catch (RuntimeException | Error fault) {
      fail("rebuilding an index failed", fault);
    }
  }

  private Behavior<LogOwnerCommand> onRepair(LogOwnerCommand.Repair request) {
    Log damaged = log;
    boolean isPossible =
        damaged != null
            && request.repair().isCurrent(damaged)
            && (!(request.repair() instanceof LogRepair.Recopy)
                || role.role() instanceof FollowerRole);
    request.started().complete(isPossible);
    if (damaged == null || !isPossible) {
      return this;
    }
    role.standDown(partition.status().leaderEpoch());
    partition.repairing();
    log = null;
    starting = true;
    tasks.repairSoon(request.repair(), damaged);
    return new OpeningBehavior(getContext(), stash, parts, this, damaged);
  }

  // The end.

  private Behavior<LogOwnerCommand> onBecomeIdle(LogOwnerCommand.BecomeIdle request) {
    if (log == null
        || !role.canBeIdle()
        || tasks.isRunning()
        || partition.isMoving()
        || !log.footprint().isUnused()) {
      request.refuse();
      return this;
    }
    return new IdlingBehavior(getContext(), stash, tasks, this, log, request).begin();
  }

  /** The replica is idle: nothing answers for it but that state. */
  void becomeIdle(IdleState idle) {
    ReplicaStatus last = partition.status();
    idle.show(last.role(), last.leaderEpoch(), last.replicas());
    stash.forEach(idle::giveBack);
    stash.clear();
    partition.becomeIdle(idle);
    role.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The replica is idle");
    log = null;
    // A follower may wait for records that were being read.
    partition.waiters().fireNews();
  }

  private Behavior<LogOwnerCommand> onGoOffline(LogOwnerCommand.GoOffline offline) {
    if (log != null) {
      goOffline(ErrorCode.KAFKA_STORAGE_ERROR, offline.reason());
    }
    return this;
  }

  private Behavior<LogOwnerCommand> onClose(LogOwnerCommand.Close close) {
    return end(Task.CLOSE, log, close.reason(), close.replyTo());
  }

  private Behavior<LogOwnerCommand> onDelete(LogOwnerCommand.Delete delete) {
    // Also a log that has failed: its name may be needed again.
    return end(Task.DELETE, partition.log(), delete.reason(), null);
  }

  private Behavior<LogOwnerCommand> end(
      Task last, @Nullable Log closing, ErrorCode reason, @Nullable ActorRef<Closed> replyTo) {
    partition.beginClosing(reason);
    stopServing(reason, "The partition was closed");
    return new ClosingBehavior(getContext(), parts, tasks, manifests, closing, replyTo).begin(last);
  }

  /** Ends all service after a fault; the log is not touched again. */
  void fail(String what, @Nullable Throwable fault) {
    HeapExhaustion.report(fault);
    goOffline(ErrorCode.KAFKA_STORAGE_ERROR, "The log is offline");
    parts.parent().tell(new ReplicaEntity.LogFailed(what, fault));
  }

  private void goOffline(ErrorCode reason, String message) {
    partition.goOffline(reason);
    stopServing(reason, message);
    memory.release();
  }

  /** Call it after the reason is published, so that refused requests get it. */
  private void stopServing(ErrorCode reason, String message) {
    role.end(reason, message);
    memory.leadsNot();
    log = null;
    tasks.forgetAll();
    starting = false;
    stash.forEach(UndeliveredRequests::answer);
    stash.clear();
  }

  /** Also before the log is open. */
  Behavior<LogOwnerCommand> stopped() {
    goOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The replica has stopped");
    return this;
  }
}
