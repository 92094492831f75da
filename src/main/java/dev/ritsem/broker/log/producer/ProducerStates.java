package dev.ritsem.broker.log.producer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.index.TransactionIndex;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of a partition, and its undecided transactions: what a leader may append
 * and how far readers of committed data may read. It is a function of the batches in the log and of
 * the {@linkplain #expiresAfter expiration}, so followers and recovery come to the same state by
 * the same {@link #update}.
 *
 * <p>Check first, append, then update: a refused or failed append leaves no trace here. Only the
 * log's writer touches this.
 */
public final class ProducerStates {
  /**
   * Each takes some 270 bytes, or up to 700 in a transaction after leader changes, and a client can
   * use a new id for each record.
   */
  static final int PRODUCERS_MAX = 100_000;

  /**
   * How old the last timestamp of a producer must be for it to {@linkplain #expireEarly expire}.
   */
  public static final long CROWDED_EXPIRATION_MS = 3_600_000;

  /** Of the producers that have only markers, which cannot be refused. */
  static final int WITHOUT_RECORDS_MAX = 1_000;

  static final int CROWDED_WITHOUT_RECORDS_MAX = 16;

  /** How many more producers than a running log a replay holds before it removes some. */
  private static final int REPLAYED_SURPLUS_MAX = PRODUCERS_MAX / 5;

  /** So few producers never expire early. */
  public static final int FEW = 16;

  /** How many ended transactions a replay tells apart. */
  private static final int REPLAYED_ENDED_MAX = 1_000;

  private final TopicPartition partition;
  private final Map<Long, ProducerState> producers = Shrinking.map();

  /** The producers with only markers, or {@linkplain #endIdle as good as}; the oldest first. */
  private final Map<Long, Known> withoutRecords = Shrinking.linkedMap();

  /** From where a producer without records is known. */
  private enum Known {
    FROM_MARKER,
    /** It may have had records in an earlier epoch; a snapshot does not say. */
    FROM_SNAPSHOT
  }

  /** Producer ids of the open transactions, by first offset. */
  private final TreeMap<Long, Long> openTransactions = new TreeMap<>();

  /** The open transactions by producer, for any thread. */
  private final OpenTransactions open = new OpenTransactions();

  /** Transactions whose marker is appended but not yet below the high watermark. */
  private final Deque<Ended> endedAboveHighWatermark = Shrinking.deque();

  /** The leader's own, and no function of the log. */
  private final UnknownProducerSequences unknownProducers = new UnknownProducerSequences();

  /** The last offset from which a replay has passed over damaged batches; -1 if it has not. */
  private long damagedFrom = -1;

  /** The first offset of a transaction whose marker may be among the damaged batches. */
  private long undecidedFrom = Long.MAX_VALUE;

  private boolean hasDeletedRecords;

  /** The shortest time after which a producer can expire, early or not. */
  private long idleMs = CROWDED_EXPIRATION_MS;

  public ProducerStates(TopicPartition partition) {
    this.partition = partition;
  }

  private record Ended(long firstOffset, long lastOffset) {}

  /** Sets {@code producer.id.expiration.ms}, which {@linkplain #endIdle markers} depend on. */
  public void expiresAfter(long expirationMs) {
    idleMs = Math.min(expirationMs, CROWDED_EXPIRATION_MS);
  }

  public boolean isEmpty() {
    return producers.isEmpty();
  }

  /** The producers that take memory, including those whose first batch was refused. */
  public int size() {
    return producers.size() + unknownProducers.size();
  }

  /** Of how many producers the log has only markers. */
  public int countWithoutRecords() {
    return withoutRecords.size();
  }

  /** Whether a batch would add a producer, or make one stay that has only markers so far. */
  public boolean isNew(RecordBatch batch) {
    return batch.hasProducerId()
        && (!producers.containsKey(batch.producerId()) || lacksRecords(batch, Known.FROM_MARKER));
  }

  /** Whether a batch is the first of a producer that a snapshot had between two transactions. */
  public boolean isResumed(RecordBatch batch) {
    return lacksRecords(batch, Known.FROM_SNAPSHOT);
  }

  private boolean lacksRecords(RecordBatch batch, Known known) {
    return !withoutRecords.isEmpty() && withoutRecords.get(batch.producerId()) == known;
  }

  /** A batch was refused before these states have seen it. */
  public void refusedEarly(RecordBatch batch) {
    unknownProducers.precedes(batch);
  }

  public Collection<ProducerState> all() {
    return Collections.unmodifiableCollection(producers.values());
  }

  /** A copy of the producers' ids. */
  public Set<Long> ids() {
    return new HashSet<>(producers.keySet());
  }

  @Nullable ProducerState find(long producerId) {
    return producers.get(producerId);
  }

  /** The open transactions, for any thread. */
  public OpenTransactions open() {
    return open;
  }

  public void clear() {
    producers.clear();
    withoutRecords.clear();
    openTransactions.clear();
    open.clear();
    endedAboveHighWatermark.clear();
    unknownProducers.clear();
    forgetDamage();
  }

  /** A replay cannot read the batches from an offset on, so this state lacks them. */
  public void passedDamage(long offset) {
    damagedFrom = Math.max(damagedFrom, offset);
    if (!openTransactions.isEmpty()) {
      undecidedFrom = Math.min(undecidedFrom, openTransactions.firstKey());
    }
  }

  /** Damaged batches that are deleted are never repaired, so their producers become unknown. */
  public void logStartsAt(long logStartOffset) {
    hasDeletedRecords = logStartOffset > 0;
    if (damagedFrom >= 0 && damagedFrom < logStartOffset) {
      for (ProducerState producer : List.copyOf(producers.values())) {
        if (producer.lastOffset() < damagedFrom) {
          if (producer.hasOpenTransaction()) {
            // Its records are deleted, and its marker may have been among the damaged batches.
            forgetTransaction(producer.producerId());
          }
          producers.remove(producer.producerId());
          withoutRecords.remove(producer.producerId());
        }
      }
      forgetDamage();
    }
  }

  private void forgetDamage() {
    damagedFrom = -1;
    undecidedFrom = Long.MAX_VALUE;
  }

  /**
   * Whether a batch may repeat one that a replay could not read.
   *
   * @param replayedMs when the log was opened; batches that were created later are new
   */
  public boolean mayRepeatDamaged(RecordBatch batch, long replayedMs) {
    if (damagedFrom < 0 || !batch.hasProducerId() || batch.isControl() || !hasSequence(batch)) {
      return false;
    }
    ProducerState known = producers.get(batch.producerId());
    if (known == null) {
      return batch.maxTimestamp() <= replayedMs;
    }
    return known.lastOffset() < damagedFrom
        || (known.hasMissed(batch) && known.findDuplicate(batch) == null);
  }

  /** Adds a producer from a snapshot. */
  public void restore(ProducerState producer) {
    producers.put(producer.producerId(), producer);
    if (producer.hasOpenTransaction()) {
      openTransactions.put(producer.transactionFirstOffset(), producer.producerId());
      open.opened(producer.producerId(), producer.epoch());
    } else if (producer.batchCount() == 0) {
      withoutRecords.put(producer.producerId(), Known.FROM_SNAPSHOT);
    }
  }

  /**
   * Checks whether a leader may append these batches, one after another.
   *
   * @param batches whole batches with their offsets assigned, from position to limit
   * @param terms on which batches of transactions are taken
   * @return the remembered batch, if the first one is a repeat: then nothing is to be appended. For
   *     a marker that is one, the last record of the log
   * @throws WireException OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE
   *     or TRANSACTION_COORDINATOR_FENCED; NOT_ENOUGH_REPLICAS to have a first batch sent again;
   *     DUPLICATE_SEQUENCE_NUMBER for a repeat whose offset is unknown
   */
  public @Nullable ProducerBatch check(ByteBuffer batches, TransactionTerms terms) {
    RecordBatch first = RecordBatch.at(batches, batches.position());
    ProducerBatch duplicate = findDuplicate(first);
    if (duplicate != null) {
      return duplicate;
    }
    if (first.sizeInBytes() != batches.remaining()) {
      checkInSequence(batches, terms);
      return null;
    }
    if (!first.hasProducerId()) {
      return null;
    }
    ProducerState known = producers.get(first.producerId());
    if (first.isControl()) {
      checkMarker(first, known, terms);
      return known != null && isRepeatedMarker(first, known, terms) ? endsBefore(first) : null;
    }
    checkMayAppend(first, known, terms);
    return null;
  }

  /** The remembered batch that this one repeats; null if there is none. */
  public @Nullable ProducerBatch findDuplicate(RecordBatch batch) {
    ProducerState known =
        batch.hasProducerId() && !batch.isControl() && hasSequence(batch)
            ? producers.get(batch.producerId())
            : null;
    return known == null ? null : known.findDuplicate(batch);
  }

  /** A repeated marker: the log already contains the end of the transaction. */
  private static ProducerBatch endsBefore(RecordBatch marker) {
    long lastOffset = marker.baseOffset() - 1;
    return new ProducerBatch(
        RecordBatch.NO_SEQUENCE,
        RecordBatch.NO_SEQUENCE,
        lastOffset,
        lastOffset,
        RecordBatch.NO_TIMESTAMP);
  }

  /** Each batch is checked against the state as it would be after those before it. */
  private void checkInSequence(ByteBuffer batches, TransactionTerms terms) {
    Map<Long, ProducerState> asIfAppended = new HashMap<>();
    for (int at = batches.position(); at < batches.limit(); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      if (batch.hasProducerId()) {
        long producerId = batch.producerId();
        ProducerState known = producers.get(producerId);
        ProducerState state =
            asIfAppended.computeIfAbsent(
                producerId, id -> known == null ? new ProducerState(id) : known.copy());
        if (batch.isControl()) {
          checkMarker(batch, state, terms);
        } else {
          checkMayAppend(batch, state, terms);
          state.add(batch);
        }
      }
      at += batch.sizeInBytes();
    }
  }

  /** Adds appended batches, and indexes the transactions that they abort. */
  public void appended(ByteBuffer batches, TransactionIndex index) throws IOException {
    for (int at = batches.position(); at < batches.limit(); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      if (batch.hasProducerId()) {
        EndTransactionMarker marker = batch.isControl() ? EndTransactionMarker.in(batch) : null;
        AbortedTransaction aborted = update(batch, marker);
        if (aborted != null) {
          index.append(aborted);
        }
      }
      at += batch.sizeInBytes();
    }
  }

  /** Adds an appended batch; returns the transaction that it aborted, if any. */
  public @Nullable AbortedTransaction update(
      RecordBatch batch, @Nullable EndTransactionMarker marker) {
    if (!batch.hasProducerId()) {
      return null;
    }
    long producerId = batch.producerId();
    unknownProducers.forget(producerId);
    if (batch.isControl() && !producers.containsKey(producerId)) {
      addWithoutRecords(producerId);
    }
    ProducerState state = producers.computeIfAbsent(producerId, ProducerState::new);
    if (!batch.isControl()) {
      if (!withoutRecords.isEmpty()) {
        withoutRecords.remove(producerId);
      }
      boolean wasOpen = state.hasOpenTransaction();
      short epochBefore = state.epoch();
      state.add(batch);
      if (!wasOpen && state.hasOpenTransaction()) {
        openTransactions.put(state.transactionFirstOffset(), producerId);
        open.opened(producerId, state.epoch());
      } else if (wasOpen && state.epoch() != epochBefore) {
        open.opened(producerId, state.epoch());
      }
      return null;
    }
    return marker == null ? null : end(state, batch, marker);
  }

  /**
   * Forgets the older producers that have only markers, if there are many and memory is short. A
   * late batch of one is still rejected when its transaction is verified.
   */
  public void shed(BooleanSupplier isCrowded) {
    if (withoutRecords.size() > CROWDED_WITHOUT_RECORDS_MAX && isCrowded.getAsBoolean()) {
      forgetWithoutRecords(CROWDED_WITHOUT_RECORDS_MAX);
    }
  }

  private void addWithoutRecords(long producerId) {
    if (!withoutRecords.containsKey(producerId)) {
      forgetWithoutRecords(Math.max(WITHOUT_RECORDS_MAX, withoutRecords.size()) - 1);
      withoutRecords.put(producerId, Known.FROM_MARKER);
    }
  }

  private void forgetWithoutRecords(int kept) {
    while (withoutRecords.size() > kept) {
      Long oldest = withoutRecords.keySet().iterator().next();
      producers.remove(oldest);
      withoutRecords.remove(oldest);
    }
  }

  private @Nullable AbortedTransaction end(
      ProducerState state, RecordBatch batch, EndTransactionMarker marker) {
    long firstOffset = state.transactionFirstOffset();
    boolean wasOpen = state.hasOpenTransaction();
    if (!wasOpen && batch.maxTimestamp() - state.lastTimestamp() >= idleMs) {
      endIdle(state, batch, marker);
      return null;
    }
    state.endTransaction(batch.producerEpoch(), marker.coordinatorEpoch(), batch.maxTimestamp());
    if (!wasOpen) {
      return null;
    }
    openTransactions.remove(firstOffset);
    open.ended(state.producerId());
    long lastOffset = batch.lastOffset();
    endedAboveHighWatermark.add(new Ended(firstOffset, lastOffset));
    if (marker.outcome() != ControlRecordType.ABORT) {
      return null;
    }
    long lastStableOffset =
        openTransactions.isEmpty() ? lastOffset + 1 : openTransactions.firstKey();
    return new AbortedTransaction(state.producerId(), firstOffset, lastOffset, lastStableOffset);
  }

  /**
   * Ends a transaction without records, of a producer that may have expired before the marker came.
   * A replay still has all such producers, so their markers must not make them stay. One that can
   * repeat a batch may only be copying old records: it keeps its batches, and expires when it would
   * have without the marker. Any other one counts as a producer without records.
   */
  private void endIdle(ProducerState state, RecordBatch batch, EndTransactionMarker marker) {
    boolean keepsBatches = state.batchCount() > 0 && state.epoch() == batch.producerEpoch();
    state.endTransaction(
        batch.producerEpoch(),
        marker.coordinatorEpoch(),
        keepsBatches ? state.lastTimestamp() : batch.maxTimestamp());
    if (!keepsBatches) {
      addWithoutRecords(state.producerId());
    }
  }

  /**
   * For a replay, after each batch: drops what the running log had dropped long before, because a
   * segment can have millions of producers and transactions.
   */
  public void trimReplayed() {
    if (endedAboveHighWatermark.size() > REPLAYED_ENDED_MAX) {
      // Joined, they hold the last stable offset back until the later one is committed.
      Ended first = endedAboveHighWatermark.removeFirst();
      Ended second = endedAboveHighWatermark.removeFirst();
      endedAboveHighWatermark.addFirst(
          new Ended(Math.min(first.firstOffset(), second.firstOffset()), second.lastOffset()));
    }
    int surplus = producers.size() - openTransactions.size() - PRODUCERS_MAX - WITHOUT_RECORDS_MAX;
    if (surplus >= REPLAYED_SURPLUS_MAX) {
      // A leader accepts no more, so at least as many had expired. Timestamps may be old.
      producers.values().stream()
          .filter(producer -> !producer.hasOpenTransaction())
          .sorted(Comparator.comparingLong(ProducerState::lastOffset))
          .limit(surplus)
          .toList()
          .forEach(producer -> producers.remove(producer.producerId()));
      withoutRecords.keySet().retainAll(producers.keySet());
    }
  }

  /** Ends a producer's open transaction whose batches and marker compaction has removed. */
  public void forgetTransaction(long producerId) {
    ProducerState state = Objects.requireNonNull(producers.get(producerId));
    openTransactions.remove(state.transactionFirstOffset());
    open.ended(producerId);
    state.forgetTransaction();
  }

  /**
   * Adds the aborted transactions whose markers are not committed, which a snapshot does not have.
   * An abort that a leader has decided by itself is not final until then.
   */
  public void restoreUncommitted(List<AbortedTransaction> aborted) {
    Map<Long, Long> firstByLast = new TreeMap<>();
    aborted.forEach(one -> firstByLast.put(one.lastOffset(), one.firstOffset()));
    endedAboveHighWatermark.forEach(
        one -> firstByLast.merge(one.lastOffset(), one.firstOffset(), Math::min));
    endedAboveHighWatermark.clear();
    firstByLast.forEach((last, first) -> endedAboveHighWatermark.add(new Ended(first, last)));
  }

  /** Removes ended transactions whose marker is below the high watermark. */
  public void highWatermarkMoved(long highWatermark) {
    while (!endedAboveHighWatermark.isEmpty()
        && endedAboveHighWatermark.peekFirst().lastOffset() < highWatermark) {
      endedAboveHighWatermark.removeFirst();
    }
  }

  /** The first offset of a transaction that is open or whose end may yet be lost; -1 if none. */
  long firstUnstableOffset() {
    long open = openTransactions.isEmpty() ? Long.MAX_VALUE : openTransactions.firstKey();
    long ended = Long.MAX_VALUE;
    for (Ended transaction : endedAboveHighWatermark) {
      ended = Math.min(ended, transaction.firstOffset());
    }
    long unstable = Math.min(open, ended);
    return unstable == Long.MAX_VALUE ? -1 : unstable;
  }

  /** The offset up to which consumers of committed records can read. */
  public long lastStableOffset(long logStartOffset, long highWatermark) {
    long unstable = firstUnstableOffset();
    long end = Math.min(unstable < 0 ? Long.MAX_VALUE : unstable, undecidedFrom);
    return Math.min(highWatermark, Math.max(end, logStartOffset));
  }

  /**
   * Removes producers that were idle for too long and have no open transaction.
   *
   * @param isCrowded whether the node's memory is short
   */
  public int expire(long nowMs, long expirationMs, boolean isCrowded) {
    if (isCrowded) {
      unknownProducers.clear();
    }
    unknownProducers.clearIfFull();
    return removeIf(producer -> nowMs - producer.lastTimestamp() >= expirationMs);
  }

  /**
   * Removes the expired producers that a replay has brought back.
   *
   * @param known the producers before the replay. They stay, because one that copies old records
   *     looks idle, and may be about to repeat a batch
   */
  public void expireAgain(long nowMs, long expirationMs, Set<Long> known) {
    removeIf(producer ->
        nowMs - producer.lastTimestamp() >= expirationMs && !known.contains(producer.producerId()));
  }

  /**
   * Like {@link #expireAgain}, for those that {@link #expireEarly} has removed. Those without
   * records stay, because they may have come later.
   *
   * @param thenMs the time of that call: the producers that it has spared may be idle by now
   */
  public void expireEarlyAgain(long thenMs, long oldBefore, Set<Long> known) {
    removeIf(producer ->
        producer.batchCount() > 0
            && isIdleForAnHour(producer, thenMs, oldBefore)
            && !known.contains(producer.producerId()));
  }

  /** Whether producers should {@linkplain #expireEarly expire early}. */
  public boolean areTooMany(boolean isCrowded) {
    return isCrowded ? producers.size() > FEW : producers.size() >= PRODUCERS_MAX / 2;
  }

  /** Whether they may be {@linkplain #areTooMany too many} within an hour. */
  public boolean areMany(boolean isCrowded) {
    return areTooMany(isCrowded) || producers.size() >= PRODUCERS_MAX / 10;
  }

  /**
   * Removes producers that were idle for an hour and have no open transaction. The timestamps of
   * records cannot show that: a client that copies old records would look idle.
   *
   * @param oldBefore the records below this offset were written at least an hour ago
   */
  public int expireEarly(long nowMs, long oldBefore) {
    return removeIf(producer -> isIdleForAnHour(producer, nowMs, oldBefore));
  }

  private static boolean isIdleForAnHour(ProducerState producer, long nowMs, long oldBefore) {
    // The last timestamp may be that of a later marker.
    return producer.lastOffset() < oldBefore
        && nowMs - producer.lastTimestamp() >= CROWDED_EXPIRATION_MS;
  }

  private int removeIf(Predicate<ProducerState> isIdle) {
    int before = producers.size();
    producers
        .values()
        .removeIf(producer -> !producer.hasOpenTransaction() && isIdle.test(producer));
    withoutRecords.keySet().retainAll(producers.keySet());
    return before - producers.size();
  }

  /** See {@link dev.ritsem.broker.log.LogProducers#expectedSequence}. */
  public int expectedSequence(long producerId, short epoch) {
    ProducerState known = producers.get(producerId);
    return known == null || known.epoch() != epoch
        ? 0
        : RecordBatch.incrementSequence(known.lastSequence(), 1);
  }

  public List<ProducerListing> listing() {
    List<ProducerListing> listing = new ArrayList<>(producers.size());
    for (ProducerState producer : producers.values()) {
      listing.add(
          new ProducerListing(
              producer.producerId(),
              producer.epoch(),
              producer.lastSequence(),
              producer.lastTimestamp(),
              producer.coordinatorEpoch(),
              producer.transactionFirstOffset()));
    }
    return listing;
  }

  private void checkMayAppend(
      RecordBatch batch, @Nullable ProducerState known, TransactionTerms terms) {
    boolean begins = batch.isTransactional() && !goesOn(batch, known);
    if (begins && !terms.mayBegin()) {
      throw new WireException(
          ErrorCode.INVALID_TXN_STATE, "Record was not part of an ongoing transaction");
    }
    if (known == null && producers.size() >= PRODUCERS_MAX) {
      throw new WireException(
          ErrorCode.THROTTLING_QUOTA_EXCEEDED,
          "Partition %s has reached the limit of %s recent producers: reuse producers instead of creating new ones"
              .formatted(partition, PRODUCERS_MAX));
    }
    if (known == null || known.epoch() == ProducerState.NO_EPOCH) {
      // The producer is unknown or was removed: it may begin with any sequence.
      if (hasSequence(batch) && !unknownProducers.accepts(batch)) {
        throw new WireException(
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "Producer %s is new to partition %s but starts at sequence %s: retry, because an earlier batch may still be in flight"
                .formatted(batch.producerId(), partition, batch.baseSequence()));
      }
      if (begins) {
        checkFirstSequence(batch, true, terms);
      }
      return;
    }
    checkEpoch(batch, known);
    if (begins) {
      checkFirstSequence(batch, known.batchCount() == 0, terms);
    }
    checkSequence(batch, known);
    if (known.hasOpenTransaction() && !batch.isTransactional()) {
      throw new WireException(
          ErrorCode.INVALID_TXN_STATE,
          "Expected transactional write from producer %s at offset %s in partition %s"
              .formatted(batch.producerId(), batch.baseOffset(), partition));
    }
  }

  private static boolean goesOn(RecordBatch batch, @Nullable ProducerState known) {
    return known != null && known.hasOpenTransaction() && known.epoch() == batch.producerEpoch();
  }

  /**
   * Nothing may be missing before the first batch of a transaction.
   *
   * @param isNew whether no batch is known that this one could follow
   */
  private void checkFirstSequence(RecordBatch batch, boolean isNew, TransactionTerms terms) {
    if (!hasSequence(batch)) {
      return;
    }
    if (batch.baseSequence() > terms.lowestSequence()) {
      throw new WireException(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "Out of order sequence number for producer %s at offset %s in partition %s: %s (incoming seq. number), %s (earliest seen sequence)"
              .formatted(
                  batch.producerId(),
                  batch.baseOffset(),
                  partition,
                  batch.baseSequence(),
                  terms.lowestSequence()));
    }
    if (terms.beginsAtZero() && isNew && batch.baseSequence() != 0) {
      throw new WireException(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "Invalid sequence number for producer %s at offset %s in partition %s: %s (incoming seq. number). Expected sequence 0 for a producer with no existing state"
              .formatted(batch.producerId(), batch.baseOffset(), partition, batch.baseSequence()));
    }
  }

  /** A marker comes from a coordinator, and the newest one is right. */
  private void checkMarker(
      RecordBatch batch, @Nullable ProducerState known, TransactionTerms terms) {
    if (known == null || known.epoch() == ProducerState.NO_EPOCH) {
      return;
    }
    checkEpoch(batch, known);
    if (terms.markerHasItsOwnEpoch()
        && known.hasOpenTransaction()
        && batch.producerEpoch() == known.epoch()) {
      throw new WireException(
          ErrorCode.INVALID_PRODUCER_EPOCH,
          "Epoch of producer %s at offset %s in %s is %s, the same as that of the open transaction, but a marker of transaction version %s requires a higher epoch"
              .formatted(
                  batch.producerId(),
                  batch.baseOffset(),
                  partition,
                  batch.producerEpoch(),
                  terms.markerVersion()));
    }
    EndTransactionMarker marker = EndTransactionMarker.in(batch);
    if (marker != null && marker.coordinatorEpoch() < known.coordinatorEpoch()) {
      throw new WireException(
          ErrorCode.TRANSACTION_COORDINATOR_FENCED,
          "Invalid coordinator epoch for producer %s at offset %s in partition %s: %s (zombie), %s (current)"
              .formatted(
                  batch.producerId(),
                  batch.baseOffset(),
                  partition,
                  marker.coordinatorEpoch(),
                  known.coordinatorEpoch()));
    }
  }

  /**
   * Whether the transaction was ended by the same marker before: its coordinator got no response
   * and repeats the request (KAFKA-19999). It is not written a second time: a new transaction of
   * that epoch may be about to begin.
   */
  private static boolean isRepeatedMarker(
      RecordBatch batch, ProducerState known, TransactionTerms terms) {
    return terms.markerHasItsOwnEpoch()
        && !known.hasOpenTransaction()
        && batch.producerEpoch() == known.epoch();
  }

  private void checkEpoch(RecordBatch batch, ProducerState known) {
    if (batch.producerEpoch() < known.epoch()) {
      throw new WireException(
          ErrorCode.INVALID_PRODUCER_EPOCH,
          "Epoch of producer %s at offset %s in %s is %s, which is smaller than the last seen epoch %s"
              .formatted(
                  batch.producerId(),
                  batch.baseOffset(),
                  partition,
                  batch.producerEpoch(),
                  known.epoch()));
    }
  }

  /**
   * Whether the batch counts its records. One that a coordinator writes into a producer's
   * transaction does not: it is no repeat of another, and none is missing before it.
   */
  private static boolean hasSequence(RecordBatch batch) {
    return batch.baseSequence() != RecordBatch.NO_SEQUENCE;
  }

  private void checkSequence(RecordBatch batch, ProducerState known) {
    if (!hasSequence(batch)) {
      return;
    }
    int firstSequence = batch.baseSequence();
    if (batch.producerEpoch() != known.epoch()) {
      if (firstSequence != 0) {
        throw new WireException(
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
            "Invalid sequence number for new epoch of producer %s at offset %s in partition %s: %s (request epoch), %s (seq. number), %s (current producer epoch)"
                .formatted(
                    batch.producerId(),
                    batch.baseOffset(),
                    partition,
                    batch.producerEpoch(),
                    firstSequence,
                    known.epoch()));
      }
      return;
    }
    if (hasDeletedRecords && known.hasMissed(batch)) {
      // A leader accepted the later batches after this one. It was deleted before this replica
      // could
      // copy or repair it, so its offset is unknown.
      throw new WireException(
          ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
          "Sequence %s of producer %s repeats a batch that was deleted from partition %s"
              .formatted(firstSequence, batch.producerId(), partition));
    }
    if (!known.isNext(firstSequence)) {
      throw new WireException(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "Out of order sequence number for producer %s at offset %s in partition %s: %s (incoming seq. number), %s (current end sequence number)"
              .formatted(
                  batch.producerId(),
                  batch.baseOffset(),
                  partition,
                  firstSequence,
                  known.lastSequence()));
    }
  }
}
