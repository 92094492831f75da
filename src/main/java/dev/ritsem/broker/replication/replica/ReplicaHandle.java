package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogTiering;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.KeyLookup;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.IsrHandover;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.RefusedBatches;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.replication.role.VerificationGuards;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Thread-safe handle of a replica: the state that {@link LogOwner} has published last, and the way
 * into that actor's mailbox.
 */
public final class ReplicaHandle implements Partition {
  private static final long NOTHING_READABLE = -2L;

  private final TopicIdPartition id;
  private final LogHome home;
  private final LeadershipLease lease;
  private final ProgressWaiters waiters = new ProgressWaiters();
  private final FetchResponder fetchTarget = new FetchResponder(this);
  private final RefusedBatches refusedBatches;
  private final BrokerTopicMetrics metrics;
  private final LongAdder readBytes = new LongAdder();
  private final RejoinGate rejoinGate = new RejoinGate();
  private volatile ReplicaComparer comparer = ReplicaComparer.NONE;
  private volatile ReplicaStatus status;

  /** See {@link #lag}. */
  private volatile long lag;

  /** Set by the cleaner, until the log is opened again. */
  private volatile boolean uncleanable;

  /** The newest leader epoch in which this replica leads, according to the metadata image. */
  private volatile LeaderEpoch assignedEpoch = LeaderEpoch.NONE;

  /** Once it was opened, also after it was closed, until the replica is idle. */
  private volatile @Nullable Log log;

  /** The state of the log while the replica is idle, until its actor starts. */
  private volatile @Nullable ClosedLog closedLog;

  /** The log directory to which the replica moves; null if it stays. */
  private volatile @Nullable LogHome moveTarget;

  /** Of the last role, if that was the leader's, until the replica leads again. */
  private volatile @Nullable IsrHandover isrHandover;

  /** Where the log's old records are. */
  private volatile RemoteLog remote = RemoteLog.UNKNOWN;

  /** Takes the requests; null before the replica's actor has started and after it has stopped. */
  private volatile @Nullable ActorRef<LogOwnerCommand> owner;

  /**
   * @param lease without it the replica is shown as offline: it may be out of date
   * @param metrics of the topic
   */
  public ReplicaHandle(
      TopicIdPartition id,
      LogConfig config,
      LogHome home,
      LeadershipLease lease,
      BrokerTopicMetrics metrics) {
    this(id, config, home, lease, metrics, new RefusedBatches());
  }

  private ReplicaHandle(
      TopicIdPartition id,
      LogConfig config,
      LogHome home,
      LeadershipLease lease,
      BrokerTopicMetrics metrics,
      RefusedBatches refusedBatches) {
    this.refusedBatches = refusedBatches;
    this.id = id;
    this.metrics = metrics;
    this.home = home;
    this.lease = lease;
    this.status = ReplicaStatus.starting(config);
  }

  /**
   * The same replica in another log directory. Its producers keep the order of their batches, and a
   * leader what it knows of its ISR.
   */
  public ReplicaHandle movedTo(LogHome other) {
    ReplicaHandle moved =
        new ReplicaHandle(id, status.config(), other, lease, metrics, refusedBatches);
    moved.keep(isrHandover);
    moved.comparer = comparer;
    return moved;
  }

  /** From now on this replica is compared with the others of its partition. */
  public void compareThrough(ReplicaComparer brokers) {
    comparer = brokers;
  }

  ReplicaComparer comparer() {
    return comparer;
  }

  /** Where followers wait for their comparison while this replica leads. */
  public RejoinGate rejoinGate() {
    return rejoinGate;
  }

  void keep(@Nullable IsrHandover handover) {
    isrHandover = handover;
  }

  @Nullable IsrHandover takeIsrHandover() {
    IsrHandover kept = isrHandover;
    isrHandover = null;
    return kept;
  }

  @Override
  public TopicIdPartition id() {
    return id;
  }

  /** Handles are equal by identity. This hash makes equal runs visit them in the same order. */
  @Override
  @SuppressWarnings("overrides")
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public PartitionView view() {
    ReplicaStatus now = status;
    Log readable = now.log();
    IdleState resting = now.idle();
    if (resting != null && lease.held()) {
      PartitionView view = resting.view(now.config());
      if (view != null) {
        return view;
      }
    }
    if (readable == null || !lease.held()) {
      return PartitionView.offline(
          now.leaderEpoch().value(),
          now.config(),
          readable == null ? now.offlineReason() : ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    return new PartitionView(
        now.role(),
        now.leaderEpoch().value(),
        readable.view(),
        now.config(),
        ErrorCode.NONE,
        now.epochStart());
  }

  @Override
  public BrokerTopicMetrics metrics() {
    return metrics;
  }

  @Override
  public LongAdder readBytes() {
    return readBytes;
  }

  @Override
  public long lag() {
    return status.role() == Role.FOLLOWER ? lag : 0;
  }

  @Override
  public boolean isUncleanable() {
    return uncleanable;
  }

  @Override
  public boolean isSuspect() {
    Log open = log;
    return open != null && open.integrity().isSuspect();
  }

  @Override
  public boolean isIdle() {
    IdleState resting = idle();
    return resting != null && !resting.isNeeded();
  }

  /** A compaction has found damaged records. */
  public void markUncleanable() {
    uncleanable = true;
  }

  /** The leader's high watermark, as of the newest response to this follower. */
  void leaderHas(long highWatermark) {
    Log followed = log;
    long behind =
        followed == null ? 0 : Math.max(0, highWatermark - followed.view().logEndOffset());
    if (behind != lag) {
      lag = behind;
    }
  }

  /** Whether this replica may speak for the partition. */
  boolean holdsLease() {
    return lease.held();
  }

  @Override
  public void checkAppendable(RecordBatch batch) {
    if (!isAboutToLead()) {
      try {
        view().checkAppendable();
      } catch (WireException refusal) {
        refused(batch, refusal.error());
        throw refusal;
      }
    }
  }

  @Override
  public void refused(RecordBatch batch, ErrorCode error) {
    refusedBatches.add(batch, error);
  }

  /** The refused batches that may be sent again. */
  RefusedBatches refusedBatches() {
    return refusedBatches;
  }

  /** The image makes this replica the leader; the role follows as soon as it is journaled. */
  public void assignedToLead(LeaderEpoch epoch) {
    assignedEpoch = epoch;
  }

  /** Whether this replica is becoming leader. Clients know it already, so their appends wait. */
  boolean isAboutToLead() {
    ReplicaStatus now = status;
    return now.leaderEpoch().isOlderThan(assignedEpoch)
        && (now.role() != Role.OFFLINE || now.offlineReason() == ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Answers an append that finds no leader here. */
  void refuse(AppendRequest request, Consumer<AppendResult> listener) {
    AppendResult refusal = refusal();
    refused(request.firstBatch(), refusal.error());
    LeaderRole.answer(listener, refusal);
  }

  @Override
  public void append(AppendRequest request, Consumer<AppendResult> listener) {
    if (!reachesOwner(new LogOwnerCommand.Append(request, listener, this))) {
      refuse(request, listener);
    }
  }

  @Override
  public @Nullable VerificationGuard verificationGuard(
      long producerId, short producerEpoch, int baseSequence, boolean adds) {
    ReplicaStatus now = status;
    IdleState resting = now.idle();
    Log led = now.log();
    VerificationGuards guards =
        resting != null && resting.leads() ? resting.guards() : now.guards();
    if (resting != null) {
      resting.need();
    }
    if (guards == null || (led == null && resting == null)) {
      AppendResult refusal = refusal();
      throw new WireException(refusal.error(), Objects.toString(refusal.message(), ""));
    }
    return adds || now.config().verifiesTransactions()
        ? guards.guard(led, producerId, producerEpoch, baseSequence, adds)
        : null;
  }

  @Override
  public CompletionStage<List<ProducerListing>> producers() {
    IdleState resting = idle();
    if (resting != null && resting.log().isUnwritten()) {
      // A reader must not have files made.
      PartitionView now = view();
      return now.role() == Role.OFFLINE
          ? CompletableFuture.failedStage(
              new WireException(
                  now.offlineReason(),
                  "This broker is neither leader nor follower for " + id.topicPartition()))
          : CompletableFuture.completedStage(List.of());
    }
    if (resting != null) {
      return resting.whenOpen().thenCompose(open -> producers());
    }
    CompletableFuture<List<ProducerListing>> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.ListProducers(reply, this));
    return reply;
  }

  @Override
  public CompletionStage<KeyLookup> findKey(KeyRead read) {
    CompletableFuture<CompletionStage<KeyLookup>> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.FindKey(read, reply, this));
    return reply.thenCompose(lookup -> lookup);
  }

  @Override
  public Waiter awaitProgress(long seenEndOffset, boolean readCommitted, Runnable listener) {
    return waiters.register(() -> readableEnd(readCommitted) != seenEndOffset, listener);
  }

  @Override
  public CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset) {
    CompletableFuture<DeleteRecordsResult> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.DeleteRecords(beforeOffset, reply, this));
    return reply;
  }

  @Override
  public OptionalLong followerEnd(BrokerId follower) {
    return fetchTarget.endOf(follower, view().leaderEpoch());
  }

  /** Where readers end now, or a negative number if there is nothing to read. */
  private long readableEnd(boolean readCommitted) {
    LogView view = view().log();
    if (view == null) {
      return NOTHING_READABLE;
    }
    return readCommitted ? view.lastStableOffset() : view.highWatermark();
  }

  /** Lets a leader check its followers, without the start of an idle one. */
  public void checkFollowers() {
    IdleState resting = idle();
    if (resting == null) {
      tellOwner(LogOwnerCommand.CheckFollowers.INSTANCE);
    } else if (resting.duty() instanceof IdleLeader leader) {
      leader.checkFollowers();
    }
  }

  /** Has periodic work done, if the replica is there. */
  public void maintain(LogOwnerCommand.Maintenance task) {
    tellOwner(new LogOwnerCommand.Maintain(task));
  }

  /**
   * Has the log's owner do something between two of its other changes. If that fails, the replica
   * goes offline.
   *
   * @param what for the message if it fails
   * @param action must not block
   * @return its result; empty if the log is closed, is being truncated, or has failed
   */
  public <T> CompletionStage<Optional<T>> runOnLog(String what, Function<Log, T> action) {
    CompletableFuture<Optional<T>> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.RunOnLog<>(what, action, reply));
    return reply;
  }

  /** Has the log's owner {@linkplain ActiveFile#check check its file}; false if it could not. */
  public CompletionStage<Boolean> checkFiles() {
    return runOnLog(
            "checking the files",
            owned -> {
              ActiveFile.check(owned);
              return true;
            })
        .thenApply(Optional::isPresent);
  }

  /**
   * Has the log's owner repair the log and open it again; the result is whether it has begun to.
   */
  public CompletionStage<Boolean> repair(LogRepair repair) {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.Repair(repair, started));
    return started;
  }

  /** Sends a request that is answered in any case. */
  private void askOwner(LogOwnerCommand message) {
    if (!reachesOwner(message)) {
      UndeliveredRequests.answer(message);
    }
  }

  /** Sends a request, for which an idle replica starts; false if there is no replica. */
  private boolean reachesOwner(LogOwnerCommand request) {
    ActorRef<LogOwnerCommand> to = owner;
    IdleState resting = to == null ? idle() : null;
    if (resting != null) {
      return resting.tellOwner(request);
    }
    // It may have started since the first check.
    to = to == null ? owner : to;
    if (to != null) {
      to.tell(request);
    }
    return to != null;
  }

  /** Sends a message that is dropped if the replica has stopped. */
  void tellOwner(LogOwnerCommand message) {
    ActorRef<LogOwnerCommand> to = owner;
    if (to != null) {
      to.tell(message);
    }
  }

  /** The answer to an append that finds no leader here. */
  AppendResult refusal() {
    ReplicaStatus now = status;
    ErrorCode error =
        now.role() == Role.OFFLINE ? now.offlineReason() : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    String message =
        switch (error) {
          case KAFKA_STORAGE_ERROR -> "The log of " + id.topicPartition() + " is offline";
          case UNKNOWN_TOPIC_OR_PARTITION -> null;
          default -> "This broker is not the leader for " + id.topicPartition();
        };
    return AppendResult.failed(error, message, now.leaderEpoch().value());
  }

  public LogHome home() {
    return home;
  }

  /** The replica as other brokers' followers see it. */
  public FetchResponder fetchTarget() {
    return fetchTarget;
  }

  ProgressWaiters waiters() {
    return waiters;
  }

  public ReplicaStatus status() {
    return status;
  }

  /** The owner's actor takes requests from now on. */
  void attach(ActorRef<LogOwnerCommand> newOwner) {
    closedLog = null;
    IdleState resting = idle();
    if (resting != null) {
      resting.attach(newOwner);
    }
    owner = newOwner;
  }

  /** The replica has no actors, and no open log, until it is needed. */
  public void rest(IdleState state) {
    closedLog = state.log();
    log = null;
    // In this order each request finds the old owner or the idle state.
    status = ReplicaStatus.idle(status.config(), state);
    owner = null;
  }

  /** See {@link IdleState}; null if it has a role or is offline. */
  public @Nullable IdleState idle() {
    return status.idle();
  }

  /** The replica is copied to another log directory, so its log stays open; null ends that. */
  public void movesTo(@Nullable LogHome target) {
    moveTarget = target;
  }

  public boolean isMoving() {
    return moveTarget != null;
  }

  public boolean isMovingTo(LogHome target) {
    return moveTarget == target;
  }

  /** From now on requests are refused on the caller's thread. */
  public void goOffline(ErrorCode reason) {
    ReplicaStatus before = status;
    publish(ReplicaStatus.offline(before.leaderEpoch(), before.config(), reason));
    owner = null;
  }

  void opened(Log opened) {
    log = opened;
    opened.serveRemote(remote);
    uncleanable = false;
  }

  @Override
  public void serveRemote(RemoteLog served) {
    remote = served;
    Log open = log;
    if (open != null) {
      open.serveRemote(served);
    }
  }

  @Override
  public @Nullable LogTiering tiering() {
    Log open = status.log();
    return open == null ? null : open.tiering();
  }

  /** The log; null if it was never opened. */
  public @Nullable Log log() {
    return log;
  }

  /** The log for the checkpoint files; null if it has no files, or is being opened. */
  public @Nullable Checkpointed checkpointed() {
    Log open = log;
    ClosedLog closed = closedLog;
    return open != null || closed == null || closed.isUnwritten() ? open : closed;
  }

  /** Whether the log is closed in order, or has no files. */
  public boolean isAtRest() {
    return closedLog != null;
  }

  /** Whether the log has no files, because nothing has used it. */
  public boolean isUnwritten() {
    ClosedLog closed = closedLog;
    return closed != null && closed.isUnwritten();
  }

  /** Whether the log is not open yet, and has not failed to be opened either. */
  public boolean isOpening() {
    return log == null
        && closedLog == null
        && status.offlineReason() == ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Publishes a change of the role, and runs all waiting listeners. */
  void publish(ReplicaStatus next) {
    IdleState rested = idle();
    status = next;
    if (rested != null) {
      rested.end(next.guards());
    }
    waiters.fireAll();
  }

  /** Publishes another configuration. */
  public void reconfigure(LogConfig config) {
    ReplicaStatus now = status;
    if (!now.config().equals(config)) {
      status = now.with(config);
      waiters.fireAll();
    }
  }
}
