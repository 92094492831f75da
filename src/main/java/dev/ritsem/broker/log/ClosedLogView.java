package dev.ritsem.broker.log;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The view of a log that is not open. A search for a record fails with NOT_LEADER_OR_FOLLOWER, as
 * on a replica that starts, and has the log opened; clients try again.
 */
record ClosedLogView(ClosedLog log, LeaderEpochs epochs, Supplier<CompletableFuture<Void>> whenOpen)
    implements LogView {

  @Override
  public long logStartOffset() {
    return log.logStartOffset();
  }

  @Override
  public long highWatermark() {
    return log.logEndOffset();
  }

  @Override
  public long lastStableOffset() {
    return log.logEndOffset();
  }

  @Override
  public long logEndOffset() {
    return log.logEndOffset();
  }

  @Override
  public @Nullable CompletableFuture<Void> opening(long offset) {
    return hasRecordsFrom(offset) ? whenOpen.get() : null;
  }

  @Override
  public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
    if (offset < logStartOffset() || offset > logEndOffset()) {
      throw new WireException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "Received request for offset %s for partition %s, but we only have log segments from offset %s up to %s."
              .formatted(offset, log.id().topicPartition(), logStartOffset(), logEndOffset()));
    }
    if (offset >= Math.min(upToOffset, logEndOffset())) {
      return LogRead.empty(offset);
    }
    throw notOpen();
  }

  @Override
  public boolean mayBlock(long offset) {
    return false;
  }

  @Override
  public void readAhead(long offset, int maxBytes) {
    // Nothing can be read before the log is open.
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) {
    if (hasRecordsFrom(fromOffset) && fromOffset < upToOffset) {
      throw notOpen();
    }
    return List.of();
  }

  @Override
  public Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) {
    return maxTimestampOffset();
  }

  @Override
  public Optional<TimestampAndOffset> maxTimestampOffset() {
    if (hasRecordsFrom(logStartOffset())) {
      throw notOpen();
    }
    return Optional.empty();
  }

  private boolean hasRecordsFrom(long offset) {
    return offset >= logStartOffset() && offset < logEndOffset();
  }

  private WireException notOpen() {
    var _ = whenOpen.get();
    return new WireException(
        ErrorCode.NOT_LEADER_OR_FOLLOWER, "The log was idle and is being reopened");
  }

  @Override
  public OffsetAndEpoch endOffsetFor(int leaderEpoch) {
    return epochs.endOffsetFor(leaderEpoch, logEndOffset());
  }

  @Override
  public int epochAt(long offset) {
    return epochs.epochAt(offset);
  }

  @Override
  public int latestEpoch() {
    return epochs.latest();
  }

  @Override
  public int segmentCount() {
    return log.segmentCount();
  }

  @Override
  public long sizeInBytes() {
    return log.sizeInBytes();
  }
}
