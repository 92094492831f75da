package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.LeadershipProbe;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionChanged;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionalIdRemoved;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * One transactional id. Its life, each arrow one record:
 *
 * <pre>
 *   (unknown) -InitProducerId-> Empty -AddPartitions-> Ongoing -EndTxn-> PrepareCommit or -Abort
 *                                 ^                      ^                       |
 *                                 |                      |              all markers are written
 *                                 |                      |                       v
 *                                 +----InitProducerId----+--AddPartitions-- CompleteCommit or -Abort
 * </pre>
 *
 * <p>The Prepare record is the decision. Markers are sent when it is committed, and all of them
 * again by each coordinator that loads it. Partitions recognise repeated markers, and refuse those
 * of an older coordinator epoch.
 *
 * <p>Requests are decided in order, on top of records that may not be committed yet. So every
 * response, a refusal too, waits until these records are committed. If the result of an append is
 * unknown, the state is appended once more ({@link Confirmations}). A final response that rests on
 * no append waits for a {@link LeadershipProbe}: a coordinator that was replaced without noticing
 * cannot append.
 */
public final class TransactionStateMachine
    implements CoordinatorStateMachine<TransactionEvent, TransactionRequest> {
  /** Aborts the open transaction after its timeout. */
  static final String TIMEOUT_TIMER = "timeout";

  /** Removes a transactional id that was not used for long. */
  static final String EXPIRY_TIMER = "expiry";

  /** Checks whether markers are being written. */
  static final String MARKERS_TIMER = "markers";

  /** Refuses requests that have waited too long for the end of the previous transaction. */
  static final String WAITING_TIMER = "waiting";

  /** Requests that may wait for the end of the previous transaction. */
  static final int WAITING_MAX = 64;

  private static final int MACHINE_BYTES = 800;
  private static final int ALWAYS_ADMITTED_PARTITIONS = 4;

  /** A partition of the transaction with its marker, and a topic name of the greatest length. */
  private static final long PARTITION_BYTES = 400;

  private final String transactionalId;
  private final TransactionSettings settings;
  private final TransactionMarkers markers;
  private final TransactionMeters meters;

  /** The logged state; null if the transactional id is not known. */
  private @Nullable TransactionMetadata logged;

  private final Confirmations confirmations = new Confirmations();

  /** Requests for the next transaction while the previous one is prepared. */
  private final Deque<AddPartitions> waiting = new ArrayDeque<>();

  private boolean expiryScheduled;
  private boolean live;

  /**
   * @param coordinatorEpoch is in every marker
   */
  TransactionStateMachine(
      String transactionalId,
      int coordinatorEpoch,
      TransactionSettings settings,
      MarkerSender sender,
      TransactionMeters meters) {
    this.transactionalId = transactionalId;
    this.settings = settings;
    this.markers = new TransactionMarkers(transactionalId, coordinatorEpoch, sender);
    this.meters = meters;
  }

  @Override
  public void handle(
      TransactionRequest request, long nowMs, StateMachineOutput<TransactionEvent> output) {
    rewriteIfInDoubt(output);
    try {
      switch (request) {
        case InitTransaction init -> {
          markers.belongTo(init.reply().account());
          initialize(init, nowMs, output);
        }
        case AddPartitions add -> addOrVerify(add, nowMs, output);
        case EndTransaction end -> {
          markers.belongTo(end.reply().account());
          end(end, nowMs, output);
        }
        case MarkersWritten written -> markersWritten(written, nowMs, output);
        case DescribeTransaction describe -> describe(describe, output);
      }
    } catch (WireException refusal) {
      refuse(request, refusal, output);
    }
  }

  // Requests. Each throws before it appends, or not at all.

  private void initialize(
      InitTransaction request, long nowMs, StateMachineOutput<TransactionEvent> output) {
    InitRules.check(request, settings);
    TransactionMetadata current = logged;
    if (current != null && current.state().isPrepared()) {
      throw ProducerFencing.concurrent(transactionalId);
    }
    if (current != null && current.state() == TransactionState.ONGOING) {
      InitRules.requireMayAbort(request, current);
      abort(current, nowMs, output);
      output.answer(request.refusal(), ProducerFencing.concurrent(transactionalId));
      return;
    }
    TransactionMetadata next = InitRules.next(request, current, nowMs);
    if (next == null) {
      output.answerNow(request.reply(), InitTransactionResult.PRODUCER_ID_NEEDED);
      return;
    }
    change(next, output);
    scheduleExpiry(output);
    output.answer(request.reply(), InitTransactionResult.of(next.producer()));
  }

  private void addOrVerify(
      AddPartitions request, long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = requireKnown();
    if (request.verifyOnly()) {
      ProducerFencing.requireNewest(transactionalId, request.producer(), current);
      requireUnprepared(current);
      if (!current.partitions().containsAll(request.partitions())) {
        ensureAppend(output);
      }
      output.answer(
          request.reply(),
          AddPartitionsResult.of(
              request.partitions(),
              partition ->
                  current.partitions().contains(partition)
                      ? ErrorCode.NONE
                      : ErrorCode.TRANSACTION_ABORTABLE));
    } else if (current.state().isPrepared()) {
      await(request, current, output);
    } else {
      add(request, current, nowMs, output);
    }
  }

  /** The next transaction begins when this one is complete, mostly within milliseconds. */
  private void await(
      AddPartitions request,
      TransactionMetadata prepared,
      StateMachineOutput<TransactionEvent> output) {
    if (waiting.size() >= WAITING_MAX
        || settings.addWaitMaxMs() == 0
        || !request.producer().equals(prepared.successor())) {
      throw ProducerFencing.concurrent(transactionalId);
    }
    if (waiting.isEmpty()) {
      output.schedule(WAITING_TIMER, settings.addWaitMaxMs());
    }
    waiting.add(request);
  }

  private void add(
      AddPartitions request,
      TransactionMetadata current,
      long nowMs,
      StateMachineOutput<TransactionEvent> output) {
    ProducerFencing.requireNewest(transactionalId, request.producer(), current);
    boolean open = current.state() == TransactionState.ONGOING;
    long added =
        request.partitions().stream().filter(one -> !current.partitions().contains(one)).count();
    // Small transactions of known producers go on while memory is short.
    if (current.partitions().size() + added > ALWAYS_ADMITTED_PARTITIONS) {
      output.requireMemory(added * PARTITION_BYTES);
    }
    // Without partitions it begins a transaction all the same: one that can be committed, as in
    // Kafka.
    if (!open || !current.partitions().containsAll(request.partitions())) {
      change(current.adding(request.partitions(), request.transactionVersion(), nowMs), output);
      if (!open) {
        scheduleTimeout(nowMs, 0, output);
      }
    } else {
      ensureAppend(output);
    }
    output.answer(
        request.reply(), AddPartitionsResult.of(request.partitions(), partition -> ErrorCode.NONE));
  }

  private void end(
      EndTransaction request, long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = requireKnown();
    requireUnprepared(current);
    if (EndRules.check(request, current) == EndRules.Verdict.ANSWER) {
      ensureAppend(output);
      output.answer(request.reply(), EndTransactionResult.of(current.producer()));
      return;
    }
    boolean bumps = request.transactionVersion() >= TransactionMetadata.EPOCH_BUMP_VERSION;
    long nextId = TransactionMetadata.NO_PRODUCER_ID;
    if (bumps && current.isEpochExhausted()) {
      nextId = request.freshProducerId();
      if (nextId == TransactionMetadata.NO_PRODUCER_ID) {
        output.answerNow(request.reply(), EndTransactionResult.PRODUCER_ID_NEEDED);
        return;
      }
    }
    TransactionMetadata prepared =
        current.prepared(request.committed(), request.transactionVersion(), nextId, nowMs);
    prepare(prepared, nowMs, output);
    output.answer(request.reply(), EndTransactionResult.of(prepared.successor()));
  }

  private void markersWritten(
      MarkersWritten request, long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (current != null && current.state().isPrepared() && markers.written(request)) {
      complete(current, nowMs, output);
    }
    output.answer(request.reply(), ErrorCode.NONE);
  }

  private void describe(DescribeTransaction request, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (current == null) {
      throw new WireException(
          ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
          "Unknown transactional id %s".formatted(transactionalId));
    }
    output.answer(request.reply(), TransactionDescription.of(transactionalId, current));
  }

  private TransactionMetadata requireKnown() {
    TransactionMetadata current = logged;
    if (current == null) {
      throw ProducerFencing.unknownProducer(transactionalId);
    }
    return current;
  }

  private void requireUnprepared(TransactionMetadata current) {
    if (current.state().isPrepared()) {
      throw ProducerFencing.concurrent(transactionalId);
    }
  }

  /** Retriable refusals are sent at once, final ones when the state is committed. */
  private void refuse(
      TransactionRequest request,
      WireException refusal,
      StateMachineOutput<TransactionEvent> output) {
    switch (refusal.error()) {
      case CONCURRENT_TRANSACTIONS -> output.answerNow(request.refusal(), refusal);
      case PRODUCER_FENCED, INVALID_PRODUCER_ID_MAPPING, INVALID_TXN_STATE -> {
        ensureAppend(output);
        output.answer(request.refusal(), refusal);
      }
      default -> output.answer(request.refusal(), refusal);
    }
  }

  // Ends.

  /** Aborts on behalf of the coordinator, which fences the producer. */
  private void abort(
      TransactionMetadata open, long nowMs, StateMachineOutput<TransactionEvent> output) {
    prepare(
        open.prepared(
            false,
            TransactionMetadata.EPOCH_BUMP_VERSION,
            TransactionMetadata.NO_PRODUCER_ID,
            nowMs),
        nowMs,
        output);
  }

  private void prepare(
      TransactionMetadata prepared, long nowMs, StateMachineOutput<TransactionEvent> output) {
    change(prepared, output);
    output.cancel(TIMEOUT_TIMER);
    meters.ended(prepared.state() == TransactionState.PREPARE_COMMIT);
    if (prepared.partitions().isEmpty()) {
      complete(prepared, nowMs, output);
    } else {
      markers.send(prepared, nowMs, output);
    }
  }

  private void complete(
      TransactionMetadata prepared, long nowMs, StateMachineOutput<TransactionEvent> output) {
    change(prepared.completed(nowMs), output);
    markers.completed(output);
    output.cancel(MARKERS_TIMER);
    output.cancel(WAITING_TIMER);
    for (AddPartitions next = waiting.peek(); next != null; next = waiting.peek()) {
      try {
        addOrVerify(next, nowMs, output);
      } catch (WireException refusal) {
        refuse(next, refusal, output);
      }
      waiting.remove(); // removed only now, so that a failure can still refuse it
    }
  }

  // Time.

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<TransactionEvent> output) {
    switch (name) {
      case TIMEOUT_TIMER -> timeOut(nowMs, output);
      case EXPIRY_TIMER -> expire(nowMs, output);
      case MARKERS_TIMER -> checkMarkers(nowMs, output);
      case WAITING_TIMER -> refuseWaiting(output);
      default -> throw new IllegalArgumentException("unknown timer " + name);
    }
  }

  private void timeOut(long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (current == null || current.state() != TransactionState.ONGOING) {
      return;
    }
    if (overdueMs(current, nowMs) > 0) {
      meters.timedOut();
      abort(current, nowMs, output);
    } else {
      scheduleTimeout(nowMs, 0, output);
    }
  }

  /** Time since the transaction timed out; negative before. */
  private static long overdueMs(TransactionMetadata open, long nowMs) {
    return nowMs - open.startMs() - open.timeoutMs();
  }

  /**
   * @param pauseMs delay before a transaction is aborted that has timed out already
   */
  private void scheduleTimeout(
      long nowMs, long pauseMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (current != null && current.timeoutMs() != TransactionMetadata.NO_TIMEOUT) {
      long overdueMs = overdueMs(current, nowMs);
      output.schedule(TIMEOUT_TIMER, overdueMs > 0 ? pauseMs : 1 - overdueMs);
    }
  }

  private void expire(long nowMs, StateMachineOutput<TransactionEvent> output) {
    expiryScheduled = false;
    TransactionMetadata current = logged;
    if (current != null
        && current.state().isClosed()
        && nowMs - current.lastUpdateMs() >= settings.idExpirationMs()) {
      append(new TransactionalIdRemoved(transactionalId), output);
    }
    scheduleExpiry(output);
  }

  private void scheduleExpiry(StateMachineOutput<TransactionEvent> output) {
    if (!expiryScheduled && logged != null) {
      expiryScheduled = true;
      output.schedule(EXPIRY_TIMER, settings.idExpirationCheckMs());
    }
  }

  private void checkMarkers(long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (current == null || !current.state().isPrepared()) {
      return;
    }
    if (markers.areAllWritten()) {
      // The completion was refused.
      complete(current, nowMs, output);
    } else if (!markers.arePending(output)) {
      rewriteIfInDoubt(output);
      markers.sendMissing(current, nowMs, output);
    }
  }

  private void refuseWaiting(StateMachineOutput<TransactionEvent> output) {
    for (AddPartitions one = waiting.poll(); one != null; one = waiting.poll()) {
      refuse(one, ProducerFencing.concurrent(transactionalId), output);
    }
  }

  // Logged state.

  private void change(TransactionMetadata next, StateMachineOutput<TransactionEvent> output) {
    append(new TransactionChanged(transactionalId, next), output);
  }

  private void append(TransactionEvent event, StateMachineOutput<TransactionEvent> output) {
    output.append(event);
    confirmations.appended(output);
  }

  /**
   * Makes responses wait for a commit. The state can have a megabyte, so a request that changes
   * nothing appends only a probe.
   */
  private void ensureAppend(StateMachineOutput<TransactionEvent> output) {
    rewriteIfInDoubt(output);
    if (!confirmations.isPending()) {
      append(new LeadershipProbe(), output);
    }
  }

  /** Appends the unchanged state if the result of the last append is unknown. */
  private void rewriteIfInDoubt(StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata current = logged;
    if (confirmations.needsAppend()) {
      append(
          current == null
              ? new TransactionalIdRemoved(transactionalId)
              : new TransactionChanged(transactionalId, current),
          output);
    }
  }

  @Override
  public void replay(TransactionEvent event, long producerId) {
    if (event instanceof TransactionChanged changed) {
      logged = changed.metadata();
    } else if (event instanceof TransactionalIdRemoved) {
      logged = null;
    }
  }

  @Override
  public void transactionEnded(long producerId, boolean committed) {
    // No record of a transaction's state belongs to a transaction.
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<TransactionEvent> output) {
    live = true;
    TransactionMetadata current = logged;
    if (current != null && current.state() == TransactionState.ONGOING) {
      scheduleTimeout(nowMs, 0, output);
    } else if (current != null && current.state().isPrepared()) {
      if (current.partitions().isEmpty()) {
        complete(current, nowMs, output);
      } else {
        markers.send(current, nowMs, output);
      }
    }
    scheduleExpiry(output);
  }

  @Override
  public void topicsChanged(
      ClusterImage image, long nowMs, StateMachineOutput<TransactionEvent> output) {
    // The sender of markers handles deleted partitions.
  }

  @Override
  public Object savepoint() {
    return new Savepoint(logged);
  }

  private record Savepoint(@Nullable TransactionMetadata logged) {}

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<TransactionEvent> output) {
    TransactionMetadata before = ((Savepoint) savepoint).logged();
    logged = before;
    markers.rolledBack(before);
    confirmations.refused();
    if (!live) {
      // The previous state machine knew which records are committed.
      confirmations.resultUnknown();
    }
    if (before != null && before.state() == TransactionState.ONGOING) {
      scheduleTimeout(nowMs, settings.abortRetryMs(), output);
    }
    if (before != null && before.state().isPrepared()) {
      output.schedule(MARKERS_TIMER, TransactionMarkers.RETRY_MS);
    } else {
      refuseWaiting(output);
    }
    if (before == null) {
      expiryScheduled = false;
      output.cancel(EXPIRY_TIMER);
    }
    scheduleExpiry(output);
  }

  @Override
  public void unloaded() {
    for (AddPartitions one = waiting.poll(); one != null; one = waiting.poll()) {
      one.refuse(ErrorCode.NOT_COORDINATOR, null);
    }
    markers.forget();
  }

  @Override
  public long heapBytes() {
    TransactionMetadata current = logged;
    int partitions = current == null ? 0 : current.partitions().size();
    return MACHINE_BYTES + Math.max(ALWAYS_ADMITTED_PARTITIONS, partitions) * PARTITION_BYTES;
  }

  @Override
  public boolean isEmpty() {
    return logged == null;
  }

  /** Null if the transactional id is not known. */
  @Nullable TransactionListing listing() {
    TransactionMetadata current = logged;
    return current == null ? null : TransactionListing.of(transactionalId, current);
  }

  /** Whether a commit is decided, and some of its markers may be missing. */
  boolean isCommitting() {
    return logged != null && logged.state() == TransactionState.PREPARE_COMMIT;
  }
}
