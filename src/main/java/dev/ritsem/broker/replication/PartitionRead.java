package dev.ritsem.broker.replication;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import org.jspecify.annotations.Nullable;

/**
 * One partition's part of a fetch, read from a consistent state of the log.
 *
 * @param log the records and their offsets; the receiver releases the records
 * @param highWatermark the end of the committed records
 * @param lastStableOffset the first offset of an open transaction, or the high watermark
 * @param logStartOffset the first offset that can be read
 * @param readableEndOffset the end of the records that this reader may see; the argument for {@link
 *     Partition#awaitProgress}
 * @param divergence null; or, if the reader's log differs from the leader's, the newest epoch that
 *     both may share, with its end offset. Then no records were read
 */
public record PartitionRead(
    LogRead log,
    long highWatermark,
    long lastStableOffset,
    long logStartOffset,
    long readableEndOffset,
    @Nullable OffsetAndEpoch divergence) {

  /** The value for an unknown leader epoch. */
  public static final int NO_EPOCH = -1;

  /**
   * A consumer's request for one partition.
   *
   * @param offset the fetch offset
   * @param currentLeaderEpoch of its metadata; -1 if unknown
   * @param lastFetchedEpoch epoch of its last record; -1 if unknown
   * @param maxBytes the most bytes of records to return
   * @param atLeastOneBatch whether one whole batch is returned even if it is larger
   * @param readCommitted whether to stop at the first open transaction
   * @param leaderOnly whether a follower refuses the read (KIP-392)
   */
  public record Request(
      long offset,
      int currentLeaderEpoch,
      int lastFetchedEpoch,
      int maxBytes,
      boolean atLeastOneBatch,
      boolean readCommitted,
      boolean leaderOnly) {}

  /**
   * Reads committed records from the page cache.
   *
   * @throws WireException as {@link PartitionView#leaderLog} or {@link PartitionView#readableLog},
   *     and OFFSET_OUT_OF_RANGE for an offset outside of the log
   */
  public static PartitionRead of(PartitionView view, Request request) {
    LogView log =
        request.leaderOnly()
            ? view.leaderLog(request.currentLeaderEpoch())
            : view.readableLog(request.currentLeaderEpoch());
    long readableEnd = request.readCommitted() ? log.lastStableOffset() : log.highWatermark();
    OffsetAndEpoch divergence = divergence(log, request);
    // Without room, not even the first batch is looked at: it may not be in the page cache.
    long upTo =
        request.maxBytes() > 0 || request.atLeastOneBatch() ? readableEnd : request.offset();
    LogRead read = divergence == null ? read(log, request, upTo) : LogRead.empty(request.offset());
    return new PartitionRead(
        read,
        log.highWatermark(),
        log.lastStableOffset(),
        log.logStartOffset(),
        readableEnd,
        divergence);
  }

  private static LogRead read(LogView log, Request request, long upTo) {
    return request.readCommitted()
        ? log.readCommitted(request.offset(), request.maxBytes(), request.atLeastOneBatch(), upTo)
        : log.read(request.offset(), request.maxBytes(), request.atLeastOneBatch(), upTo);
  }

  private static @Nullable OffsetAndEpoch divergence(LogView log, Request request) {
    if (request.lastFetchedEpoch() == NO_EPOCH) {
      return null;
    }
    OffsetAndEpoch end = log.endOffsetFor(request.lastFetchedEpoch());
    if (end.leaderEpoch() == NO_EPOCH) {
      throw new WireException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "The log has no records of epoch " + request.lastFetchedEpoch() + " or earlier");
    }
    boolean diverges =
        end.leaderEpoch() < request.lastFetchedEpoch() || end.offset() < request.offset();
    return diverges ? end : null;
  }
}
