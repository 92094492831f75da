package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAppend;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.PartitionDeletion;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader: appends to the log and acknowledges, moves the high watermark, proposes the ISR. Lives
 * from the moment its replica becomes leader until it no longer is, over several leader epochs if
 * need be. Never blocks longer than a write into the page cache.
 *
 * <p>Each append's listener runs exactly once, at the latest out of {@link #end}.
 *
 * <p>Without the lease nothing is stored and nothing acknowledged: a node that was paused must not
 * speak for a partition that another broker may lead by now.
 */
public final class LeaderRole implements ReplicaRole {
  private static final Logger logger = LoggerFactory.getLogger(LeaderRole.class);
  private static final long NANOS_PER_MS = 1_000_000L;

  /** A look at the file for each batch would cost a busy partition several percent of its CPU. */
  static final long CONFIRMATION_INTERVAL_MS = 5;

  /** Deletions wait without a deadline, also after their clients have given up. */
  public static final int WAITING_DELETIONS_MAX = 16;

  private final Log log;
  private final RefusedBatches refused;
  private final Node node;
  private final Owner owner;
  private final IsrCandidates candidates;
  private final LeaderCore<Waiting> core;
  private final VerificationGuards guards;

  /** Deletions that wait for the journal and for the followers, by their log start offset. */
  private final WaitingAppends<Consumer<ErrorCode>> deletions =
      new WaitingAppends<>(WAITING_DELETIONS_MAX);

  /** A promotion ends this role, and begins another one in a new leader epoch. */
  private final boolean isMirror;

  private LogConfig config;
  private WriteBarrier barrier;

  /**
   * Whether appends wait for a flush. When {@code flush.messages} is reached, Kafka flushes within
   * the append. Here the flush runs on another thread, and records are acknowledged and readable
   * after it.
   */
  private boolean awaitsFlush;

  /** The time of the next call that was requested with {@link Owner#wakeAfter}. */
  private long wakeUpMs = WaitingAppends.NO_DEADLINE;

  /** The last append has failed for lack of file handles or memory, which is logged once. */
  private boolean lacksFiles;

  /** The owner calls {@link #checkFollowers} from time to time. */
  private boolean watched;

  private @Nullable IsrProposal lastProposal;

  /** The records below this offset need no {@link #confirmOnlyCopy} any more. */
  private long confirmedEnd;

  private long nextConfirmationMs = Long.MIN_VALUE;

  /** Unless it is settled, its markers must be written before any other record. */
  private PartitionDeletion deletion = PartitionDeletion.SETTLED;

  /**
   * What leaders share with their node.
   *
   * @param lease checked before each append and each acknowledgement
   * @param brokerEpoch of this broker's present registration
   */
  public record Node(
      BrokerId self,
      Clock clock,
      LeadershipLease lease,
      IsrRules isrRules,
      IsrCandidates candidates,
      LongSupplier brokerEpoch) {}

  /**
   * An append that is in the log but not answered yet, with its producer's sequence in case the
   * producer must send it again.
   */
  private record Waiting(
      AppendResult result,
      Consumer<AppendResult> listener,
      long producerId,
      short producerEpoch,
      int baseSequence) {}

  /**
   * Notes the leader epoch in the log. {@link #begin} follows once the role is published.
   *
   * @param refused what the replica has refused, in this role and in earlier ones
   * @throws RuntimeException what the log throws if it failed
   */
  public LeaderRole(
      Log log,
      RefusedBatches refused,
      LeaderAndIsr committed,
      LogConfig config,
      Node node,
      Owner owner) {
    this(log, refused, new VerificationGuards(), IsrHandover.of(committed), config, node, owner);
  }

  /**
   * @param guards those that were given before the log was open
   * @param start its proposal counts before anything is committed
   */
  public LeaderRole(
      Log log,
      RefusedBatches refused,
      VerificationGuards guards,
      IsrHandover start,
      LogConfig config,
      Node node,
      Owner owner) {
    this.log = log;
    this.guards = guards;
    this.refused = refused;
    this.node = node;
    this.owner = owner;
    this.candidates = node.candidates().limitedTo(owner::mayRejoin);
    this.config = config;
    this.isMirror = config.isMirror();
    this.barrier = WriteBarrier.of(isMirror, config);
    this.awaitsFlush = tooManyUnflushed();
    long highWatermark = log.view().highWatermark();
    long logEnd = log.view().logEndOffset();
    this.core =
        new LeaderCore<>(
            node.self(),
            start,
            highWatermark,
            awaitsFlush ? Math.max(highWatermark, log.recoveryPoint()) : logEnd,
            logEnd,
            config.minInsyncReplicas(),
            node.isrRules(),
            nowMs());
    core.deletedBefore(log.view().logStartOffset(), nowMs());
    lastProposal = start.proposal();
    confirmedEnd = highWatermark;
    confirmOnlyCopy();
    log.integrity().rejectEpochAfter(core.leaderEpoch().value());
    startEpoch(core.leaderEpoch());
    log.advanceHighWatermark(core.highWatermark());
  }

  private void startEpoch(LeaderEpoch epoch) {
    if (isMirror) {
      log.startMirroring();
    } else {
      log.startEpoch(epoch.value());
    }
  }

  /** Whether only {@link #appendMirrored} adds records. */
  public boolean isMirror() {
    return isMirror;
  }

  public void begin() {
    if (core.proposes() && lastProposal != null) {
      // The response went to the earlier role.
      send(lastProposal);
    }
    afterChange();
  }

  public LeaderEpoch leaderEpoch() {
    return core.leaderEpoch();
  }

  /** Where the log ended when this leader epoch began. */
  public long epochStart() {
    return core.epochStart();
  }

  /** The guards of transactions that have not begun in this log. */
  public VerificationGuards guards() {
    return guards;
  }

  /**
   * Checks that this leader has its lease and enough in-sync replicas.
   *
   * @throws WireException NOT_LEADER_OR_FOLLOWER or NOT_ENOUGH_REPLICAS
   */
  public void checkCanCommit() {
    ErrorCode error =
        node.lease().held()
            ? core.admits(/* wantsAllReplicas= */ true)
            : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (error != ErrorCode.NONE) {
      throw new WireException(error, refusal(error));
    }
  }

  /**
   * The claim to be the leader now.
   *
   * @throws WireException as {@link #checkCanCommit}: with too few in-sync replicas, one outside
   *     the ISR can be elected
   */
  public LeaderClaim claim() {
    checkCanCommit();
    return new LeaderClaim(log.id(), core.leaderEpoch().value(), core.countedFollowers());
  }

  // Appends.

  /** Appends, and answers now or later. */
  public void append(AppendRequest request, Consumer<AppendResult> listener) {
    RecordBatch first = request.firstBatch();
    ErrorCode admitted = leads(request);
    if (admitted == ErrorCode.NONE && barrier.stops(first, log)) {
      answerAtBarrier(request, listener);
      return;
    }
    if (admitted == ErrorCode.NONE) {
      admitted = core.admits(request.wantsAllReplicas());
    }
    if (admitted != ErrorCode.NONE) {
      refuse(first, listener, admitted, refusal(admitted));
      return;
    }
    if (!endInterruptedTransactions()) {
      refuse(first, listener, ErrorCode.KAFKA_STORAGE_ERROR, "The append failed");
      return;
    }
    LogAppend appended;
    try {
      appended =
          log.appendAsLeader(
              request.batches(),
              core.leaderEpoch().value(),
              request.transactionTerms(config.verifiesTransactions()));
      confirmOnlyCopy();
    } catch (WireException refusal) {
      ErrorCode error =
          refusal.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
              ? errorForGapBefore(first)
              : refusal.error();
      refuse(first, listener, error, refusal.getMessage());
      return;
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      refuse(first, listener, ErrorCode.KAFKA_STORAGE_ERROR, "The append failed");
      appendFailed(fault);
      return;
    }
    lacksFiles = false;
    if (!appended.duplicate()) {
      guards.appended(request);
    }
    appended(request, first, appended, listener);
    afterChange();
  }

  /**
   * Appends what the source of a mirror has sent, and follows its log start offset.
   *
   * @throws WireException FENCED_LEADER_EPOCH if the read is outdated, CORRUPT_MESSAGE,
   *     KAFKA_STORAGE_ERROR, or as {@link #checkCanCommit}
   */
  public void appendMirrored(MirrorAppend read) {
    LogView before = log.view();
    if (!isMirror
        || read.leaderEpoch() != core.leaderEpoch().value()
        || read.fromOffset() != before.logEndOffset()) {
      throw new WireException(
          ErrorCode.FENCED_LEADER_EPOCH, refusal(ErrorCode.FENCED_LEADER_EPOCH));
    }
    checkCanCommit();
    try {
      for (ByteBuffer batches :
          MirrorGaps.bridge(read, before.latestEpoch(), log.producers()::listing)) {
        log.appendAsFollower(batches);
        confirmOnlyCopy();
        logGrew(nowMs());
      }
      long startOffset = Math.min(read.sourceStartOffset(), log.highWatermark());
      if (startOffset > before.logStartOffset()) {
        core.deletedBefore(log.deleteRecordsBefore(startOffset), nowMs());
      }
    } catch (WireException refused) {
      afterChange();
      throw refused;
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      appendFailed(fault);
      throw new WireException(ErrorCode.KAFKA_STORAGE_ERROR, "The append failed");
    }
    lacksFiles = false;
    afterChange();
  }

  private void appendFailed(Throwable fault) {
    if (fault instanceof LogIoException && FileFaults.isPassing(fault)) {
      // The log is unchanged, and the batch is appended again.
      if (!lacksFiles) {
        logger.warn("{}: appends are failing: {}", log.id().topicPartition(), fault.getMessage());
      }
      lacksFiles = true;
    } else {
      owner.fail("an append failed", fault);
    }
  }

  /**
   * Ends the transactions that a deletion of the topic has left open, now or as soon as possible.
   */
  public void continueAfter(PartitionDeletion past) {
    // The transactions of a mirror end as its source decides.
    deletion = isMirror ? PartitionDeletion.SETTLED : past;
    watchIfUnsettled();
    var _ = endInterruptedTransactions();
  }

  /** Returns whether no marker is missing any more. */
  private boolean endInterruptedTransactions() {
    if (deletion.isSettled()) {
      return true;
    }
    if (!node.lease().held()) {
      return false;
    }
    try {
      InterruptedTransactions.endings(deletion, log.producers().listing(), log.view())
          .forEach(this::append);
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      appendFailed(fault);
      return false;
    }
    deletion = PartitionDeletion.SETTLED;
    return true;
  }

  private void append(InterruptedTransactions.Ending ending) {
    AppendRequest request =
        AppendRequest.ending(ending.marker(), node.clock().nowMs(), 0, AppendRequest.ANY_EPOCH);
    log.appendAsLeader(
        request.batches(),
        core.leaderEpoch().value(),
        request.transactionTerms(/* verifies= */ false));
    if (!ending.isDecided()) {
      logger.warn(
          "{}: aborted the transaction of producer {} from offset {}, which was open when the topic"
              + " was deleted or promoted. It may have been committed in other topics",
          log.id().topicPartition(),
          ending.marker().producerId(),
          ending.firstOffset());
    }
    logGrew(nowMs());
    afterChange();
  }

  /**
   * Retriable only if an earlier batch of the same producer is missing, and may be sent again or
   * may have gone to a new leader of which this one does not know yet.
   */
  public ErrorCode errorForGapBefore(RecordBatch batch) {
    int missing = log.producers().expectedSequence(batch);
    ErrorCode error = refused.errorForGapBefore(batch, missing, core.leaderEpoch().value() > 0);
    boolean mayBeElsewhere =
        core.hasLostFollower() && RecordBatch.isSequenceBefore(missing, batch.baseSequence());
    return !error.retriable() && mayBeElsewhere ? ErrorCode.NOT_ENOUGH_REPLICAS : error;
  }

  private void appended(
      AppendRequest request,
      RecordBatch first,
      LogAppend appended,
      Consumer<AppendResult> listener) {
    long nowMs = nowMs();
    logGrew(nowMs);
    AppendResult result =
        AppendResult.stored(
            appended.firstOffset(),
            appended.logAppendTimeMs(),
            appended.logStartOffset(),
            core.leaderEpoch().value());
    boolean all = request.wantsAllReplicas();
    long requiredEnd = appended.lastOffset() + 1;
    if (core.isDone(all, requiredEnd)) {
      acknowledge(listener, result);
      return;
    }
    core.waitFor(
        all,
        requiredEnd,
        nowMs + request.timeoutMs(),
        new Waiting(
            result, listener, first.producerId(), first.producerEpoch(), first.baseSequence()));
    if (request.onStored() != null) {
      request.onStored().run();
    }
  }

  private void logGrew(long nowMs) {
    core.appended(log.view().logEndOffset(), nowMs);
    awaitsFlush = awaitsFlush || tooManyUnflushed();
    if (!awaitsFlush) {
      localEnd(log.view().logEndOffset());
    }
  }

  private ErrorCode leads(AppendRequest request) {
    if (!node.lease().held()) {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    return request.isExpectedUnder(core.leaderEpoch().value())
        ? ErrorCode.NONE
        : ErrorCode.FENCED_LEADER_EPOCH;
  }

  private void answerAtBarrier(AppendRequest request, Consumer<AppendResult> listener) {
    ErrorCode error = barrier.responseTo(request.firstBatch(), log.view());
    if (error != ErrorCode.NONE) {
      refuse(request.firstBatch(), listener, error, barrier.message());
      return;
    }
    guards.appended(request);
    acknowledge(
        listener,
        AppendResult.stored(
            AppendResult.NO_OFFSET,
            LogAppend.NO_LOG_APPEND_TIME,
            log.logStartOffset(),
            core.leaderEpoch().value()));
  }

  /** Answers an append that was not stored, and remembers that for the batches behind it. */
  public void refuse(
      RecordBatch first,
      Consumer<AppendResult> listener,
      ErrorCode error,
      @Nullable String message) {
    refused.add(first, error);
    answer(listener, failed(error, message));
  }

  private void acknowledge(Consumer<AppendResult> listener, AppendResult result) {
    // Checked again: the process may have been paused since the append.
    answer(
        listener,
        node.lease().held()
            ? result
            : failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER)));
  }

  // An exception of a listener must not stop the partition.
  public static void answer(Consumer<AppendResult> listener, AppendResult result) {
    try {
      listener.accept(result);
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      logger.error("An append listener failed on {}", result, e);
    }
  }

  private AppendResult failed(ErrorCode error, @Nullable String message) {
    return AppendResult.failed(error, message, core.leaderEpoch().value());
  }

  private String refusal(ErrorCode error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER -> "This broker cannot confirm that it is still the leader";

      case FENCED_LEADER_EPOCH -> "The leader epoch is " + core.leaderEpoch().value();
      case NOT_ENOUGH_REPLICAS ->
          core.lacksReplicas()
              ? "The in-sync replicas are %s, %s".formatted(core.isr(), unmetMinimum())
              : "More than %s appends to this partition are pending"
                  .formatted(LeaderCore.WAITING_MAX);
      case NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
          "The records were stored, but the in-sync replicas are %s and %s"
              .formatted(core.isr(), unmetMinimum());
      default -> throw new IllegalArgumentException("unexpected append error " + error);
    };
  }

  private String unmetMinimum() {
    int own = core.requiredInSyncReplicas();
    if (core.isr().size() < own) {
      return "min.insync.replicas is " + own;
    }
    return core.lacksRacks()
        ? "ritsem.min.insync.racks requires more racks"
        : "min.insync.replicas is higher on the controller's node";
  }

  /**
   * Raises the log start offset.
   *
   * @param beforeOffset the first offset to keep, or {@link Log#HIGH_WATERMARK}
   * @return the log start offset
   * @throws WireException POLICY_VIOLATION or OFFSET_OUT_OF_RANGE
   */
  public long deleteRecordsBefore(long beforeOffset) {
    if (isMirror) {
      throw new WireException(ErrorCode.POLICY_VIOLATION, WriteBarrier.MIRROR.message());
    }
    if (!config.deletes()) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "The cleanup policy of the topic is " + config.cleanupPolicy());
    }
    long logStartOffset = log.deleteRecordsBefore(beforeOffset);
    core.deletedBefore(logStartOffset, nowMs());
    return logStartOffset;
  }

  /**
   * Waits until all replicas that can be elected have journaled a log start offset (KIP-107).
   *
   * @param listener runs once: with NONE, with REQUEST_TIMED_OUT if too many later ones wait, or
   *     with the reason why the role has ended
   */
  public void awaitDeletion(long logStartOffset, Consumer<ErrorCode> listener) {
    if (deletions.isFull()) {
      deletions.removeOldest().accept(ErrorCode.REQUEST_TIMED_OUT);
    }
    deletions.add(logStartOffset, WaitingAppends.NO_DEADLINE, listener);
    afterChange();
  }

  /**
   * Sets the log start offset that a follower reports with the request that {@link
   * #followerFetched} gets next.
   */
  public void followerStartsAt(
      BrokerId follower, long brokerEpoch, LeaderEpoch underEpoch, long offset) {
    if (underEpoch.equals(core.leaderEpoch())) {
      core.followerStartsAt(follower, brokerEpoch, offset);
    }
  }

  // Followers and the ISR.

  /**
   * A follower has sent a fetch request, so it has all records before the fetch offset.
   *
   * @param underEpoch the leader epoch of its request; a request of another epoch confirms nothing
   */
  public void followerFetched(
      BrokerId follower, long brokerEpoch, LeaderEpoch underEpoch, long fetchOffset) {
    if (underEpoch.equals(core.leaderEpoch())) {
      long before = core.highWatermark();
      core.followerFetched(follower, brokerEpoch, fetchOffset, nowMs());
      progressed(before);
      propose();
      afterChange();
    }
  }

  /** A follower's connection has ended. */
  public void followerDisconnected(BrokerId follower, long brokerEpoch) {
    core.linkLost(follower, brokerEpoch);
    propose();
    watchIfUnsettled();
  }

  /**
   * Periodic check whether followers lag or have caught up. If the lease has expired, all waiting
   * appends fail: they cannot be acknowledged, another broker may lead already, and librdkafka
   * sends a partition's records to another broker only after its open requests are answered.
   */
  public void checkFollowers() {
    if (!node.lease().held()) {
      giveUp(ErrorCode.NOT_LEADER_OR_FOLLOWER, refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }
    propose();
    if (watched && !needsChecks()) {
      watched = false;
      owner.watchFollowers(false);
    }
    var _ = endInterruptedTransactions();
  }

  private boolean needsChecks() {
    return core.isUnsettled() || !deletion.isSettled();
  }

  private void watchIfUnsettled() {
    if (!watched && needsChecks()) {
      watched = true;
      owner.watchFollowers(true);
    }
  }

  /**
   * What the next role in this epoch has to know; null if this version of the registration says
   * all.
   */
  public @Nullable IsrHandover handover(int partitionEpoch) {
    return core.partitionEpoch() == partitionEpoch && !core.proposes()
        ? null
        : new IsrHandover(core.committed(), core.proposes() ? lastProposal : null);
  }

  private void send(IsrProposal proposal) {
    lastProposal = proposal;
    owner.propose(proposal);
  }

  /** Whether the ISR is that of this version of the registration, and nothing changes it now. */
  public boolean isSettledAt(int partitionEpoch) {
    return core.partitionEpoch() == partitionEpoch
        && !core.proposes()
        && !needsChecks()
        && deletions.isEmpty();
  }

  private void propose() {
    long before = core.highWatermark();
    // Not limited by the rejoin gate: its comparison needs a follower that has all committed
    // records.
    core.awaitCandidates(node.candidates(), nowMs());
    List<IsrMember> isr = core.propose(candidates, node.brokerEpoch().getAsLong(), nowMs());
    if (isr != null) {
      send(
          new IsrProposal(
              log.id().topicId(),
              log.id().partition(),
              core.leaderEpoch().value(),
              core.partitionEpoch(),
              isr));
    }
    if (core.highWatermark() != before) {
      progressed(before);
      afterChange();
    }
  }

  /**
   * The controller has responded to a proposal. If it has a newer registration, the proposal counts
   * until that arrives. If it has elected another leader, the role ends here.
   */
  public void isrAnswered(IsrProposal proposal, AlterPartitionResult result) {
    if (proposal.leaderEpoch() != core.leaderEpoch().value()) {
      return;
    }
    PartitionRegistration committed = result.committed();
    switch (result.error()) {
      case NONE -> {
        if (committed != null && committed.isLedBy(node.self())) {
          isrCommitted(LeaderAndIsr.of(committed));
        }
      }
      case INELIGIBLE_REPLICA, INVALID_REQUEST -> {
        long before = core.highWatermark();
        core.proposalRefused(proposal.partitionEpoch(), nowMs());
        progressed(before);
        afterChange();
      }
      case NEW_LEADER_ELECTED -> owner.replaced();
      // Routine after a restart, for each partition whose idle leader had a proposal in flight.
      case INVALID_UPDATE_VERSION ->
          logger.debug(
              "{}: the proposed ISR {} is outdated", log.id().topicPartition(), proposal.isr());
      default ->
          logger.info(
              "{}: the controller returned {} for the proposed ISR {}; waiting for newer"
                  + " metadata",
              log.id().topicPartition(),
              result.error(),
              proposal.isr());
    }
  }

  /** The controller has committed a registration of this leader epoch; any order, any repeat. */
  public void isrCommitted(LeaderAndIsr committed) {
    long before = core.highWatermark();
    core.isrCommitted(committed, nowMs());
    progressed(before);
    afterChange();
  }

  /** This broker stays leader in a newer epoch; appends continue to wait. */
  public void continueIn(LeaderAndIsr committed) {
    startEpoch(committed.leaderEpoch());
    long before = core.highWatermark();
    core.continueIn(committed, nowMs());
    progressed(before);
    afterChange();
  }

  // Flushes and time.

  @Override
  public void flushed() {
    if (awaitsFlush) {
      awaitsFlush = tooManyUnflushed();
      localEnd(
          awaitsFlush ? Math.max(core.localEnd(), log.recoveryPoint()) : log.view().logEndOffset());
    }
    afterChange();
  }

  /** Answers the appends whose time is up: whether they will be committed is not known. */
  @Override
  public void timeReached() {
    wakeUpMs = WaitingAppends.NO_DEADLINE;
    for (Waiting waiting : core.expired(nowMs())) {
      answer(
          waiting.listener(),
          failed(
              ErrorCode.REQUEST_TIMED_OUT,
              "The in-sync replicas did not acknowledge within the request's timeout"));
    }
    afterChange();
  }

  @Override
  public void reconfigure(LogConfig next) {
    config = next;
    barrier = WriteBarrier.of(isMirror, next);
    long before = core.highWatermark();
    core.minInSyncReplicas(next.minInsyncReplicas());
    progressed(before);
    afterChange();
  }

  /**
   * Answers all waiting appends: what becomes of their records is not known any more. The next
   * leader's log may lack them, and so may this one when it leads again.
   */
  @Override
  public void end(ErrorCode error, String message) {
    if (watched) {
      watched = false;
      owner.watchFollowers(false);
    }
    guards.forgetAll();
    giveUp(error, message);
  }

  private void giveUp(ErrorCode error, String message) {
    deletions.drain().forEach(listener -> listener.accept(error));
    for (Waiting waiting : core.giveUpWaiting()) {
      refused.add(waiting.producerId(), waiting.producerEpoch(), waiting.baseSequence(), error);
      answer(waiting.listener(), failed(error, message));
    }
  }

  /** A monotonic clock, for deadlines. */
  private long nowMs() {
    return node.clock().nanoTime() / NANOS_PER_MS;
  }

  private boolean tooManyUnflushed() {
    long unflushedMax = config.flushMessages();
    return unflushedMax < Long.MAX_VALUE
        && log.view().logEndOffset() - log.recoveryPoint() >= unflushedMax;
  }

  private void localEnd(long end) {
    long before = core.highWatermark();
    core.localEnd(end);
    progressed(before);
  }

  /**
   * Appends to a removed or replaced file succeed. Without a follower's copy they must not be
   * committed. Those that closely follow a confirmed one share its fate: the same file has the only
   * copy of both, and {@link ActiveFile#rescue} writes it back.
   *
   * @throws BrokenLogException if the file is gone
   */
  private void confirmOnlyCopy() {
    if (!core.commitsAlone() || log.view().logEndOffset() <= confirmedEnd) {
      return;
    }
    long nowMs = nowMs();
    if (nowMs >= nextConfirmationMs) {
      ActiveFile.confirmAppends(log);
      nextConfirmationMs = nowMs + CONFIRMATION_INTERVAL_MS;
    }
    confirmedEnd = log.view().logEndOffset();
  }

  /** Publishes the high watermark, then completes appends. */
  private void progressed(long before) {
    if (core.highWatermark() != before) {
      confirmOnlyCopy();
      log.advanceHighWatermark(core.highWatermark());
    }
    for (LeaderCore.Released<Waiting> released : core.released()) {
      Waiting waiting = released.append();
      if (released.error() == ErrorCode.NONE) {
        acknowledge(waiting.listener(), waiting.result());
      } else {
        answer(waiting.listener(), failed(released.error(), refusal(released.error())));
      }
    }
  }

  /** Starts the flush, timer, wake-ups and checks that are due after a change. */
  private void afterChange() {
    if (!deletions.isEmpty()) {
      deletions
          .released(
              Math.min(log.integrity().durableLogStartOffset(), core.deletedEverywhereBefore()))
          .forEach(listener -> listener.accept(ErrorCode.NONE));
    }
    if (awaitsFlush || log.flushDue()) {
      owner.flushSoon();
    }
    long nextMs = core.nextDeadlineMs();
    if (nextMs < wakeUpMs) {
      wakeUpMs = nextMs;
      owner.wakeAfter(Math.max(0, nextMs - nowMs()));
    }
    owner.viewChanged();
    watchIfUnsettled();
  }
}
