package dev.ritsem.tier;

import dev.ritsem.log.LogRead;
import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.tier.RemoteBatches.Aborted;
import dev.ritsem.tier.TierMetrics.Event;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads records of remote segments. A download goes on after the request that began it has ended,
 * so that the next request finds the records. Requests for the same records share a download, and
 * while a consumer reads one part after the other, the next ones are downloaded. Thread-safe.
 */
final class RemoteReader {
  private static final Logger logger = LoggerFactory.getLogger(RemoteReader.class);

  private static final int REPORTED_MAX = 100;

  private final SegmentStreams streams;
  private final StorageCalls calls;
  private final RemoteIndexes indexes;
  private final RemoteBatchCache cache;
  private final Downloads downloads;
  private final TierMetrics metrics;
  private final Map<Wanted, CompletableFuture<RemoteBatches>> underWay = new ConcurrentHashMap<>();

  /** The last failures in the log. */
  private final Set<String> reported = new LinkedHashSet<>();

  /**
   * A part that is downloaded.
   *
   * @param begin its position in the segment, or -1 - offset if that is not known yet
   */
  private record Wanted(Uuid segment, long begin) {}

  private interface Load {
    RemoteBatches run() throws IOException, RemoteStorageException;
  }

  RemoteReader(
      SegmentStreams streams,
      StorageCalls calls,
      RemoteIndexes indexes,
      RemoteBatchCache cache,
      Downloads downloads,
      TierMetrics metrics) {
    this.streams = streams;
    this.calls = calls;
    this.indexes = indexes;
    this.cache = cache;
    this.downloads = downloads;
    this.metrics = metrics;
  }

  /** Reads what is in memory; null if nothing is. */
  @Nullable LogRead read(
      RemoteLogSegmentMetadata segment,
      long offset,
      int maxBytes,
      boolean atLeastOneBatch,
      long upToOffset) {
    return cache.read(id(segment), offset, maxBytes, atLeastOneBatch, upToOffset);
  }

  /** The aborted transactions that overlap the part in memory; null if they have to be fetched. */
  @Nullable List<AbortedTransaction> aborted(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, long offset) {
    RemoteBatches part = cache.find(id(segment), offset);
    Aborted known = part == null ? null : part.aborted();
    return known == null || known.isOutdated(segments) ? null : known.transactions();
  }

  /**
   * Brings records into memory.
   *
   * @param segments of the log, because transactions can be aborted in later ones
   * @return fails if the storage does
   */
  CompletableFuture<RemoteBatches> fetch(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, long offset) {
    RemoteBatches part = cache.find(id(segment), offset);
    if (part == null) {
      return download(segments, segment, offset);
    }
    if (offset > part.firstOffset() || cache.positionAfter(id(segment), offset) >= 0) {
      prefetch(segments, segment, part.endPosition());
    }
    return part.aborted().isOutdated(segments)
        ? download(
            segment, new Wanted(id(segment), part.position()), () -> withAborted(segments, part))
        : CompletableFuture.completedFuture(part);
  }

  /** Ends the downloads that have not ended: threads may wait for them. */
  void close() {
    IOException stopping = new IOException("the node stops");
    underWay.values().forEach(download -> download.completeExceptionally(stopping));
    streams.close();
  }

  /** Counts a response that was sent before the records were there. */
  void responseWasLate() {
    metrics.count(Event.LATE_FETCHES);
  }

  /** Counts a search by time that took too long. */
  void searchWasLate() {
    metrics.count(Event.LATE_SEARCHES);
  }

  /**
   * Downloads the parts that a consumer needs next, at the same time: as many as it may read during
   * one download. A failure is reported when the consumer gets there.
   */
  private void prefetch(
      RemoteSegments segments, RemoteLogSegmentMetadata first, int firstPosition) {
    RemoteLogSegmentMetadata segment = first;
    int position = firstPosition;
    int parts = downloads.partsAhead();
    for (int i = 0; i < parts && (i == 0 || !cache.isCrowded()); i++) {
      if (position >= segment.segmentSizeInBytes()) {
        long offset = segment.endOffset() + 1;
        segment = segments.find(offset).orElse(null);
        position = 0;
        if (segment == null) {
          return;
        }
        if (segment.startOffset() != offset) {
          // Another leader had other borders.
          if (cache.find(id(segment), offset) == null) {
            CompletableFuture<RemoteBatches> unused = download(segments, segment, offset);
          }
          return;
        }
      }
      RemoteBatches there = cache.partAt(id(segment), position);
      if (there == null) {
        CompletableFuture<RemoteBatches> unused = prefetchAt(segments, segment, position);
      }
      position = there == null ? endOfPart(segment, position) : there.endPosition();
      if (position < 0) {
        return;
      }
    }
  }

  private CompletableFuture<RemoteBatches> prefetchAt(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, int position) {
    return download(
        segment,
        new Wanted(id(segment), position),
        () -> {
          // Several parts at once need a request each, and have to know where they end.
          boolean inTurn = downloads.partsAhead() == 1;
          if (!inTurn) {
            indexes.readAhead(segment);
          }
          return add(segment, loadAt(segments, segment, position, inTurn));
        });
  }

  private CompletableFuture<RemoteBatches> download(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, long offset) {
    int position = offset == segment.startOffset() ? 0 : cache.positionAfter(id(segment), offset);
    return download(
        segment,
        new Wanted(id(segment), position >= 0 ? position : -1 - offset),
        () -> load(segments, segment, offset));
  }

  private CompletableFuture<RemoteBatches> download(
      RemoteLogSegmentMetadata segment, Wanted wanted, Load load) {
    CompletableFuture<RemoteBatches> begun = new CompletableFuture<>();
    CompletableFuture<RemoteBatches> before = underWay.putIfAbsent(wanted, begun);
    if (before != null) {
      return before;
    }
    CompletableFuture<RemoteBatches> unused =
        begun.whenComplete((part, failure) -> underWay.remove(wanted, begun));
    downloads.start(
        segment.topicIdPartition().topicId(),
        Math.min(segment.segmentSizeInBytes(), RemoteBatchCache.PART_BYTES),
        () -> run(begun, segment.topicIdPartition().topic(), load),
        begun::completeExceptionally);
    return begun;
  }

  // A plug-in may throw anything, and the request needs a response.
  @SuppressWarnings("IllegalCatch")
  private void run(CompletableFuture<RemoteBatches> download, String topic, Load load) {
    metrics.count(topic, Event.FETCH_REQUESTS, 1);
    try {
      download.complete(load.run());
    } catch (Throwable failure) {
      metrics.count(topic, Event.FETCH_ERRORS, 1);
      report(topic, failure);
      download.completeExceptionally(failure);
    }
  }

  /** Consumers repeat their requests, so each failure is logged once. */
  private void report(String topic, Throwable failure) {
    synchronized (reported) {
      if (!reported.add(topic + ": " + failure)) {
        return;
      }
      if (reported.size() > REPORTED_MAX) {
        reported.remove(reported.iterator().next());
      }
    }
    logger.warn("{}: records of the remote storage cannot be read", topic, failure);
  }

  /** Loads the part with an offset. Blocks. */
  RemoteBatches load(RemoteSegments segments, RemoteLogSegmentMetadata segment, long offset)
      throws IOException, RemoteStorageException {
    int position = start(segment, offset);
    while (position < segment.segmentSizeInBytes()) {
      RemoteBatches part = loadAt(segments, segment, position, /* goesOn= */ false);
      if (part.endOffset() > offset) {
        return add(segment, part.startingAt(offset));
      }
      position = add(segment, part).endPosition();
    }
    RemoteLogSegmentMetadata next = segments.find(segment.endOffset() + 1).orElse(null);
    if (next != null) {
      return add(segment, loadAt(segments, next, 0, /* goesOn= */ false).startingAt(offset));
    }
    throw new EOFException(
        "the remote segment %s ends before offset %d"
            .formatted(segment.remoteLogSegmentId(), offset));
  }

  private RemoteBatches add(RemoteLogSegmentMetadata segment, RemoteBatches part) {
    cache.add(id(segment), part);
    return part;
  }

  private int start(RemoteLogSegmentMetadata segment, long offset)
      throws IOException, RemoteStorageException {
    if (offset == segment.startOffset()) {
      return 0;
    }
    int known = cache.positionAfter(id(segment), offset);
    return known >= 0 ? known : indexes.positionOf(segment, offset);
  }

  /** Where the part ends that begins at a position; -1 if that is known only when it is there. */
  private int endOfPart(RemoteLogSegmentMetadata segment, int position) {
    return segment.segmentSizeInBytes() - position <= RemoteBatchCache.PART_BYTES
        ? segment.segmentSizeInBytes()
        : indexes.lastBatchUpTo(segment, position, position + RemoteBatchCache.PART_BYTES);
  }

  private RemoteBatches loadAt(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, int position, boolean goesOn)
      throws IOException, RemoteStorageException {
    int rest = segment.segmentSizeInBytes() - position;
    int end = endOfPart(segment, position);
    int size = end < 0 ? RemoteBatchCache.PART_BYTES : end - position;
    while (true) {
      ByteBuffer memory = cache.allocate(size);
      if (memory == null) {
        throw new IOException("responses use all memory for records of the remote storage");
      }
      boolean used = false;
      try {
        download(segment, position, memory.limit(size), goesOn);
        if (RecordBatch.fits(memory, 0)) {
          RemoteBatches part = batches(segments, segment, memory, position);
          used = true;
          return part;
        }
        size = sizeOfFirst(segment, memory, position, size, rest);
      } finally {
        if (!used) {
          cache.free(memory);
        }
      }
    }
  }

  /** The size of a batch that is larger than what was read. */
  private int sizeOfFirst(
      RemoteLogSegmentMetadata segment, ByteBuffer read, int position, int size, int rest)
      throws IOException {
    if (read.limit() < RecordBatch.HEADER_BYTES
        || !isWithin(segment, segment.startOffset(), RecordBatch.at(read, 0))) {
      throw damaged(segment, position);
    }
    long needed = (long) read.getInt(RecordBatch.LENGTH_AT) + RecordBatch.LOG_OVERHEAD_BYTES;
    if (needed <= size || needed > rest) {
      throw damaged(segment, position);
    }
    return (int) needed;
  }

  private void download(
      RemoteLogSegmentMetadata segment, int position, ByteBuffer to, boolean goesOn)
      throws IOException, RemoteStorageException {
    int bytes = to.remaining();
    boolean unused =
        calls.run(
            bytes,
            () -> {
              streams.read(segment, position, to, goesOn);
              return true;
            });
    metrics.count(segment.topicIdPartition().topic(), Event.FETCH_BYTES, bytes);
  }

  /**
   * Checks what came from the storage. Batches of other offsets would have a consumer skip records.
   */
  private void verify(RemoteLogSegmentMetadata segment, ByteBuffer memory, int position)
      throws IOException {
    long offset = segment.startOffset();
    for (int at = 0; RecordBatch.fits(memory, at); ) {
      RecordBatch batch = RecordBatch.at(memory, at);
      if (!isWithin(segment, offset, batch) || !batch.hasValidCrc()) {
        throw damaged(segment, position + at);
      }
      offset = batch.nextOffset();
      at += batch.sizeInBytes();
    }
  }

  private static boolean isWithin(
      RemoteLogSegmentMetadata segment, long fromOffset, RecordBatch batch) {
    return batch.baseOffset() >= fromOffset
        && batch.lastOffset() >= batch.baseOffset()
        && batch.lastOffset() <= segment.endOffset();
  }

  /** If no batch begins there, it is perhaps the index that is damaged. */
  private IOException damaged(RemoteLogSegmentMetadata segment, int position) {
    indexes.forget(segment);
    return new IOException(
        "the remote segment %s, or its index, is damaged: no valid batch begins at byte %d"
            .formatted(segment.remoteLogSegmentId(), position));
  }

  private RemoteBatches batches(
      RemoteSegments segments, RemoteLogSegmentMetadata segment, ByteBuffer memory, int position)
      throws IOException, RemoteStorageException {
    verify(segment, memory, position);
    RemoteBatches part = RemoteBatches.of(memory, position);
    return part.hasTransactions() ? withAborted(segments, part) : part;
  }

  private RemoteBatches withAborted(RemoteSegments segments, RemoteBatches part)
      throws IOException, RemoteStorageException {
    part.aborted(abortedTransactions(segments, part.firstOffset(), part.endOffset()));
    return part;
  }

  /** The marker of a transaction can be in a later segment than its records. */
  private Aborted abortedTransactions(RemoteSegments segments, long fromOffset, long upToOffset)
      throws IOException, RemoteStorageException {
    Set<AbortedTransaction> found = new LinkedHashSet<>();
    for (RemoteLogSegmentMetadata segment : segments.all()) {
      if (segment.endOffset() < fromOffset) {
        continue;
      }
      for (AbortedTransaction aborted : indexes.abortedTransactions(segment)) {
        if (aborted.lastOffset() >= segments.abandonedFrom(segment)) {
          break;
        }
        if (aborted.lastOffset() >= fromOffset && aborted.firstOffset() < upToOffset) {
          found.add(aborted);
        }
        if (aborted.lastStableOffset() >= upToOffset) {
          return new Aborted(List.copyOf(found), Long.MAX_VALUE);
        }
      }
    }
    return new Aborted(List.copyOf(found), segments.endOffset());
  }

  private static Uuid id(RemoteLogSegmentMetadata segment) {
    return segment.remoteLogSegmentId().id();
  }

  /** Waits for a download; for searches, which may block. */
  static void await(CompletableFuture<RemoteBatches> download) throws IOException {
    try {
      RemoteBatches unused = download.join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause());
    }
  }
}
