package dev.ritsem.broker.tier;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.PrefixExecutor;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * Finds records of remote segments by their timestamps, on threads of its own, because a search
 * waits for downloads. Thread-safe; does not block.
 */
final class RemoteTimeSearches {

  private final DecodingTurns decodings;
  private final RemoteReader reader;
  private final RemoteIndexes indexes;
  private final PrefixExecutor queue;
  private final ScheduledExecutorService timer;
  private final LongSupplier limitMs;
  private final BlockingWaits waits;

  /**
   * @param decodings how many searches may copy and decompress records at once
   * @param threads refuses a search if too many wait
   * @param limitMs for searches without a time limit
   */
  RemoteTimeSearches(
      DecodingTurns decodings,
      RemoteReader reader,
      RemoteIndexes indexes,
      Executor threads,
      ScheduledExecutorService timer,
      LongSupplier limitMs,
      BlockingWaits waits) {
    this.decodings = decodings;
    this.reader = reader;
    this.indexes = indexes;
    this.queue = new PrefixExecutor(threads);
    this.timer = timer;
    this.limitMs = limitMs;
    this.waits = waits;
  }

  /**
   * See {@link dev.ritsem.broker.log.read.RemoteLog#firstAtOrAfter}.
   *
   * @param segments called when the search runs: each upload replaces them, and they are large
   */
  CompletionStage<Optional<TimestampAndOffset>> firstAtOrAfter(
      String topic,
      Supplier<RemoteSegments> segments,
      long timestampMs,
      OffsetRange notLocal,
      int givenLimitMs) {
    CompletableFuture<Optional<TimestampAndOffset>> search = new CompletableFuture<>();
    queue.executeOrShed(
        topic,
        () -> run(topic, search, segments, timestampMs, notLocal),
        () ->
            search.completeExceptionally(
                new WireException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "Too many offset lookups are waiting for remote storage")));
    long limit = givenLimitMs > 0 ? givenLimitMs : limitMs.getAsLong();
    Future<?> end =
        timer.schedule(
            () -> {
              if (search.completeExceptionally(
                  new WireException(
                      ErrorCode.REQUEST_TIMED_OUT,
                      "The offset lookup in remote storage timed out after %s ms"
                          .formatted(limit)))) {
                reader.searchWasLate();
              }
            },
            limit,
            TimeUnit.MILLISECONDS);
    return search.whenComplete((found, failure) -> end.cancel(false));
  }

  // A plugin may throw anything, and the request needs a response.
  private void run(
      String topic,
      CompletableFuture<Optional<TimestampAndOffset>> search,
      Supplier<RemoteSegments> current,
      long timestampMs,
      OffsetRange notLocal) {
    try {
      RemoteSegments segments = current.get();
      // Retention may have dropped segments while the search waited.
      long from = Math.max(notLocal.from(), segments.logStartOffset());
      Optional<TimestampAndOffset> found =
          first(topic, search, segments, current, timestampMs, from);
      long unknown = segments.firstUnknownFrom(from);
      if (unknown < notLocal.to() && found.filter(one -> one.offset() < unknown).isEmpty()) {
        search.completeExceptionally(TieredLog.noSegmentWith(unknown));
      } else {
        search.complete(found);
      }
    } catch (Throwable e) {
      HeapExhaustion.report(e);
      search.completeExceptionally(
          new WireException(
              ErrorCode.UNKNOWN_SERVER_ERROR, "The remote storage failed: " + e.getMessage()));
    }
  }

  /** Ends early if the search has, because its time is up. */
  private Optional<TimestampAndOffset> first(
      String topic,
      CompletableFuture<?> search,
      RemoteSegments segments,
      Supplier<RemoteSegments> current,
      long timestampMs,
      long fromOffset)
      throws IOException, RemoteStorageException, InterruptedException {
    for (RemoteLogSegmentMetadata segment : segments.all()) {
      if (search.isDone()) {
        break;
      }
      if (segment.maxTimestampMs() < timestampMs || segment.endOffset() < fromOffset) {
        continue;
      }
      long offset =
          Math.max(
              Math.max(fromOffset, segment.startOffset()),
              indexes.offsetBefore(segment, timestampMs));
      long end = segments.abandonedFrom(segment);
      while (offset <= segment.endOffset() && offset < end && !search.isDone()) {
        Duration limit = StorageCalls.limit(segment.segmentSizeInBytes());
        waits.await(reader.fetch(current, segment, offset), limit, "the download failed");
        // Only after the download, so that a turn never waits for the storage.
        CompletableFuture<Void> turn = decodings.request(topic);
        try {
          if (!turn.isDone()) {
            waits.await(CompletableFuture.anyOf(turn, search), limit, "no turn to read records");
          }
          // The part may have been evicted while this search waited; then it is fetched again.
          LogRead read = search.isDone() ? null : reader.borrow(segment, offset, end);
          if (read != null) {
            Optional<TimestampAndOffset> found = firstIn(read.takeBytes(), timestampMs, fromOffset);
            if (found.isPresent()) {
              return found;
            }
            offset = read.upToOffset();
          }
        } finally {
          decodings.end(topic, turn);
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<TimestampAndOffset> firstIn(
      ByteBuffer batches, long timestampMs, long fromOffset) {
    for (int at = 0; RecordBatch.fits(batches, at); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      if (batch.newestRecordTimestamp() >= timestampMs && batch.lastOffset() >= fromOffset) {
        try (RecordIterator records = RecordIterator.outlines(batch)) {
          while (records.hasNext()) {
            LogRecord record = records.next();
            if (record.timestamp() >= timestampMs && record.offset() >= fromOffset) {
              return Optional.of(
                  new TimestampAndOffset(
                      record.timestamp(), record.offset(), batch.partitionLeaderEpoch()));
            }
          }
        }
      }
      at += batch.sizeInBytes();
    }
    return Optional.empty();
  }
}
