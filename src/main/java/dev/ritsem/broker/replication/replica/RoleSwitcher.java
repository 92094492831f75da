package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.directory.DiskReserve.Writer;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionDeletion;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.WakeExtension;
import dev.ritsem.broker.replication.role.FollowerRole;
import dev.ritsem.broker.replication.role.IsrHandover;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.ReplicaRole;
import dev.ritsem.broker.replication.role.VerificationGuards;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The present role of a replica. Begins and ends roles, publishes them, and gives them their
 * timers, flushes and messages. Runs on the thread of its {@link LogOwner}.
 */
final class RoleSwitcher implements ReplicaRole.Owner {
  private static final Logger logger = LoggerFactory.getLogger(RoleSwitcher.class);

  private final LogOwner actor;
  private final LogOwner.Parts parts;
  private final ReplicaHandle partition;
  private final ActorRef<LogOwnerCommand> self;
  private final TimerScheduler<LogOwnerCommand> timers;
  private final LogTasks tasks;

  /** Null without a leader, and without a log. */
  private @Nullable ReplicaRole role;

  private RoleExtension extension = RoleExtension.NONE;

  /** The version of the registration that the metadata gave a leader last. */
  private int assignedPartitionEpoch;

  /**
   * The {@link IdleFollower} of this replica before its start. It ends after the role's first fetch
   * request: the leader would take a gap between the two for a lost connection, and shrink the ISR.
   */
  private @Nullable IdleRole predecessor;

  private boolean wakePending;

  /** Whether the last records from a leader were dropped for lack of memory. */
  private boolean lacksMemory;

  /** Begins when the role has processed its message. */
  private @Nullable Runnable truncation;

  /**
   * The view for which waiting readers were last notified. Weak, because the next reader may never
   * come, and an old view keeps deleted segments on the heap.
   */
  private WeakReference<@Nullable LogView> shown = new WeakReference<>(null);

  RoleSwitcher(
      LogOwner actor,
      LogOwner.Parts parts,
      ActorRef<LogOwnerCommand> self,
      TimerScheduler<LogOwnerCommand> timers,
      LogTasks tasks) {
    this.actor = actor;
    this.parts = parts;
    this.partition = parts.partition();
    this.self = self;
    this.timers = timers;
    this.tasks = tasks;
  }

  @Nullable ReplicaRole role() {
    return role;
  }

  /** The role if it is that of the leader. */
  @Nullable LeaderRole leader() {
    return role instanceof LeaderRole leader ? leader : null;
  }

  /**
   * Begins to lead, or leads on in a newer epoch or with another ISR. A short log leads only if the
   * controller has elected it after its report: the other replicas would give up what it has lost.
   */
  void lead(Log log, LeaderAndIsr committed, PartitionRecovery recovery) {
    if (log.integrity().isShort() && !acceptShortLog(log, ownReport(recovery))) {
      standDown(committed.leaderEpoch());
      return;
    }
    if (recovery.deletedBefore() > log.logStartOffset() && leader() == null) {
      long startOffset = Math.min(recovery.deletedBefore(), log.view().logEndOffset());
      log.advanceHighWatermark(startOffset);
      log.deleteRecordsBefore(startOffset);
    }
    partition.logMemory().leads(parts.node().self(), committed);
    ReplicaStatus before = partition.status();
    assignedPartitionEpoch = committed.partitionEpoch();
    boolean sameEpoch = before.leaderEpoch().equals(committed.leaderEpoch());
    if (role instanceof LeaderRole leader
        && (sameEpoch || leader.isMirror() == before.config().isMirror())) {
      if (sameEpoch) {
        leader.isrCommitted(committed);
      } else {
        leader.continueIn(committed);
      }
      if (!sameEpoch || !before.replicas().equals(committed.replicas())) {
        publish(log, leader, committed);
      }
      if (!sameEpoch) {
        continueAfterDeletion(leader, recovery);
      }
      return;
    }
    leave();
    IdleState fromIdle = before.idle();
    LeaderRole leader =
        new LeaderRole(
            log,
            partition.refusedBatches(),
            fromIdle == null ? new VerificationGuards() : fromIdle.guards(),
            takeHandover(committed, fromIdle),
            before.config(),
            parts.node(),
            this);
    role = leader;
    // For its extension, the leader of a mirror follows.
    extension = beginExtension(log, leader.isMirror() ? null : leader);
    if (fromIdle == null) {
      partition.fetchTarget().leadershipBegins();
    } else {
      partition.fetchTarget().leadershipContinues();
    }
    publish(log, leader, committed);
    leader.begin();
    continueAfterDeletion(leader, recovery);
  }

  private static void continueAfterDeletion(LeaderRole leader, PartitionRecovery recovery) {
    PartitionDeletion deletion = recovery.deletion();
    if (deletion != null) {
      leader.continueAfter(deletion);
    }
  }

  private RoleExtension beginExtension(Log log, @Nullable LeaderRole leader) {
    ReplicaExtension ofReplica = partition.extension();
    return ofReplica == null
        ? RoleExtension.NONE
        : ofReplica.begin(
            new ReplicaExtension.Context(
                log,
                leader,
                parts.node().clock(),
                parts.blockingIo(),
                partition.threads(),
                () -> self.tell(WakeExtension.PROGRESS),
                this::wakeExtensionAfter));
  }

  private void wakeExtensionAfter(Duration delay) {
    if (!timers.isTimerActive(WakeExtension.TIMER)) {
      timers.startSingleTimer(WakeExtension.TIMER, delay);
    }
  }

  RoleExtension extension() {
    return extension;
  }

  private @Nullable LogReport ownReport(PartitionRecovery recovery) {
    LogReport report = recovery.reportOf(parts.node().self());
    return report != null && report.brokerEpoch() == parts.node().brokerEpoch().getAsLong()
        ? report
        : null;
  }

  private static boolean acceptShortLog(Log log, @Nullable LogReport report) {
    long end = log.view().logEndOffset();
    if (report == null || !report.covers(report.brokerEpoch(), end)) {
      return false;
    }
    OffsetRange lost = log.integrity().lostEnd();
    if (lost != null) {
      logger.error(
          "{}: offsets {} are lost, because none of the queried replicas has them. This"
              + " replica is now the leader, and new records will reuse these offsets",
          log.id().topicPartition(),
          lost);
    }
    log.integrity().acceptEnd();
    return true;
  }

  /** What the last leader role of this replica, idle or not, knew beyond the image. */
  private IsrHandover takeHandover(LeaderAndIsr assigned, @Nullable IdleState fromIdle) {
    IsrHandover earlier =
        Objects.requireNonNullElse(partition.takeIsrHandover(), IsrHandover.of(assigned));
    IsrProposal whileIdle =
        fromIdle != null && fromIdle.duty() instanceof IdleLeader idle ? idle.proposal() : null;
    return new IsrHandover(
        earlier.newest(assigned), whileIdle == null ? earlier.proposal() : whileIdle);
  }

  /**
   * Whether the role needs no log now. A leader that knows of a newer ISR than the metadata would
   * start again with the older one.
   */
  boolean canBeIdle() {
    return role instanceof LeaderRole leader
        ? leader.isSettledAt(assignedPartitionEpoch)
            && leader.guards().isEmpty()
            && !extension.isBusy()
        : role != null;
  }

  /** Ends the idle follower, because the role has sent its first fetch request or has ended. */
  void endPredecessor() {
    if (predecessor != null) {
      predecessor.end();
      predecessor = null;
    }
  }

  private void publish(Log log, LeaderRole leader, LeaderAndIsr committed) {
    partition.publish(
        ReplicaStatus.leading(
            committed.leaderEpoch(),
            log,
            partition.status().config(),
            committed.replicas(),
            leader.epochStart(),
            leader.guards()));
  }

  /** Begins to follow a leader, unless the replica does so already in this leader epoch. */
  void follow(Log log, LeaderEpoch leaderEpoch, BrokerId leader, PartitionRecovery recovery) {
    FollowerRole follower =
        role instanceof FollowerRole same && same.leaderEpoch().equals(leaderEpoch)
            ? same
            : beginToFollow(log, leaderEpoch, leader);
    role = follower;
    follower.assigned(recovery.uncleanEpoch(), ownReport(recovery));
  }

  private FollowerRole beginToFollow(Log log, LeaderEpoch leaderEpoch, BrokerId leader) {
    leave();
    partition.logMemory().leadsNot();
    extension = beginExtension(log, null);
    IdleState fromIdle = partition.idle();
    predecessor = fromIdle == null ? null : fromIdle.handOver(leaderEpoch);
    LogConfig config = partition.status().config();
    partition.publish(ReplicaStatus.following(leaderEpoch, log, config));
    return new FollowerRole(
        log, leaderEpoch, config, parts.fetchBytesMax(), this, follower -> fetch(leader, follower));
  }

  private FollowedPartition fetch(BrokerId leader, FollowerRole follower) {
    return parts
        .links()
        .link(leader)
        .follow(
            partition.id().topicId(),
            partition.id().partition(),
            new LogOwnerCommand.LeaderListener(follower, self, partition));
  }

  void reconfigure(LogConfig config) {
    if (role != null) {
      role.reconfigure(config);
    }
  }

  void flushed() {
    if (role != null) {
      role.flushed();
    }
  }

  void timeReached() {
    if (role != null) {
      role.timeReached();
    }
  }

  /** Ends the role until the next one is assigned. */
  void standDown(LeaderEpoch leaderEpoch) {
    leave();
    partition.publish(
        ReplicaStatus.offline(
            leaderEpoch, partition.status().config(), ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }

  private void leave() {
    end(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        "This broker no longer leads " + partition.id().topicPartition());
  }

  /** Ends the role; its waiting requests get the error. */
  void end(ErrorCode reason, String message) {
    if (role instanceof LeaderRole leader) {
      partition.keep(leader.handover(assignedPartitionEpoch));
    }
    if (role != null) {
      role.end(reason, message);
      role = null;
    }
    extension.end(reason, message);
    extension = RoleExtension.NONE;
    endPredecessor();
    timers.cancelAll();
  }

  @Override
  public void flushSoon() {
    Log log = actor.log();
    if (log != null) {
      tasks.flushUnlessBusy(log);
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void viewChanged() {
    extension.logChanged();
    Log log = actor.log();
    if (!wakePending
        && log != null
        && !partition.waiters().isEmpty()
        && log.view() != shown.get()) {
      // Behind the messages that are already in the mailbox, so that one wake-up covers them all.
      wakePending = true;
      self.tell(LogOwnerCommand.WakeReaders.MESSAGE);
    }
  }

  @Override
  public boolean takesCopies(int bytes) {
    boolean isOfBrokers = SystemTopics.isManagedByBrokers(partition.id().topic());
    return partition
        .home()
        .reserve()
        .take(isOfBrokers ? Writer.COORDINATOR : Writer.FOLLOWER, bytes);
  }

  @Override
  public boolean hasMemoryFor(FollowerFetchResponse.Records response) {
    Log log = actor.log();
    if (log == null || SystemTopics.isManagedByBrokers(partition.id().topic())) {
      return true;
    }
    boolean isStarting = partition.memory().areLogsOpening();
    boolean hasRoom;
    try {
      hasRoom = partition.logMemory().hasRoomFor(response, log);
    } catch (IOException e) {
      throw new UncheckedIOException("the records of a fetch response cannot be read", e);
    }
    boolean lacked = lacksMemory;
    lacksMemory = !hasRoom && !isStarting;
    if (lacksMemory && !lacked) {
      logger.warn(
          "{}: no memory for more producer IDs; this replica stays behind at offset {} until some"
              + " expire. Delete unused topics, move replicas away, or increase the heap",
          log.id().topicPartition(),
          log.view().logEndOffset());
      // Old records bring producers that have expired already.
      partition.maintain(LogOwnerCommand.Maintenance.PRODUCER_EXPIRATION);
    }
    return hasRoom;
  }

  @Override
  public void wakeAfter(long delayMs) {
    timers.startSingleTimer(LogOwnerCommand.RoleTimeReached.MESSAGE, Duration.ofMillis(delayMs));
  }

  @Override
  public boolean mayRejoin(BrokerId follower, long brokerEpoch) {
    return partition.comparer().mayRejoin(partition, follower, brokerEpoch);
  }

  @Override
  public void propose(IsrProposal proposal) {
    parts.isrWatch().propose(proposal, self::tell);
  }

  @Override
  public void replaced() {
    if (actor.log() != null) {
      standDown(partition.status().leaderEpoch());
    }
  }

  @Override
  public void watchFollowers(boolean watch) {
    if (watch) {
      parts.isrWatch().add(partition);
    } else {
      parts.isrWatch().remove(partition);
    }
  }

  @Override
  public void truncate(Runnable requested) {
    truncation = requested;
  }

  /** The truncation that the role has requested since the last call. */
  @Nullable Runnable takeTruncation() {
    Runnable requested = truncation;
    truncation = null;
    return requested;
  }

  void wakeReaders() {
    Log log = actor.log();
    wakePending = false;
    shown = new WeakReference<>(log == null ? null : log.view());
    partition.waiters().fireNews();
  }

  @Override
  public void fail(String what, Throwable fault) {
    actor.fail(what, fault);
  }
}
