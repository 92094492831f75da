package dev.ritsem.broker.log.read;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The copy of a log's closed segments in the remote storage (KIP-405), as readers of the log use
 * it. Thread-safe; does not block.
 */
public interface RemoteLog {
  /** The remote log of a partition whose remote segments are not known yet, or that has none. */
  RemoteLog UNKNOWN = new UnknownRemoteLog();

  /** The heap that each replica needs for a remote segment, with the longest topic name. */
  long SEGMENT_HEAP_BYTES = 1_500;

  /**
   * The end of the copied records: every local record below it has a copy in the remote storage.
   * Older records can be missing there. 0 if nothing was copied, or that is not known.
   */
  long endOffset();

  /**
   * The highest {@link #endOffset} since this replica started; it stays when copies are deleted.
   */
  default long highestEndOffset() {
    return endOffset();
  }

  /** The leader epoch of the last copied record; -1 if there is none. */
  int endEpoch();

  /**
   * The end of the offsets at the start of a range whose copies this node has recently read and
   * found intact. Only those may be deleted locally. The others are verified in the background, and
   * are uploaded again from this replica if they are damaged, so the caller asks again later.
   *
   * @param local committed records that this replica is about to delete
   */
  long verifiedUpTo(OffsetRange local);

  /**
   * Reads what {@link #fetch} has brought into memory.
   *
   * @return empty if the records are not there yet, or not any more
   * @throws WireException REPLICA_NOT_AVAILABLE while the segments are not known;
   *     KAFKA_STORAGE_ERROR if the last download of these records failed
   */
  LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset);

  /**
   * Downloads records for {@link #read}; completes when that can return some, or fails.
   *
   * @param readCommitted whether to wait for {@link #abortedTransactions} too
   */
  CompletionStage<Void> fetch(long offset, int maxBytes, boolean readCommitted);

  /**
   * The aborted transactions that overlap a range.
   *
   * @param localOffset the caller has the markers from this offset on
   * @throws WireException REPLICA_NOT_AVAILABLE unless the earlier markers are known
   */
  List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset, long localOffset);

  /** Whether {@link #abortedTransactions} from an offset are not known yet, but will be. */
  default boolean isSearchingAborted(long offset) {
    return false;
  }

  /**
   * Finds the first record that is not older than the timestamp.
   *
   * @param notLocal from the log start offset to the local log start offset
   * @param limitMs maximum time; 0 for that of the node's settings
   * @return fails with a WireException: REQUEST_TIMED_OUT after the maximum time,
   *     REPLICA_NOT_AVAILABLE if the record may be in a segment that is not known
   */
  CompletionStage<Optional<TimestampAndOffset>> firstAtOrAfter(
      long timestampMs, OffsetRange notLocal, int limitMs);

  /**
   * The tiered epoch of the topic in which all these records were copied. A log does not use those
   * of another one than its own: they are being deleted.
   */
  default int tieredEpoch() {
    return 0;
  }

  /**
   * Computes the state of the producers before an offset from the remote snapshots and records.
   *
   * @param expirationMs the value of {@code producer.id.expiration.ms}
   * @return fails if the record before the offset is not known, or if the storage fails
   */
  default CompletionStage<List<ProducerState>> producersBefore(long offset, long expirationMs) {
    return CompletableFuture.failedFuture(UnknownRemoteLog.notAvailable());
  }

  /** How many segments the metadata knows, in any state. */
  default int segmentCount() {
    return 0;
  }

  /** How far the copy is, if this replica leads. */
  default RemoteLogState state() {
    return RemoteLogState.NONE;
  }

  /**
   * Downloads and verifies all objects of the log now, without the scrubber's rate limit. The
   * leader then uploads damaged records again if it has them.
   *
   * @return fails if the remote segments are not known, or if the storage fails
   */
  default CompletionStage<Verification> verify() {
    return CompletableFuture.failedFuture(UnknownRemoteLog.notAvailable());
  }

  /**
   * The result of {@link #verify}.
   *
   * @param damaged see {@link RemoteLogState#damaged}
   */
  record Verification(long bytes, List<OffsetRange> damaged) {}

  /** See {@link #UNKNOWN}. */
  final class UnknownRemoteLog implements RemoteLog {
    private UnknownRemoteLog() {}

    @Override
    public long endOffset() {
      return 0;
    }

    @Override
    public int endEpoch() {
      return -1;
    }

    @Override
    public long verifiedUpTo(OffsetRange local) {
      return local.from();
    }

    @Override
    public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
      throw notAvailable();
    }

    @Override
    public CompletionStage<Void> fetch(long offset, int maxBytes, boolean readCommitted) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(
        long fromOffset, long upToOffset, long localOffset) {
      throw notAvailable();
    }

    @Override
    public CompletionStage<Optional<TimestampAndOffset>> firstAtOrAfter(
        long timestampMs, OffsetRange notLocal, int limitMs) {
      return CompletableFuture.failedFuture(notAvailable());
    }

    private static WireException notAvailable() {
      return new WireException(
          ErrorCode.REPLICA_NOT_AVAILABLE,
          "The records are in remote storage, and the remote segment metadata is not"
              + " loaded yet");
    }
  }
}
