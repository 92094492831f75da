package dev.ritsem.broker.backup.host;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.copy.SourceBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.wire.calls.BackupMessages.RangeResult;
import dev.ritsem.wire.calls.BackupMessages.RangeResults;
import dev.ritsem.wire.calls.BackupMessages.RestoredBatches;
import dev.ritsem.wire.calls.BackupMessages.RestoredRange;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Appends the batches of a restore to the mirrors that this broker leads. Thread-safe. */
public final class RestoredLogs {
  private static final int RANGES_MAX = 20_000;
  private static final long TIMEOUT_MS = 10_000;

  /** A partition may have too many waiters to notify another one. */
  private static final long CHECK_MS = 500;

  private final Replicas replicas;
  private final Clock clock;
  private final Timers timers;

  public RestoredLogs(Replicas replicas, Clock clock, Timers timers) {
    this.replicas = replicas;
    this.clock = clock;
    this.timers = timers;
  }

  /** Completes when each range is committed or has failed. */
  public CompletionStage<RangeResults> append(RestoredBatches request, ByteBuffer batches) {
    List<RestoredRange> ranges = request.ranges();
    if (ranges.size() > RANGES_MAX
        || ranges.stream().anyMatch(range -> range.sizeInBytes() < 0)
        || ranges.stream().mapToLong(RestoredRange::sizeInBytes).sum() != batches.remaining()) {
      throw WireException.invalidRequest("The ranges are too many, or do not match the batches.");
    }
    long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    List<CompletableFuture<RangeResult>> results = new ArrayList<>();
    int position = batches.position();
    for (RestoredRange range : ranges) {
      Appending appending =
          new Appending(range, batches.slice(position, range.sizeInBytes()), deadlineNanos);
      results.add(
          done()
              .thenCompose(begun -> appending.step())
              .handle((ended, failure) -> resultOf(failure))
              .toCompletableFuture());
      position += range.sizeInBytes();
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> new RangeResults(results.stream().map(CompletableFuture::join).toList()));
  }

  private static RangeResult resultOf(@Nullable Throwable failure) {
    if (failure == null) {
      return new RangeResult(ErrorCode.NONE.code(), "");
    }
    ErrorCode error =
        CompletionCause.of(failure) instanceof WireException known
            ? known.error()
            : ErrorCode.UNKNOWN_SERVER_ERROR;
    return new RangeResult(error.code(), CompletionCause.messageOf(failure));
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  /** Each step follows from the log, so a repeated or overtaken request does no harm. */
  private final class Appending {
    private final RestoredRange range;
    private final ByteBuffer batches;
    private final long deadlineNanos;

    Appending(RestoredRange range, ByteBuffer batches, long deadlineNanos) {
      this.range = range;
      this.batches = batches;
      this.deadlineNanos = deadlineNanos;
    }

    CompletionStage<Void> step() {
      Partition replica = replicas.find(range.topicId(), range.partition());
      PartitionView view = replica == null ? null : replica.view();
      LogView log = view == null || view.role() != Role.LEADER ? null : view.log();
      if (replica == null || view == null || log == null) {
        throw new WireException(
            ErrorCode.NOT_LEADER_OR_FOLLOWER, "This broker does not lead the partition");
      }
      check(view, log);
      ByteBuffer missing = from(log.logEndOffset());
      if (missing.hasRemaining() || log.logEndOffset() < range.startOffset()) {
        return append(replica, view.leaderEpoch(), log, missing);
      }
      if (log.highWatermark() < log.logEndOffset()) {
        CompletableFuture<Void> moved = new CompletableFuture<>();
        Waiter waiter =
            replica.awaitProgress(
                log.highWatermark(), /* readCommitted= */ false, () -> moved.complete(null));
        timers.afterMs(CHECK_MS, () -> moved.complete(null));
        return moved.thenCompose(woken -> {
          waiter.cancel();
          return step();
        });
      }
      return log.logStartOffset() < range.startOffset()
          ? append(replica, view.leaderEpoch(), log, missing)
          : done();
    }

    private void check(PartitionView view, LogView log) {
      if (!view.config().value(TopicSettings.MIRROR_LINK).startsWith(LinkConfigs.RESTORE)) {
        throw WireException.invalidRequest("The topic is not being restored");
      }
      if (range.startOffset() - log.logEndOffset() > MirrorAppend.GAP_MAX) {
        throw WireException.invalidRequest("The log starts at too high an offset");
      }
      if (log.logEndOffset() < range.fromOffset() && range.startOffset() < range.fromOffset()) {
        throw new WireException(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            "The partition has lost the restored records from offset " + log.logEndOffset());
      }
      if (clock.nanoTime() - deadlineNanos > 0) {
        throw new WireException(
            ErrorCode.REQUEST_TIMED_OUT, "The followers have not copied the records in time");
      }
    }

    private ByteBuffer from(long offset) {
      int position = 0;
      while (RecordBatch.fits(batches, position)
          && RecordBatch.at(batches, position).nextOffset() <= offset) {
        position += RecordBatch.at(batches, position).sizeInBytes();
      }
      return batches.slice(position, batches.limit() - position);
    }

    private CompletionStage<Void> append(
        Partition replica, int leaderEpoch, LogView log, ByteBuffer missing) {
      ByteBuffer usable = SourceBatches.of(missing, log.logEndOffset(), leaderEpoch).usable();
      if (missing.hasRemaining() && !usable.hasRemaining()) {
        throw WireException.invalidRequest(
            "The batch after offset %s does not continue the log".formatted(log.logEndOffset()));
      }
      return replica
          .appendMirrored(
              new MirrorAppend(leaderEpoch, log.logEndOffset(), range.startOffset(), usable))
          .thenCompose(end -> step());
    }
  }
}
