package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.tier.RemoteBatches.Aborted;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the aborted transactions of parts. Their markers can be thousands of segments later, so
 * a search goes in steps, which fetches start while they wait. Thread-safe; blocks.
 */
final class AbortedSearches {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** So many searches, with so many transactions each, outlast the eviction of their parts. */
  private static final int SAVED_MAX = 100;

  private static final int SAVED_TRANSACTIONS_MAX = 500;

  private static final Comparator<AbortedTransaction> BY_MARKER =
      Comparator.comparingLong(AbortedTransaction::lastOffset)
          .thenComparingLong(AbortedTransaction::producerId)
          .thenComparingLong(AbortedTransaction::firstOffset);

  private final RemoteIndexes indexes;
  private final Clock clock;
  private final Map<SearchedPart, PausedSearch> saved = new ConcurrentHashMap<>();

  private record SearchedPart(Uuid segment, long fromOffset, long upToOffset) {}

  /**
   * A search between two steps.
   *
   * @param found all whose markers are below the next offset
   * @param last the segment that ends at the next offset
   */
  record PausedSearch(
      List<AbortedTransaction> found, long nextOffset, RemoteLogSegmentId last, long atNanos) {
    /** False if the log may have another history by now. */
    boolean isOf(RemoteSegments segments) {
      return segments.all().stream()
          .anyMatch(one ->
              one.remoteLogSegmentId().equals(last) && segments.abandonedFrom(one) >= nextOffset);
    }
  }

  AbortedSearches(RemoteIndexes indexes, Clock clock) {
    this.indexes = indexes;
    this.clock = clock;
  }

  /** Searches for a short time. The part's transactions stay outdated until the last step. */
  void step(RemoteSegments segments, Uuid segment, RemoteBatches part)
      throws IOException, RemoteStorageException {
    SearchedPart searched = new SearchedPart(segment, part.firstOffset(), part.endOffset());
    PausedSearch before = part.search();
    before = before != null ? before : saved.get(searched);
    PausedSearch paused =
        search(segments, part, before != null && before.isOf(segments) ? before : null);
    part.search(paused);
    if (paused == null || paused.found().size() > SAVED_TRANSACTIONS_MAX) {
      saved.remove(searched);
    } else {
      saved.put(searched, paused);
    }
    if (saved.size() > SAVED_MAX) {
      saved.entrySet().stream()
          .min(Comparator.comparingLong(one -> one.getValue().atNanos()))
          .ifPresent(oldest -> saved.remove(oldest.getKey()));
    }
  }

  /** Returns null if the search has ended, and the part has the result. */
  private @Nullable PausedSearch search(
      RemoteSegments segments, RemoteBatches part, @Nullable PausedSearch before)
      throws IOException, RemoteStorageException {
    long begun = clock.nanoTime();
    long gap = firstGapFrom(segments, part.firstOffset());
    long next = before == null ? part.firstOffset() : before.nextOffset();
    SortedSet<AbortedTransaction> found = new TreeSet<>(BY_MARKER);
    found.addAll(before == null ? List.of() : before.found());
    for (RemoteLogSegmentMetadata later : segments.all()) {
      if (later.endOffset() < next || later.startOffset() > gap) {
        continue;
      }
      if (addFrom(segments, later, part, found)) {
        part.aborted(new Aborted(List.copyOf(found), Long.MAX_VALUE));
        return null;
      }
      long end = Math.min(later.endOffset() + 1, segments.abandonedFrom(later));
      // Offsets without a segment may get one, so no search goes on after them.
      if (later.startOffset() <= next && next < end) {
        next = end;
        if (clock.nanoTime() - begun >= STEP_NANOS && next < segments.endOffset()) {
          return new PausedSearch(
              List.copyOf(found), next, later.remoteLogSegmentId(), clock.nanoTime());
        }
      }
    }
    part.aborted(
        gap == Long.MAX_VALUE
            ? new Aborted(List.copyOf(found), segments.endOffset())
            : Aborted.UNKNOWN);
    return null;
  }

  private static long firstGapFrom(RemoteSegments segments, long offset) {
    return segments.gaps().stream()
        .mapToLong(OffsetRange::from)
        .filter(from -> from >= offset)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns whether all transactions of the part are decided in this segment or before. */
  private boolean addFrom(
      RemoteSegments segments,
      RemoteLogSegmentMetadata later,
      RemoteBatches part,
      SortedSet<AbortedTransaction> found)
      throws IOException, RemoteStorageException {
    for (AbortedTransaction aborted : indexes.abortedTransactions(segments, later)) {
      if (aborted.lastOffset() >= segments.abandonedFrom(later)) {
        break;
      }
      if (aborted.lastOffset() >= part.firstOffset() && aborted.firstOffset() < part.endOffset()) {
        found.add(aborted);
      }
      if (aborted.lastStableOffset() >= part.endOffset()) {
        return true;
      }
    }
    return false;
  }
}
