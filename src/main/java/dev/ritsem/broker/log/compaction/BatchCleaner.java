package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.compaction.CleanedTransactions.Marker;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ActiveProducers;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records compaction retains. Batches are passed in the order of the log.
 *
 * <ul>
 *   <li>A record stays if no later record with its key is known, or if it is outside of the scanned
 *       range. A record without a key is removed, as in Kafka.
 *   <li>A tombstone stays until the delete horizon of its batch, which is set when the batch is
 *       cleaned for the first time (KIP-534). The values that it deletes are removed before.
 *   <li>Records of aborted transactions are removed. A marker stays as long as a batch of its
 *       transaction, and then until its own delete horizon.
 *   <li>The last five batches of each active producer and the last one of each segment stay, if
 *       necessary without records: a replay needs them to recognize retries, and the segment's end.
 *   <li>In a topic whose records can be erased, {@link Erasure} replaces the first two rules.
 * </ul>
 *
 * The retained records are a pure function of the batches; how they are compressed is not.
 */
final class BatchCleaner {
  private final OffsetMap newest;
  private final boolean erases;
  private final CleanedTransactions transactions = new CleanedTransactions();
  private final ActiveProducers producers;
  private final CompressionLevels levels;
  private final CompressionTime time;
  private final PeakMemory memory;
  private final long expiredUpToMs;
  private final long deleteHorizonMs;
  private long inflatedBytes;
  private long purgedBefore;
  private boolean hasUnscannedTombstone;

  /**
   * @param deleteRetentionMs how long tombstones stay after they are cleaned first
   * @param deletionsExpire whether tombstones and markers are removed at their horizon
   */
  BatchCleaner(
      OffsetMap newest,
      boolean erases,
      ActiveProducers producers,
      CompressionLevels levels,
      CompressionTime time,
      PeakMemory memory,
      long nowMs,
      long deleteRetentionMs,
      boolean deletionsExpire) {
    this.newest = newest;
    this.erases = erases;
    this.producers = producers;
    this.levels = levels;
    this.time = time;
    this.memory = memory;
    this.expiredUpToMs = deletionsExpire ? nowMs : Long.MIN_VALUE;
    this.deleteHorizonMs = Clock.later(nowMs, deleteRetentionMs);
  }

  /** Adds aborted transactions, before their first batch with records is processed. */
  void expect(List<AbortedTransaction> touching) {
    transactions.expect(touching);
  }

  /**
   * Cleans one batch with a valid checksum.
   *
   * @param endsSegment whether it is the last batch of the segment that is being made
   * @param index takes the aborted transactions whose marker this batch is
   * @return the batch itself, its replacement, or null if it is removed
   * @throws PeakMemory.NoMemoryNow after which the same batch has to be passed again
   */
  @Nullable RecordBatch clean(
      RecordBatch batch, boolean endsSegment, Consumer<AbortedTransaction> index) {
    boolean mustStay = endsSegment || producers.endWith(batch);
    if (batch.isControl()) {
      return cleanControl(batch, mustStay, index);
    }
    if (transactions.isAborted(batch)) {
      return mustStay ? emptied(batch) : null;
    }
    if (batch.isEmpty()) {
      return mustStay ? batch : null;
    }
    if (batch.baseOffset() > newest.latestOffset()) {
      return batch;
    }
    BatchFilter filter =
        erases
            ? Erasure.filter(batch, newest)
            : BatchFilter.apply(
                batch, (offset, key, tombstone) -> keeps(batch, offset, key, tombstone));
    inflatedBytes += Math.max(0, filter.readBytes() - batch.sizeInBytes());
    if (filter.keepsNone()) {
      return mustStay ? emptied(batch) : null;
    }
    if (!erases
        && filter.keepsTombstones()
        && !batch.hasDeleteHorizon()
        && !hasUnscannedTombstone) {
      return filter.writeWithHorizon(levels, time, memory, deleteHorizonMs);
    }
    return filter.keepsAll() ? batch : filter.write(levels, time, memory);
  }

  /** By how many bytes the records that were read so far are larger than their batches. */
  long inflatedBytes() {
    return inflatedBytes;
  }

  /** The offset after the last tombstone or marker that was removed at its horizon, or 0. */
  long purgedBefore() {
    return purgedBefore;
  }

  /**
   * Whether the clean part has a tombstone that no compaction has seen, so that the cleaner's
   * checkpoint is too high. The values that it deletes may remain, so it gets no delete horizon.
   */
  boolean hasUnscannedTombstone() {
    return hasUnscannedTombstone;
  }

  private boolean keeps(
      RecordBatch batch, long offset, @Nullable ByteBuffer key, boolean tombstone) {
    if (offset > newest.latestOffset()) {
      return true;
    }
    if (key == null) {
      return false;
    }
    long newestOffset = newest.get(key);
    if (offset < newestOffset || !tombstone) {
      return offset >= newestOffset;
    }
    if (!batch.hasDeleteHorizon()) {
      hasUnscannedTombstone |= offset > newestOffset;
      return true;
    }
    if (expiredUpToMs < batch.deleteHorizonMs()) {
      return true;
    }
    purgedBefore = offset + 1;
    return false;
  }

  /** A marker that has to stay keeps its record: it carries the producer's epoch. */
  private @Nullable RecordBatch cleanControl(
      RecordBatch batch, boolean mustStay, Consumer<AbortedTransaction> index) {
    Marker marker = transactions.meet(batch, EndTransactionMarker.in(batch));
    if (marker.aborted() != null) {
      index.accept(marker.aborted());
    }
    if (!marker.decidesNothing()) {
      return batch;
    }
    if (batch.isEmpty()) {
      return mustStay ? batch : null;
    }
    if (!batch.hasDeleteHorizon()) {
      return BatchFilter.apply(batch, (offset, key, tombstone) -> true)
          .writeWithHorizon(levels, time, memory, deleteHorizonMs);
    }
    if (mustStay || expiredUpToMs < batch.deleteHorizonMs()) {
      return batch;
    }
    purgedBefore = batch.nextOffset();
    return null;
  }

  private static RecordBatch emptied(RecordBatch batch) {
    return batch.isEmpty() ? batch : BatchFilter.emptied(batch);
  }
}
