package dev.ritsem.broker.log.read;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.index.AbortedTransaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a log, readable on any thread. Its records can be read until the log is
 * truncated below them or deletes the segment; then a read fails with OFFSET_OUT_OF_RANGE or a
 * {@link dev.ritsem.broker.log.disk.LogIoException}.
 *
 * <p>Always {@code logStartOffset <= lastStableOffset <= highWatermark <= logEndOffset}, except
 * that delete-records may move the start past an open transaction.
 */
public interface LogView {
  /**
   * How many lookups by time one caller should run at once. Each holds a batch, and up to a
   * sixteenth of the heap to decompress it.
   */
  int TIME_LOOKUPS_MAX = (int) Math.max(1, OperationLimit.INFLATED_BATCH.bytes() / (12 << 20));

  /** The first offset that may be read. */
  long logStartOffset();

  /** The first offset on the local disk; the records before it are only in the remote storage. */
  default long localLogStartOffset() {
    return logStartOffset();
  }

  /** The copy of old records in the remote storage. */
  default RemoteLog remote() {
    return RemoteLog.UNKNOWN;
  }

  /**
   * The first offset that a new replica copies from this log: the base of a segment before which
   * all records can be read from the remote storage, or else the local log start.
   */
  default long replicaStartOffset() {
    return localLogStartOffset();
  }

  /** How far compaction has removed tombstones and transaction markers. */
  default PurgeMark purgeMark() {
    return PurgeMark.NONE;
  }

  /** The first offset that is not on all in-sync replicas. */
  long highWatermark();

  /**
   * The first offset that belongs to an undecided transaction, or the high watermark if that is
   * lower: readers of committed data stop here.
   */
  long lastStableOffset();

  /** The offset that the next record gets. */
  long logEndOffset();

  /**
   * What a reader at an offset waits for, because the log is not open; null if nothing. Takes a
   * view anew afterwards.
   */
  default @Nullable CompletableFuture<Void> opening(long offset) {
    return null;
  }

  /**
   * Finds the batches from an offset on. Reads some headers from the file, and verifies old records
   * that were not {@linkplain #readAhead prefetched}, so it blocks if they are not in the page
   * cache.
   *
   * @param offset the first batch contains it, or begins after it
   * @param maxBytes the maximum size, except for the first batch if {@code atLeastOneBatch}
   * @param atLeastOneBatch return the first batch even if it is larger than maxBytes
   * @param upToOffset the exclusive end: the high watermark, the last stable offset or the log end,
   *     depending on the reader
   * @throws dev.ritsem.base.WireException OFFSET_OUT_OF_RANGE below the log start or above the log
   *     end; KAFKA_STORAGE_ERROR for damaged records
   * @throws LogIoException if the file cannot be read
   */
  LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset);

  /**
   * Whether a read at an offset may wait for the disk: the record was neither appended nor
   * prefetched recently. Reads nothing.
   */
  boolean mayBlock(long offset);

  /**
   * Whether a record was appended to the active segment so recently that it needs no verification.
   */
  default boolean isRecent(long offset) {
    return false;
  }

  /**
   * Prefetches records into the page cache and verifies them, so that {@link #mayBlock} is false
   * for a while. Blocks. Ignores an offset outside the log.
   *
   * @param maxBytes the size of the following reads
   * @throws LogIoException if the file cannot be read
   */
  void readAhead(long offset, int maxBytes);

  /**
   * Like {@link #read}, for readers of committed data: empty while the aborted transactions of
   * remote records are searched.
   */
  default LogRead readCommitted(
      long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
    LogRead read = read(offset, maxBytes, atLeastOneBatch, upToOffset);
    if (offset < localLogStartOffset() && remote().isSearchingAborted(offset)) {
      read.records().release();
      return LogRead.empty(offset);
    }
    return read;
  }

  /**
   * The aborted transactions that overlap the range, for readers of committed data.
   *
   * @param fromOffset the fetch offset
   * @param upToOffset the offset after the last returned record
   */
  List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset);

  /**
   * The first record on the local disk whose timestamp is at least the given one; empty if there is
   * none. Blocks.
   */
  Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs);

  /**
   * The same, but also among records that only the remote storage has. Blocks like the other, but
   * not for the remote storage.
   *
   * @param remoteMsMax maximum time for the remote storage; 0 for that of the node's settings
   * @param blocking where files may be read
   * @param current gives the view after the remote search, which may wait long and holds none
   * @return fails with a WireException of the remote storage
   */
  default CompletionStage<Optional<TimestampAndOffset>> offsetForTimestamp(
      long timestampMs, int remoteMsMax, Executor blocking, Supplier<LogView> current) {
    long localStart = localLogStartOffset();
    return logStartOffset() >= localStart
        ? CompletableFuture.completedFuture(offsetForTimestamp(timestampMs))
        : remote()
            .firstAtOrAfter(timestampMs, new OffsetRange(logStartOffset(), localStart), remoteMsMax)
            .thenApplyAsync(
                found -> found.or(() -> current.get().localFrom(localStart, timestampMs)),
                blocking);
  }

  /** Goes on with a search that has found nothing before an offset. */
  private Optional<TimestampAndOffset> localFrom(long offset, long timestampMs) {
    if (localLogStartOffset() > Math.max(offset, logStartOffset())
        || opening(logStartOffset()) != null) {
      throw new WireException(
          ErrorCode.REPLICA_NOT_AVAILABLE, "The local log has changed during the offset lookup");
    }
    return offsetForTimestamp(timestampMs);
  }

  /**
   * The record with the largest timestamp, the first one if several have it; empty if no record has
   * a timestamp. Blocks.
   */
  Optional<TimestampAndOffset> maxTimestampOffset();

  /**
   * Where an epoch ended (KIP-101): the largest epoch of this log that is not above the requested
   * one, and the offset after its last record. For an epoch older than all of the log it is that
   * epoch and the log's first offset; for one that the log has not seen yet, offset and epoch are
   * -1.
   */
  OffsetAndEpoch endOffsetFor(int leaderEpoch);

  /**
   * Whether compaction has left no batch with any of these offsets. May read some headers.
   *
   * @throws dev.ritsem.broker.log.disk.LogIoException if the file cannot be read
   */
  default boolean isGap(OffsetRange offsets) {
    return false;
  }

  /**
   * For a reader that needs all records, and whose read of these offsets was empty.
   *
   * @throws WireException KAFKA_STORAGE_ERROR unless compaction has removed them
   */
  default void requireGap(OffsetRange offsets) {
    if (!isGap(offsets)) {
      throw new WireException(
          ErrorCode.KAFKA_STORAGE_ERROR, "Offsets %s cannot be read".formatted(offsets));
    }
  }

  /** The epoch in force at an offset; -1 if that is not known. */
  int epochAt(long offset);

  /** The epoch of the newest batch, or of the leader that last began to append; -1 if none. */
  int latestEpoch();

  int segmentCount();

  /** Bytes of all segments. */
  long sizeInBytes();
}
