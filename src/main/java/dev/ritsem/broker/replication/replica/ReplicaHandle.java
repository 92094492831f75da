package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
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
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.IsrHandover;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.broker.replication.role.RefusedBatches;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.replication.role.VerificationGuards;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe handle of a replica: its published {@link ReplicaLifecycle}, and the way into the
 * mailbox of its {@link LogOwner}.
 */
public final class ReplicaHandle implements Partition {
  private static final long NOTHING_READABLE = -2L;

  /** The account for what replicas remember of batches that they have not stored. */
  private static final String REFUSALS_ACCOUNT = "(refused batches)";

  private static final int REFUSAL_BYTES = 200;

  /** A verification guard with its key and its tables. */
  private static final int GUARD_BYTES = 450;

  /** Refusals and guards are charged in steps, so that a few of them take no lock. */
  private static final int STEP_BYTES = 32 * REFUSAL_BYTES;

  /** Leaves room in the owner's mailbox for as many as wait for other replicas. */
  private static final int DELETIONS_MAX = 2 * LeaderRole.WAITING_DELETIONS_MAX;

  private final TopicIdPartition id;
  private final MemoryBudget memory;
  private final LogMemory logMemory;
  private final SharedBudget<String>.Claim refusalMemory;
  private final LogHome home;
  private final LeadershipLease lease;
  private final ProgressWaiters waiters = new ProgressWaiters();
  private final FetchResponder fetchTarget = new FetchResponder(this);
  private final RefusedBatches refusedBatches;
  private final BrokerTopicMetrics metrics;
  private final LongAdder readBytes = new LongAdder();
  private final AtomicInteger deletions = new AtomicInteger();
  private final RejoinGate rejoinGate = new RejoinGate();
  private final ReplicaComparer comparer;
  private final @Nullable ReplicaExtension extension;

  private volatile ReplicaLifecycle lifecycle;

  // Notes beside the lifecycle.

  /** From the log's owner; see {@link #lag}. */
  private volatile long lag;

  /** From the log's owner: what its last leader role knew of the ISR, until it leads again. */
  private volatile @Nullable IsrHandover isrHandover;

  /** From the cleaner, until the log is opened again. */
  private volatile boolean uncleanable;

  private volatile boolean deleted;

  /**
   * From the supervisor: the newest leader epoch in which the metadata make this replica the
   * leader.
   */
  private volatile LeaderEpoch assignedEpoch = LeaderEpoch.NONE;

  /** The log directory to which the replica is moving; null if it stays. */
  private volatile @Nullable LogHome moveTarget;

  /** From tiered storage: where the log's old records are. */
  private volatile RemoteLog remote = RemoteLog.UNKNOWN;

  /** A replica without an extension, which is not compared with others. */
  public ReplicaHandle(
      TopicIdPartition id,
      LogConfig config,
      LogHome home,
      LeadershipLease lease,
      BrokerTopicMetrics metrics) {
    this(id, config, home, lease, metrics, MemoryBudget.unlimited(), ReplicaComparer.NONE, null);
  }

  /**
   * @param lease without it the replica is shown as offline: it may be out of date
   * @param metrics the counters of the topic
   */
  public ReplicaHandle(
      TopicIdPartition id,
      LogConfig config,
      LogHome home,
      LeadershipLease lease,
      BrokerTopicMetrics metrics,
      MemoryBudget memory,
      ReplicaComparer comparer,
      @Nullable ReplicaExtension extension) {
    this(id, config, home, lease, metrics, memory, comparer, extension, new RefusedBatches());
  }

  private ReplicaHandle(
      TopicIdPartition id,
      LogConfig config,
      LogHome home,
      LeadershipLease lease,
      BrokerTopicMetrics metrics,
      MemoryBudget memory,
      ReplicaComparer comparer,
      @Nullable ReplicaExtension extension,
      RefusedBatches refusedBatches) {
    this.memory = memory;
    this.logMemory = new LogMemory(memory);
    this.refusalMemory = memory.transients().claim(REFUSALS_ACCOUNT, 0, this::forgetRefusals);
    this.extension = extension;
    this.comparer = comparer;
    this.refusedBatches = refusedBatches;
    this.id = id;
    this.metrics = metrics;
    this.home = home;
    this.lease = lease;
    this.lifecycle = ReplicaLifecycle.initial(config);
  }

  /**
   * The same replica in another log directory. Its producers keep the order of their batches, and a
   * leader what it knows of its ISR.
   */
  public ReplicaHandle movedTo(LogHome other) {
    ReplicaHandle moved =
        new ReplicaHandle(
            id,
            status().config(),
            other,
            lease,
            metrics,
            memory,
            comparer,
            extension,
            refusedBatches);
    moved.keep(isrHandover);
    return moved;
  }

  public @Nullable ReplicaExtension extension() {
    return extension;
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
  @SuppressWarnings({"overrides", "EqualsHashCode"})
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public PartitionView view() {
    ReplicaStatus now = status();
    Log readable = now.log();
    IdleState idle = now.idle();
    if (idle != null && lease.held()) {
      PartitionView view = idle.view(now.config());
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
    return status().role() == Role.FOLLOWER ? lag : 0;
  }

  @Override
  public boolean isUncleanable() {
    return uncleanable;
  }

  @Override
  public boolean isSuspect() {
    Log open = lifecycle.log();
    return open != null && open.integrity().isSuspect();
  }

  @Override
  public boolean isIdle() {
    IdleState idle = idle();
    return idle != null && !idle.isNeeded();
  }

  /** A compaction has found damaged records. */
  public void markUncleanable() {
    uncleanable = true;
  }

  /** The leader's high watermark, as of the newest response to this follower. */
  void leaderHas(long highWatermark) {
    Log followed = lifecycle.log();
    long behind =
        followed == null ? 0 : Math.max(0, highWatermark - followed.view().logEndOffset());
    if (behind != lag) {
      lag = behind;
    }
  }

  /** Whether this replica may speak for the partition. */
  public boolean holdsLease() {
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
    refusedBatches.addEarly(batch, error);
    chargeRefusals();
  }

  public MemoryBudget memory() {
    return memory;
  }

  LogMemory logMemory() {
    return logMemory;
  }

  /** For the supervisor, while the replica has no actors. */
  public void expireIdleProducers(long nowMs) {
    logMemory.expireIdle(nowMs, status().config().producerIdExpirationMs());
  }

  /** Claims the memory of refused batches, and of transactions that await their verification. */
  void chargeRefusals() {
    VerificationGuards guards = guards(status());
    long guardBytes = guards == null ? 0 : (long) guards.size() * GUARD_BYTES;
    long bytes = (long) refusedBatches.size() * REFUSAL_BYTES + guardBytes;
    refusalMemory.resize(bytes / STEP_BYTES * STEP_BYTES);
  }

  private void forgetRefusals() {
    refusedBatches.clear();
    VerificationGuards guards = guards(status());
    if (guards != null) {
      // Less than a step is not charged, so light users need not lose theirs to a flood.
      guards.shrinkTo((STEP_BYTES - 1) / GUARD_BYTES);
    }
  }

  private static @Nullable VerificationGuards guards(ReplicaStatus status) {
    IdleState idle = status.idle();
    return idle != null && idle.leads() ? idle.guards() : status.guards();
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
    ReplicaStatus now = status();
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
      String account, long producerId, short producerEpoch, int baseSequence, boolean adds) {
    ReplicaStatus now = status();
    IdleState idle = now.idle();
    Log led = now.log();
    VerificationGuards guards = guards(now);
    if (idle != null) {
      idle.need();
    }
    if (guards == null || (led == null && idle == null)) {
      AppendResult refusal = refusal();
      throw new WireException(refusal.error(), Objects.toString(refusal.message(), ""));
    }
    chargeRefusals();
    return adds || now.config().verifiesTransactions()
        ? guards.guard(led, account, producerId, producerEpoch, baseSequence, adds)
        : null;
  }

  @Override
  public CompletionStage<List<ProducerListing>> producers() {
    IdleState idle = idle();
    if (idle != null && idle.log().isUnwritten()) {
      // A reader must not have files made.
      PartitionView now = view();
      return now.role() == Role.OFFLINE
          ? CompletableFuture.failedStage(
              new WireException(
                  now.offlineReason(),
                  "This broker is neither leader nor follower for " + id.topicPartition()))
          : CompletableFuture.completedStage(List.of());
    }
    if (idle != null) {
      return idle.whenOpen().thenCompose(open -> producers());
    }
    CompletableFuture<List<ProducerListing>> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.ListProducers(reply, this));
    return reply;
  }

  @Override
  public <E extends RoleExtension, T> CompletionStage<T> askLeader(
      Class<E> extension, Function<E, CompletionStage<T>> question) {
    CompletableFuture<CompletionStage<T>> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.AskLeader<>(extension, question, reply, this));
    return reply.thenCompose(answer -> answer);
  }

  @Override
  public Waiter awaitProgress(long seenEndOffset, boolean readCommitted, Runnable listener) {
    return waiters.register(() -> readableEnd(readCommitted) != seenEndOffset, listener);
  }

  @Override
  public CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset) {
    CompletableFuture<DeleteRecordsResult> reply = new CompletableFuture<>();
    if (deletions.incrementAndGet() > DELETIONS_MAX) {
      reply.complete(
          DeleteRecordsResult.failed(
              ErrorCode.REQUEST_TIMED_OUT, "Too many deletions are pending"));
    } else {
      askOwner(new LogOwnerCommand.DeleteRecords(beforeOffset, reply, this));
    }
    return reply.whenComplete((result, fault) -> deletions.decrementAndGet());
  }

  @Override
  public CompletionStage<Long> appendMirrored(MirrorAppend read) {
    CompletableFuture<Long> reply = new CompletableFuture<>();
    askOwner(new LogOwnerCommand.AppendMirrored(read, reply, this));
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
    IdleState idle = idle();
    if (idle == null) {
      tellOwner(LogOwnerCommand.CheckFollowers.INSTANCE);
    } else if (idle.duty() instanceof IdleLeader leader) {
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
    ReplicaLifecycle now = lifecycle;
    ActorRef<LogOwnerCommand> owner = now.owner();
    if (owner != null) {
      owner.tell(request);
      return true;
    }
    IdleState idle = now.status().idle();
    return idle != null && idle.tellOwner(request);
  }

  /** Sends a message that is dropped if the replica has stopped. */
  void tellOwner(LogOwnerCommand message) {
    ActorRef<LogOwnerCommand> to = lifecycle.owner();
    if (to != null) {
      to.tell(message);
    }
  }

  /** The answer to an append that finds no leader here. */
  AppendResult refusal() {
    ReplicaStatus now = status();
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

  @Override
  public DirectoryThreads threads() {
    return home.threads();
  }

  /** The replica as other brokers' followers see it. */
  public FetchResponder fetchTarget() {
    return fetchTarget;
  }

  ProgressWaiters waiters() {
    return waiters;
  }

  public ReplicaPhase phase() {
    return lifecycle.phase();
  }

  public ReplicaStatus status() {
    return lifecycle.status();
  }

  /** See {@link IdleState}; null if it has a role or is offline. */
  public @Nullable IdleState idle() {
    return status().idle();
  }

  /** The replica is copied to another log directory, so its log stays open; null ends that. */
  public void movesTo(@Nullable LogHome target) {
    moveTarget = target;
  }

  public boolean isMoving() {
    return moveTarget != null;
  }

  @SuppressWarnings("ReferenceEquality")
  public boolean isMovingTo(LogHome target) {
    return moveTarget == target;
  }

  @Override
  public void serveRemote(RemoteLog served) {
    remote = served;
    Log open = lifecycle.log();
    if (open != null) {
      open.serveRemote(served);
    }
  }

  @Override
  public Optional<MemoryBudget.Refusal> admitUpload(int sizeInBytes, BrokerId self) {
    return logMemory.admitUpload(sizeInBytes, followersOf(self));
  }

  @Override
  public void chargeRemote(int segments) {
    logMemory.followRemote(segments);
  }

  @Override
  public IntConsumer remoteCharge() {
    return logMemory::followRemote;
  }

  /** The replicas on other nodes. */
  List<BrokerId> followersOf(BrokerId self) {
    return status().replicas().stream().filter(other -> !other.equals(self)).toList();
  }

  @Override
  public @Nullable LogTiering tiering() {
    Log open = status().log();
    return open == null ? null : open.tiering();
  }

  /** The log; null if it was never opened, or is deleted. */
  public @Nullable Log log() {
    return lifecycle.log();
  }

  /** The log for the checkpoint files; null if it has no files, or is being opened. */
  public @Nullable Checkpointed checkpointed() {
    ReplicaLifecycle now = lifecycle;
    Log open = now.log();
    ClosedLog closed = now.closedLog();
    return open != null || closed == null || closed.isUnwritten() ? open : closed;
  }

  /** Whether the log is closed in order, or has no files. */
  public boolean hasClosedLog() {
    return lifecycle.closedLog() != null;
  }

  /** Whether the log has no files, because nothing has used it. */
  public boolean isUnwritten() {
    ClosedLog closed = lifecycle.closedLog();
    return closed != null && closed.isUnwritten();
  }

  /** Whether the first log is not open yet, and has not failed to be opened either. */
  public boolean isOpening() {
    ReplicaLifecycle now = lifecycle;
    return now.log() == null
        && !deleted
        && now.closedLog() == null
        && now.status().offlineReason() == ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  // The events of the lifecycle.

  /** The replica's actors have started, and take its requests from now on. */
  void attach(ActorRef<LogOwnerCommand> owner) {
    IdleState idle = idle();
    if (idle != null) {
      // The requests that have waited come before new ones.
      idle.attach(owner);
    }
    lifecycle = lifecycle.started(owner);
  }

  void opened(Log log) {
    lifecycle = lifecycle.opened(log);
    log.serveRemote(remote);
    uncleanable = false;
  }

  void repairing() {
    lifecycle = lifecycle.repairing();
  }

  /** The replica leads, follows or stands down. */
  void publish(ReplicaStatus role) {
    announce(lifecycle.inRole(role));
  }

  /** The replica has no actors, and no open log, until it is needed. */
  public void becomeIdle(IdleState state) {
    logMemory.idle(state.log());
    lifecycle = lifecycle.idle(state);
  }

  /** The log is being closed or deleted. Requests are refused on the caller's thread. */
  void beginClosing(ErrorCode reason) {
    announce(lifecycle.closing(reason));
  }

  /** Lets go of the log and its segments: sessions and metrics may keep this handle for long. */
  public void logDeleted() {
    deleted = true;
    lifecycle = lifecycle.deleted();
  }

  /** The replica has failed or stopped. Requests are refused on the caller's thread. */
  public void goOffline(ErrorCode reason) {
    announce(lifecycle.offline(reason));
    refusalMemory.resize(0);
    if (hasClosedLog()) {
      // It has no owner that would do so.
      logMemory.release();
    }
  }

  /** Publishes another configuration. */
  public void reconfigure(LogConfig config) {
    if (!status().config().equals(config)) {
      lifecycle = lifecycle.reconfigured(config);
      waiters.fireAll();
    }
  }

  /** Publishes a new status, which ends the idle state, and runs all waiting listeners. */
  private void announce(ReplicaLifecycle next) {
    IdleState idle = idle();
    lifecycle = next;
    if (idle != null) {
      idle.end(next.status().guards());
    }
    waiters.fireAll();
  }
}
