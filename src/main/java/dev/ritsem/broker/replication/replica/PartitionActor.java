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
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import dev.ritsem.broker.replication.replica.PartitionCommand.Maintenance;
import dev.ritsem.broker.replication.role.FollowerReplica;
import dev.ritsem.broker.replication.role.LeaderReplica;
import dev.ritsem.broker.supervision.Supervised;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The owner of one partition's log: an actor on an event loop, and the only writer. Its parent,
 * {@link PartitionReplica}, assigns the role, which is a {@link LeaderReplica} or {@link
 * FollowerReplica}. Requests arrive through {@link PartitionHandle}. {@link LogTasks} runs blocking
 * work (flush, close, delete) and sends a message at its end.
 *
 * <p>Every append is answered exactly once: by {@link LeaderReplica} while this replica leads;
 * otherwise by the rejections here; from the stash if opening fails; and by {@link
 * UndeliveredRequests} if it arrives after the actor has stopped.
 *
 * <p>After a disk error or a broken invariant the log is not touched again, and the replica is
 * offline until its supervisor opens it again.
 */
public final class PartitionActor extends AbstractBehavior<PartitionCommand> {
  /** Requests that may wait for the first role, or for a leadership; more are refused. */
  static final int STASHED_MAX = 1_000;

  /**
   * How a log was closed.
   *
   * @param clean whether all records are flushed, so that the next start need not scan them
   */
  public record Closed(PartitionHandle partition, boolean clean) {}

  /**
   * @param fetchBytesMax how much a follower fetches at once
   */
  record Parts(
      PartitionHandle partition,
      LeaderReplica.Node node,
      IsrWatch isrWatch,
      PeerLinks links,
      int fetchBytesMax,
      Executor blockingIo,
      KeyIndexMemory keyMemory,
      ActorRef<PartitionReplica.Command> parent) {}

  private final Parts parts;
  private final PartitionHandle partition;
  private final StashBuffer<PartitionCommand> stash;
  private final LogTasks tasks;
  private final CurrentRole role;
  private final ManifestReports manifests;

  /** The last role from the parent; null before the first. */
  private PartitionCommand.@Nullable RoleCommand assigned;

  /** Null until the log is open, and again after a fault: then it is not touched any more. */
  private @Nullable Log log;

  /** Neither in a first role nor failed: requests wait, because a new topic's come early. */
  private boolean starting = true;

  /**
   * @param stash requests that came while the log was being opened
   */
  PartitionActor(
      ActorContext<PartitionCommand> context,
      StashBuffer<PartitionCommand> stash,
      TimerScheduler<PartitionCommand> timers,
      Parts parts) {
    super(context);
    this.stash = stash;
    this.parts = parts;
    this.partition = parts.partition();
    this.tasks = new LogTasks(partition, parts.node().clock(), parts.blockingIo(), context);
    this.manifests = new ManifestReports(parts.parent());
    this.role = new CurrentRole(this, parts, context.getSelf(), timers, tasks);
  }

  /** A fault stops it. Its parent takes the replica offline, and the log is recovered. */
  static Behavior<PartitionCommand> create(Parts parts) {
    return Supervised.replaceable(
        "log",
        Behaviors.setup(
            context ->
                Behaviors.withStash(
                    STASHED_MAX,
                    stash ->
                        Behaviors.withTimers(
                            timers ->
                                new PartitionOpening(
                                    context,
                                    stash,
                                    parts,
                                    new PartitionActor(context, stash, timers, parts),
                                    null)))));
  }

  @Override
  public Receive<PartitionCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(PartitionCommand.Append.class, this::onAppend)
        .onMessage(PartitionCommand.FollowerCommand.class, this::onFollowerCommand)
        .onMessage(PartitionCommand.LeaderCommand.class, this::onLeaderCommand)
        .onMessage(PartitionCommand.WakeReaders.class, message -> onWakeReaders())
        .onMessage(PartitionCommand.TaskDone.class, this::onTaskDone)
        .onMessage(PartitionCommand.RoleTimeReached.class, message -> onRoleTimeReached())
        .onMessage(PartitionCommand.Maintain.class, message -> maintain(message.task()))
        .onMessage(PartitionCommand.RunOnLog.class, this::onRunOnLog)
        .onMessage(PartitionCommand.DeleteRecords.class, this::onDeleteRecords)
        .onMessage(PartitionCommand.ListProducers.class, this::onListProducers)
        .onMessage(PartitionCommand.FindKey.class, this::onFindKey)
        .onMessage(PartitionCommand.KeyEvent.class, this::onKeyEvent)
        .onMessage(
            PartitionCommand.TruncationJournaled.class, message -> this) // The log has failed.
        .onMessage(PartitionCommand.Journaled.class, this::onJournaled)
        .onMessage(PartitionCommand.IntegrityChanged.class, message -> onIntegrityChanged())
        .onMessage(PartitionCommand.Repair.class, this::onRepair)
        .onMessage(PartitionCommand.RoleCommand.class, this::onRole)
        .onMessage(PartitionCommand.Reconfigure.class, message -> reconfigure(message.config()))
        .onMessage(PartitionCommand.BecomeIdle.class, this::onBecomeIdle)
        .onMessage(PartitionCommand.Idle.class, message -> this) // The log has failed.
        .onMessage(PartitionCommand.GoOffline.class, this::onGoOffline)
        .onMessage(PartitionCommand.Close.class, this::onClose)
        .onMessage(PartitionCommand.Delete.class, this::onDelete)
        .onSignal(PostStop.class, signal -> stopped())
        .build();
  }

  /** The log, if it is open and has not failed. */
  @Nullable Log log() {
    return log;
  }

  /** The log is open now, or cannot be opened: then the replica stays, offline. */
  void opened(PartitionCommand.Opened opened) {
    log = opened.log();
    if (log == null) {
      fail("cannot open the log", opened.fault());
    } else {
      partition.opened(log);
      log.reconfigure(partition.status().config());
      ActorRef<PartitionCommand> self = getContext().getSelf();
      log.integrity().onChange(() -> self.tell(PartitionCommand.IntegrityChanged.MESSAGE));
      manifests.opened(log, /* wasSuspect= */ assigned != null);
    }
  }

  ManifestReports manifests() {
    return manifests;
  }

  LogTasks tasks() {
    return tasks;
  }

  // Roles.

  private Behavior<PartitionCommand> onRole(PartitionCommand.RoleCommand next) {
    assigned = next;
    takeRole();
    parts.parent().tell(new PartitionReplica.RoleSettled());
    return settled();
  }

  /** Takes the role from before a repair, if the log has just been opened again after one. */
  Behavior<PartitionCommand> resumeRole() {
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
    if (assigned instanceof PartitionCommand.Lead lead) {
      try {
        role.lead(open, lead.committed(), lead.recovery());
        manifests.sendIfOutdated(open);
      } catch (RuntimeException | Error fault) {
        fail("cannot become leader", fault);
      }
    } else if (assigned instanceof PartitionCommand.Follow follow) {
      role.follow(open, follow.leaderEpoch(), follow.leader(), follow.recovery());
    } else if (assigned instanceof PartitionCommand.StandDown standDown) {
      role.standDown(standDown.leaderEpoch());
    }
  }

  private Behavior<PartitionCommand> settled() {
    starting = false;
    // Processes the requests that waited for the role.
    return stash.isEmpty() || partition.isAboutToLead() ? this : stash.unstashAll(this);
  }

  /** Also before the log is open. */
  Behavior<PartitionCommand> reconfigure(LogConfig config) {
    if (log != null) {
      log.reconfigure(config);
    }
    role.reconfigure(config);
    partition.reconfigure(config);
    return this;
  }

  // Requests and what concerns the role.

  private Behavior<PartitionCommand> onAppend(PartitionCommand.Append append) {
    LeaderReplica leader = role.leader();
    KeyedLeader keyed = role.keyedLeader();
    if (keyed != null) {
      keyed.add(append);
      role.proceedWithKeys();
    } else if (leader != null && log != null) {
      append.applyTo(leader, log);
    } else if (waitsForRole()) {
      stash.stash(append);
    } else {
      partition.refuse(append.request(), append.listener());
    }
    if (leader != null && log != null) {
      manifests.sendIfOutdated(log);
    }
    return this;
  }

  private Behavior<PartitionCommand> onFindKey(PartitionCommand.FindKey request) {
    KeyedLeader keyed = role.keyedLeader();
    if (keyed != null) {
      request.reply().complete(keyed.find(request.read()));
    } else if (waitsForRole()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private Behavior<PartitionCommand> onKeyEvent(PartitionCommand.KeyEvent event) {
    KeyedLeader keyed = role.keyedLeader();
    if (keyed != null && event == PartitionCommand.KeyEvent.TIMER) {
      keyed.expire();
    }
    role.proceedWithKeys();
    return this;
  }

  /** Whether requests have to wait for a role, and can. */
  private boolean waitsForRole() {
    return (starting || partition.isAboutToLead()) && !stash.isFull();
  }

  private Behavior<PartitionCommand> onDeleteRecords(PartitionCommand.DeleteRecords request) {
    LeaderReplica leader = role.leader();
    if (leader != null) {
      deleteRecords(leader, request);
    } else if (waitsForRole()) {
      stash.stash(request);
    } else {
      UndeliveredRequests.answer(request);
    }
    return this;
  }

  private void deleteRecords(LeaderReplica leader, PartitionCommand.DeleteRecords request) {
    try {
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

  private Behavior<PartitionCommand> onListProducers(PartitionCommand.ListProducers request) {
    if (log == null || role.role() == null) {
      UndeliveredRequests.answer(request);
    } else {
      request.reply().complete(log.producers());
    }
    return this;
  }

  private Behavior<PartitionCommand> onLeaderCommand(PartitionCommand.LeaderCommand command) {
    LeaderReplica leader = role.leader();
    if (leader != null) {
      command.applyTo(leader);
    }
    return this;
  }

  private Behavior<PartitionCommand> onFollowerCommand(PartitionCommand.FollowerCommand command) {
    applyToFollower(command);
    Runnable truncation = role.takeTruncation();
    if (truncation == null && log != null) {
      manifests.sendIfOutdated(log);
    }
    return truncation == null || log == null
        ? this
        : new PartitionTruncating(getContext(), parts, tasks, this, log).begin(truncation);
  }

  void applyToFollower(PartitionCommand.FollowerCommand command) {
    try {
      if (command.role() == role.role()) {
        command.apply();
        role.endPredecessor();
      }
    } finally {
      command.release();
    }
  }

  /** The log is as the follower wanted it, and other work may change it again. */
  /** Returns the next step of the truncation; null if it is complete. */
  @Nullable Runnable truncated() {
    if (role.role() instanceof FollowerReplica follower) {
      follower.truncated();
    }
    Runnable nextStep = role.takeTruncation();
    if (nextStep == null) {
      rebuildDerivedFiles();
    }
    return nextStep;
  }

  private Behavior<PartitionCommand> onRoleTimeReached() {
    role.timeReached();
    return this;
  }

  private Behavior<PartitionCommand> onWakeReaders() {
    role.wakeReaders();
    return this;
  }

  // Work on the log that is not of a role.

  private Behavior<PartitionCommand> maintain(Maintenance task) {
    Log open = log;
    if (open == null) {
      return this;
    }
    try {
      switch (task) {
        case RETENTION -> {
          // Only renames expired files, which is fast; another task deletes them.
          open.applyRetention();
          manifests.sendIfChanged(open);
          open.closeIdleFiles();
          role.maintainKeyIndex();
          partition.waiters().fireNews();
          rebuildDerivedFiles();
        }
        case PRODUCER_EXPIRATION -> {
          open.expireProducers();
          partition.refusedBatches().forgetOld();
          LeaderReplica leader = role.leader();
          if (leader != null) {
            leader.guards().forgetUnsettled();
          }
        }
        case FLUSH -> {}
      }
      if (open.flushDue()) {
        tasks.doSoon(Task.FLUSH, open);
      }
    } catch (RuntimeException | Error fault) {
      fail(task + " failed", fault);
    }
    return this;
  }

  private Behavior<PartitionCommand> onRunOnLog(PartitionCommand.RunOnLog<?> request) {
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

  private Behavior<PartitionCommand> onTaskDone(PartitionCommand.TaskDone done) {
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
    }
    return this;
  }

  // The manifest, and repairs.

  private Behavior<PartitionCommand> onJournaled(PartitionCommand.Journaled journaled) {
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
        open.applyRetention();
        manifests.sendIfChanged(open);
        partition.waiters().fireNews();
      }
    } catch (RuntimeException | Error fault) {
      fail("removing old segments failed", fault);
    }
    return this;
  }

  private Behavior<PartitionCommand> onIntegrityChanged() {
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

  private Behavior<PartitionCommand> onRepair(PartitionCommand.Repair request) {
    Log damaged = log;
    boolean isPossible =
        damaged != null
            && request.repair().isCurrent(damaged)
            && (!(request.repair() instanceof LogRepair.Recopy)
                || role.role() instanceof FollowerReplica);
    request.started().complete(isPossible);
    if (damaged == null || !isPossible) {
      return this;
    }
    role.standDown(partition.status().leaderEpoch());
    log = null;
    starting = true;
    tasks.repairSoon(request.repair(), damaged);
    return new PartitionOpening(getContext(), stash, parts, this, damaged);
  }

  // The end.

  private Behavior<PartitionCommand> onBecomeIdle(PartitionCommand.BecomeIdle request) {
    if (log == null
        || !role.canBeIdle()
        || tasks.isRunning()
        || partition.isMoving()
        || !log.isUnused()) {
      request.refuse();
      return this;
    }
    return new PartitionIdling(getContext(), stash, tasks, this, log, request).begin();
  }

  /** The replica is idle: nothing answers for it but that state. */
  void becomeIdle(IdleReplica idle) {
    ReplicaStatus last = partition.status();
    idle.show(last.role(), last.leaderEpoch(), last.replicas());
    stash.forEach(idle::giveBack);
    stash.clear();
    partition.rest(idle);
    role.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The replica is idle");
    log = null;
    // A follower may wait for records that were being read.
    partition.waiters().fireNews();
  }

  private Behavior<PartitionCommand> onGoOffline(PartitionCommand.GoOffline offline) {
    if (log != null) {
      goOffline(ErrorCode.KAFKA_STORAGE_ERROR, offline.reason());
    }
    return this;
  }

  private Behavior<PartitionCommand> onClose(PartitionCommand.Close close) {
    return end(Task.CLOSE, log, close.reason(), close.replyTo());
  }

  private Behavior<PartitionCommand> onDelete(PartitionCommand.Delete delete) {
    // Also a log that has failed: its name may be needed again.
    return end(Task.DELETE, partition.log(), delete.reason(), null);
  }

  private Behavior<PartitionCommand> end(
      Task last, @Nullable Log closing, ErrorCode reason, @Nullable ActorRef<Closed> replyTo) {
    goOffline(reason, "The partition was closed");
    return new PartitionClosing(getContext(), parts, tasks, manifests, closing, replyTo)
        .begin(last);
  }

  /** Ends all service after a fault; the log is not touched again. */
  void fail(String what, @Nullable Throwable fault) {
    HeapExhaustion.report(fault);
    goOffline(ErrorCode.KAFKA_STORAGE_ERROR, "The log is offline");
    parts.parent().tell(new PartitionReplica.LogFailed(what, fault));
  }

  private void goOffline(ErrorCode reason, String message) {
    // In this order the requests that are refused from now on get the reason.
    partition.goOffline(reason);
    role.end(reason, message);
    log = null;
    tasks.forgetAll();
    starting = false;
    stash.forEach(UndeliveredRequests::answer);
    stash.clear();
  }

  /** Also before the log is open. */
  Behavior<PartitionCommand> stopped() {
    goOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The replica has stopped");
    return this;
  }
}
