package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.tier.RemoteBatches.Aborted;
import dev.ritsem.broker.tier.TierMetrics.Event;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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

  /**
   * So many reads wait for one download. They stay attached to it after their requests have ended,
   * so further ones only pause, and ask again.
   */
  private static final int SHARING_READS_MAX = 100;

  private final PartLoader.Services services;
  private final RemoteBatchCache cache;
  private final Downloads downloads;
  private final TierMetrics metrics;
  private final Map<Wanted, CompletableFuture<Void>> underWay = new ConcurrentHashMap<>();

  /** The last failures in the log. */
  private final Set<String> reported = new LinkedHashSet<>();

  /**
   * A part that is downloaded.
   *
   * @param begin its position in the segment, or -1 - offset if that is not known yet
   */
  private record Wanted(Uuid segment, long begin) {
    /** In place of a position: the replay of the segment. */
    static final long PRODUCERS = Long.MAX_VALUE;
  }

  private interface Load {
    void run() throws IOException, RemoteStorageException;
  }

  RemoteReader(
      SegmentStreams streams,
      StorageCalls calls,
      RemoteIndexes indexes,
      ObjectScans scans,
      RemoteBatchCache cache,
      Downloads downloads,
      TierMetrics metrics) {
    this.services =
        new PartLoader.Services(
            streams,
            calls,
            indexes,
            new AbortedSearches(indexes, downloads.clock()),
            scans,
            cache,
            metrics);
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

  /** See {@link RemoteBatchCache#borrow}. */
  @Nullable LogRead borrow(RemoteLogSegmentMetadata segment, long offset, long upToOffset) {
    return cache.borrow(id(segment), offset, upToOffset);
  }

  /**
   * The aborted transactions that overlap the part in memory; null unless it has all the offsets,
   * and the markers before {@code localOffset} are known.
   */
  @Nullable List<AbortedTransaction> aborted(
      RemoteSegments segments,
      RemoteLogSegmentMetadata segment,
      OffsetRange read,
      long localOffset) {
    RemoteBatches part = cache.find(id(segment), read.from());
    // The part that was read may have been evicted, and a shorter one may overlap it.
    Aborted known = part == null || part.endOffset() < read.to() ? null : part.aborted();
    // A follower can begin after segments that it has not heard of yet.
    return known == null || known.isOutdated(segments) || known.searchedUpTo() < localOffset
        ? null
        : known.transactions();
  }

  /**
   * Brings records into memory.
   *
   * @param segments of the log, because transactions can be aborted in later ones. A download that
   *     waits does not hold them, because each upload replaces them
   * @return fails if the storage does
   */
  CompletableFuture<Void> fetch(
      Supplier<RemoteSegments> segments, RemoteLogSegmentMetadata segment, long offset) {
    PartLoader loader = new PartLoader(services, segments, segment, null);
    RemoteBatches part = cache.use(id(segment), offset);
    if (part == null) {
      return load(loader, segment, offset);
    }
    if (cache.lacksRoomToCopy(part)) {
      return services.calls().pause();
    }
    if (offset > part.firstOffset() || cache.positionAfter(id(segment), offset) >= 0) {
      prefetch(segments, segment, part);
    }
    return part.aborted().isOutdated(segments.get())
        ? download(
            segment, new Wanted(id(segment), part.position()), () -> loader.findAborted(part))
        : CompletableFuture.completedFuture(null);
  }

  /** A prefetch of the same part is awaited first; it gives up at damage. */
  private CompletableFuture<Void> load(
      PartLoader loader, RemoteLogSegmentMetadata segment, long offset) {
    int position = offset == segment.startOffset() ? 0 : cache.positionAfter(id(segment), offset);
    Wanted byOffset = new Wanted(id(segment), -1 - offset);
    Wanted wanted = position >= 0 ? new Wanted(id(segment), position) : byOffset;
    return download(segment, wanted, () -> loader.load(offset))
        .thenCompose(done ->
            cache.find(id(segment), offset) == null
                ? download(segment, byOffset, () -> loader.load(offset))
                : CompletableFuture.<Void>completedFuture(null));
  }

  /**
   * The state of the producers before an offset.
   *
   * @param segment has the record before the offset
   */
  CompletableFuture<List<ProducerState>> producersBefore(
      Supplier<RemoteSegments> segments,
      RemoteLogSegmentMetadata segment,
      long offset,
      long expirationMs) {
    CompletableFuture<List<ProducerState>> producers = new CompletableFuture<>();
    return download(
            segment,
            new Wanted(id(segment), Wanted.PRODUCERS),
            () ->
                producers.complete(
                    services
                        .indexes()
                        .replayOf(segments.get())
                        .producersBefore(segment, offset, expirationMs)))
        .thenCompose(done ->
            producers.isDone()
                ? producers
                : CompletableFuture.failedFuture(new IOException("the segment is being replayed")));
  }

  /** Ends the downloads that have not ended: threads may wait for them. */
  void close() {
    IOException stopping = new IOException("the node is stopping");
    underWay.values().forEach(download -> download.completeExceptionally(stopping));
    services.streams().close();
  }

  /**
   * Completes with a download, or after the time that a response waits for it; that counts as late.
   */
  CompletableFuture<Void> awaitAtMost(CompletableFuture<Void> download, long waitMs) {
    return downloads
        .completeAfter(download.copy(), waitMs)
        .thenRun(() -> {
          if (!download.isDone()) {
            metrics.count(Event.LATE_FETCHES);
          }
        });
  }

  /** Whether the search for the aborted transactions of the part with an offset has not ended. */
  boolean isSearching(RemoteSegments segments, RemoteLogSegmentMetadata segment, long offset) {
    RemoteBatches part = cache.find(id(segment), offset);
    return part != null
        && (part.search() != null || underWay.containsKey(new Wanted(id(segment), part.position())))
        && part.aborted().isOutdated(segments);
  }

  long nanoTime() {
    return downloads.clock().nanoTime();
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
      Supplier<RemoteSegments> segments, RemoteLogSegmentMetadata first, RemoteBatches current) {
    RemoteLogSegmentMetadata segment = first;
    int position = current.endPosition();
    int parts = downloads.partsAhead();
    for (int i = 0; i < parts && position >= 0 && (i == 0 || !cache.isCrowded()); i++) {
      if (position >= segment.segmentSizeInBytes()) {
        long offset = segment.endOffset() + 1;
        segment = segments.get().find(offset).orElse(null);
        position = 0;
        if (segment == null) {
          return;
        }
        if (segment.startOffset() != offset) {
          // Another leader had other segment boundaries.
          prefetchWith(new PartLoader(services, segments, segment, current), segment, offset);
          return;
        }
      }
      if (services.scans().recent(segment) != null) {
        // The parts of a scanned object do not begin where the index says.
        return;
      }
      RemoteBatches there = cache.partAt(id(segment), position);
      position =
          there != null
              ? there.endPosition()
              : prefetchAt(new PartLoader(services, segments, segment, current), segment, position);
    }
  }

  private void prefetchWith(PartLoader loader, RemoteLogSegmentMetadata segment, long offset) {
    if (cache.find(id(segment), offset) == null) {
      CompletableFuture<Void> _ =
          download(segment, new Wanted(id(segment), -1 - offset), () -> loader.prefetch(offset));
    }
  }

  /** Returns where the part ends; -1 if that is not known yet. */
  private int prefetchAt(PartLoader loader, RemoteLogSegmentMetadata segment, int position) {
    CompletableFuture<Void> _ =
        download(
            segment,
            new Wanted(id(segment), position),
            () -> {
              // Several parts at once need a request each, and have to know where they end.
              boolean isSequential = downloads.partsAhead() == 1;
              if (!isSequential) {
                services.indexes().readAhead(segment);
              }
              loader.prefetchAt(position, isSequential);
            });
    return loader.endOfPart(position);
  }

  private CompletableFuture<Void> download(
      RemoteLogSegmentMetadata segment, Wanted wanted, Load load) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> before = underWay.putIfAbsent(wanted, begun);
    if (before != null) {
      return before.getNumberOfDependents() < SHARING_READS_MAX ? before : services.calls().pause();
    }
    Callbacks.onComplete(begun, (part, failure) -> underWay.remove(wanted, begun));
    String topic = segment.topicIdPartition().topic();
    downloads.start(
        topic,
        Math.min(segment.segmentSizeInBytes(), RemoteBatchCache.PART_BYTES),
        () -> run(wanted, begun, topic, load),
        begun::completeExceptionally);
    return begun;
  }

  // A plugin may throw anything, and the request needs a response.
  private void run(Wanted wanted, CompletableFuture<Void> download, String topic, Load load) {
    metrics.count(topic, Event.FETCH_REQUESTS, 1);
    try {
      load.run();
      underWay.remove(wanted, download);
      download.complete(null);
    } catch (CacheFullException e) {
      // Waiting for the unread parts of other topics is normal in a busy cache.
      if (!cache.hasIdlePart()) {
        metrics.count(topic, Event.FETCH_ERRORS, 1);
        report(topic, e);
      }
      // Readers that come during the pause share it.
      Callbacks.onComplete(
          services.calls().pause(),
          (over, failure) -> {
            underWay.remove(wanted, download);
            download.complete(null);
          });
    } catch (Throwable failure) {
      HeapExhaustion.report(failure);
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
    logger.warn("{}: cannot read records from remote storage", topic, failure);
  }

  private static Uuid id(RemoteLogSegmentMetadata segment) {
    return segment.remoteLogSegmentId().id();
  }
}
