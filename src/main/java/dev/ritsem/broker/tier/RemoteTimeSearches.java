package dev.ritsem.broker.tier;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.BlockingWaits;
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
import org.jspecify.annotations.Nullable;

/**
 * Finds records of remote segments by their timestamps, on threads of its own, because a search
 * waits for downloads. A search takes a new turn for the download of each part, and another to
 * decode it, so a long one keeps no thread from other topics. Thread-safe; does not block.
 */
final class RemoteTimeSearches {
  /**
   * The default timeout of Kafka's clients. A search outlives its connection, so a client gets more
   * only if the node's own limit is higher.
   */
  private static final long CLIENT_LIMIT_MS_MAX = 60_000;

  private final PrefixExecutor decoders;
  private final RemoteReader reader;
  private final RemoteIndexes indexes;
  private final PrefixExecutor downloaders;
  private final ScheduledExecutorService timer;
  private final LongSupplier limitMs;
  private final BlockingWaits waits;

  /**
   * @param decoders copy and decompress records; refuses a search if too many wait
   * @param threads wait for downloads; refuses a search if too many wait
   * @param limitMs for searches without a time limit
   */
  RemoteTimeSearches(
      Executor decoders,
      RemoteReader reader,
      RemoteIndexes indexes,
      Executor threads,
      ScheduledExecutorService timer,
      LongSupplier limitMs,
      BlockingWaits waits) {
    this.decoders = new PrefixExecutor(decoders);
    this.reader = reader;
    this.indexes = indexes;
    this.downloaders = new PrefixExecutor(threads);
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
    SteppedSearch steps = new SteppedSearch(topic, segments, timestampMs, notLocal);
    CompletableFuture<Optional<TimestampAndOffset>> search = steps.result;
    steps.submit(downloaders, steps::download);
    long configured = limitMs.getAsLong();
    long limit =
        givenLimitMs > 0
            ? Math.min(givenLimitMs, Math.max(configured, CLIENT_LIMIT_MS_MAX))
            : configured;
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

  private interface SearchStep {
    void run() throws IOException, RemoteStorageException, InterruptedException;
  }

  /** One search. Each step submits the next as its last action, so one thread at a time uses it. */
  private final class SteppedSearch {
    private final CompletableFuture<Optional<TimestampAndOffset>> result =
        new CompletableFuture<>();
    private final String topic;
    private final Supplier<RemoteSegments> current;
    private final long timestampMs;
    private final OffsetRange notLocal;

    /** The search goes on here. */
    private long offset;

    /** The segment that is being searched, up to {@link #end}; null before the first. */
    private @Nullable RemoteLogSegmentMetadata segment;

    private long end;

    /** The lowest offset that had no segment when the search could have passed it. */
    private long unknown = Long.MAX_VALUE;

    SteppedSearch(
        String topic, Supplier<RemoteSegments> current, long timestampMs, OffsetRange notLocal) {
      this.topic = topic;
      this.current = current;
      this.timestampMs = timestampMs;
      this.notLocal = notLocal;
      this.offset = notLocal.from();
    }

    void submit(PrefixExecutor threads, SearchStep step) {
      threads.executeOrShed(
          topic,
          () -> run(step),
          () -> fail("Too many offset lookups are waiting for remote storage"));
    }

    // A plugin may throw anything, and the request needs a response.
    private void run(SearchStep step) {
      try {
        if (!result.isDone()) {
          step.run();
        }
      } catch (Throwable e) {
        HeapExhaustion.report(e);
        fail("The remote storage failed: " + e.getMessage());
      }
    }

    private void fail(String message) {
      result.completeExceptionally(new WireException(ErrorCode.UNKNOWN_SERVER_ERROR, message));
    }

    /** Blocks, so that no more searches download at once than there are threads. */
    void download() throws IOException, RemoteStorageException, InterruptedException {
      RemoteLogSegmentMetadata from = segment != null && offset < end ? segment : nextSegment();
      if (from == null) {
        finish(Optional.empty());
      } else if (offset >= end) {
        submit(downloaders, this::download);
      } else {
        Duration limit = StorageCalls.limit(from.segmentSizeInBytes());
        waits.await(reader.fetch(current, from, offset), limit, "the download failed");
        submit(decoders, () -> decode(from));
      }
    }

    /** Moves on to the next segment that may have the record; null if there is none. */
    private @Nullable RemoteLogSegmentMetadata nextSegment()
        throws IOException, RemoteStorageException {
      RemoteSegments segments = current.get();
      // Retention may have dropped segments while the search waited.
      offset = Math.max(offset, segments.logStartOffset());
      unknown = Math.min(unknown, segments.firstUnknownFrom(offset));
      for (RemoteLogSegmentMetadata next : segments.all()) {
        end = Math.min(next.endOffset() + 1, segments.abandonedFrom(next));
        if (next.maxTimestampMs() >= timestampMs && offset < end) {
          segment = next;
          long indexed = Math.max(next.startOffset(), indexes.offsetBefore(next, timestampMs));
          offset = Math.min(end, Math.max(offset, indexed));
          return next;
        }
      }
      return null;
    }

    private void decode(RemoteLogSegmentMetadata from) throws IOException {
      // The part may have been evicted while this search waited; then it is fetched again.
      LogRead read = reader.borrow(from, offset, end);
      if (read != null) {
        Optional<TimestampAndOffset> found = firstIn(read.takeBytes(), timestampMs, offset);
        if (found.isPresent()) {
          finish(found);
          return;
        }
        offset = read.upToOffset();
      }
      submit(downloaders, this::download);
    }

    private void finish(Optional<TimestampAndOffset> found) {
      if (unknown < notLocal.to() && found.filter(one -> one.offset() < unknown).isEmpty()) {
        result.completeExceptionally(TieredLog.noSegmentWith(unknown));
      } else {
        result.complete(found);
      }
    }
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
