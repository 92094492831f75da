package dev.ritsem.broker.tier;

import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive batches of a remote segment in memory.
 *
 * <p>The memory is in use while a response is sent, so {@link RemoteBatchCache} removes only those
 * without readers.
 */
final class RemoteBatches {
  private final ByteBuffer memory;
  private final ByteBuffer bytes;
  private final int position;
  private final long[] firstOffsets;
  private final int[] starts;
  private final long endOffset;
  private volatile Aborted aborted = new Aborted(List.of(), Long.MAX_VALUE);
  private volatile AbortedSearches.@Nullable PausedSearch search;
  private long startOffset;
  private int readers;
  private long usedNanos;

  /**
   * The aborted transactions that overlap the batches.
   *
   * @param searchedUpTo markers from this offset on may abort more of them; the largest number if
   *     none can
   */
  record Aborted(List<AbortedTransaction> transactions, long searchedUpTo) {
    /** A marker may be in a segment that cannot be read. Always outdated. */
    static final Aborted UNKNOWN = new Aborted(List.of(), -1);

    /**
     * Whether segments were copied since the search. Their markers may no longer be in the local
     * log.
     */
    boolean isOutdated(RemoteSegments segments) {
      return searchedUpTo < segments.endOffset();
    }
  }

  private RemoteBatches(
      ByteBuffer memory,
      int bytes,
      int position,
      long[] firstOffsets,
      int[] starts,
      long endOffset) {
    this.memory = memory;
    this.bytes = memory.slice(0, bytes);
    this.position = position;
    this.firstOffsets = firstOffsets;
    this.starts = starts;
    this.endOffset = endOffset;
    this.startOffset = firstOffsets.length == 0 ? endOffset : firstOffsets[0];
  }

  /**
   * Finds the batches in a part of a segment; a cut-off one at the end is left out.
   *
   * @param memory the bytes from 0 to the limit; it is in use as long as this object
   * @param position of the first byte in the segment
   */
  static RemoteBatches of(ByteBuffer memory, int position) {
    long[] firstOffsets = new long[16];
    int[] starts = new int[16];
    int count = 0;
    int at = 0;
    long endOffset = -1;
    while (RecordBatch.fits(memory, at)) {
      RecordBatch batch = RecordBatch.at(memory, at);
      if (count == starts.length) {
        firstOffsets = Arrays.copyOf(firstOffsets, 2 * count);
        starts = Arrays.copyOf(starts, 2 * count);
      }
      firstOffsets[count] = batch.baseOffset();
      starts[count] = at;
      count++;
      at += batch.sizeInBytes();
      endOffset = batch.nextOffset();
    }
    return new RemoteBatches(
        memory,
        at,
        position,
        Arrays.copyOf(firstOffsets, count),
        Arrays.copyOf(starts, count),
        endOffset);
  }

  boolean isEmpty() {
    return starts.length == 0;
  }

  /** The offset of the first batch; there must be one. */
  long firstOffset() {
    return firstOffsets[0];
  }

  /** The first offset that these batches answer; those up to the first batch have no record. */
  long startOffset() {
    return startOffset;
  }

  /**
   * Answers also a reader before the first batch, because compaction has removed what was there.
   */
  RemoteBatches startingAt(long offset) {
    startOffset = Math.min(startOffset, offset);
    return this;
  }

  /** The offset after the last batch, or -1 without any. */
  long endOffset() {
    return endOffset;
  }

  /** Where the first batch begins in the segment. */
  int position() {
    return position;
  }

  /** Where the next batch begins in the segment. */
  int endPosition() {
    return position + bytes.limit();
  }

  ByteBuffer memory() {
    return memory;
  }

  Aborted aborted() {
    return aborted;
  }

  void aborted(Aborted found) {
    aborted = found;
  }

  /** The search for the aborted transactions, if it has begun and not ended. */
  AbortedSearches.@Nullable PausedSearch search() {
    return search;
  }

  void search(AbortedSearches.@Nullable PausedSearch paused) {
    search = paused;
  }

  boolean hasTransactions() {
    return Arrays.stream(starts).anyMatch(start -> RecordBatch.at(bytes, start).isTransactional());
  }

  /** Whether a reader at this offset finds something here. */
  boolean covers(long offset) {
    return !isEmpty() && offset >= startOffset && offset < endOffset;
  }

  private int floor(long offset) {
    int found = Arrays.binarySearch(firstOffsets, offset);
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  /** See {@link dev.ritsem.broker.log.read.LogView#read}. */
  LogRead read(
      long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset, Runnable release) {
    int first = floor(offset);
    int end = first;
    while (end < starts.length
        && firstOffsets[end] < upToOffset
        && (endOf(end) - starts[first] <= maxBytes || (end == first && atLeastOneBatch))) {
      end++;
    }
    if (end == first) {
      release.run();
      return LogRead.empty(offset);
    }
    RecordsSlice slice =
        new HeldRecordsSlice(bytes.slice(starts[first], endOf(end - 1) - starts[first]), release);
    return new LogRead(
        slice, offset, Math.min(upToOffset, end < starts.length ? firstOffsets[end] : endOffset));
  }

  private int endOf(int index) {
    return index + 1 < starts.length ? starts[index + 1] : bytes.limit();
  }

  // Guarded by the cache.

  long usedNanos() {
    return usedNanos;
  }

  void usedAt(long nanos) {
    usedNanos = nanos;
  }

  boolean hasReaders() {
    return readers > 0;
  }

  void readerCame() {
    readers++;
  }

  void readerLeft() {
    readers--;
  }
}
