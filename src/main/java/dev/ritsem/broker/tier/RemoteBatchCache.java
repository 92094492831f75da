package dev.ritsem.broker.tier;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Downloaded parts of remote segments. They are in memory outside of the heap, of which there is a
 * fixed amount: what responses still send counts, too. They keep at most half of it, so that
 * clients who do not read their responses cannot stop the downloads of others. Parts that a
 * consumer has read to the end make room first, because those that were downloaded ahead of a
 * consumer are needed soon. Those make room only for their own topic, or for one that holds less
 * ({@link CacheShares}). Thread-safe.
 */
final class RemoteBatchCache {
  /**
   * Bytes of a part. A batch can be larger, and then is a part of its own. A consumer requests 1 MB
   * by default and gets whole batches, so a little less: four responses of 4 MB would leave a small
   * rest, which needs a fifth.
   */
  static final int PART_BYTES = (4 << 20) - (256 << 10);

  /**
   * Half of the time for which a consumer usually waits. One hung download must not stop the
   * others.
   */
  private static final long DOWNLOAD_WAIT_MS_MAX = 250;

  /** A part that is not used for this long has probably lost its consumer. */
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final long bytesMax;
  private final Clock clock;
  private final CacheShares shares = new CacheShares();
  private final Map<Uuid, NavigableMap<Long, RemoteBatches>> parts = new HashMap<>();

  /** Parts that a consumer has read to the end, and the others; least recently used first. */
  private final Map<RemoteBatches, Uuid> finished = new LinkedHashMap<>();

  private final Map<RemoteBatches, Uuid> unfinished = new LinkedHashMap<>();

  private final Deque<ByteBuffer> free = new ArrayDeque<>();
  private long bytes;

  /** Bytes of the parts that have readers. */
  private long bytesInUse;

  /** Bytes of the unreleased copies that are larger than a part. */
  private final AtomicLong largeCopyBytes = new AtomicLong();

  /** The memory that responses cannot keep, in parts. */
  private final Semaphore forDownloads;

  RemoteBatchCache(long bytesMax, Clock clock) {
    this.clock = clock;
    // Enough for two downloads at once.
    this.bytesMax = Math.max(3L * PART_BYTES, bytesMax);
    this.forDownloads = new Semaphore(downloadsMax(), /* fair= */ true);
  }

  /**
   * Blocks until earlier downloads leave room for this one, which counts as all the parts that its
   * size takes. With at most {@link #downloadsMax} threads, only large batches cause a wait.
   *
   * @return whether it has that room, and must {@link #endDownload}. If not, the others are slow,
   *     and it tries without
   */
  boolean beginDownload(int size) throws InterruptedIOException {
    try {
      return forDownloads.tryAcquire(partsOf(size), DOWNLOAD_WAIT_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    }
  }

  void endDownload(int size) {
    forDownloads.release(partsOf(size));
  }

  private int partsOf(int size) {
    return Math.min(downloadsMax(), 1 + (size - 1) / PART_BYTES);
  }

  /**
   * Memory for a download; null if others use too much of it at the moment.
   *
   * @param keep a part that must not make room for it
   * @throws IOException if there is never as much
   */
  synchronized @Nullable ByteBuffer allocate(String topic, int size, @Nullable RemoteBatches keep)
      throws IOException {
    int capacity = Math.max(PART_BYTES, size);
    if (!canHold(size)) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "a batch of %,d bytes does not fit into the remote record cache of %,d bytes; increase the heap size",
              size,
              bytesMax));
    }
    while (bytes + capacity > bytesMax) {
      RemoteBatches evicted = nextToEvict(topic, keep);
      if (evicted == null) {
        return null;
      }
      remove(evicted);
    }
    ByteBuffer used = capacity == PART_BYTES ? free.pollFirst() : null;
    ByteBuffer memory = used == null ? ByteBuffer.allocateDirect(capacity) : used.clear();
    bytes += capacity;
    shares.add(topic, memory);
    return memory;
  }

  /** How many downloads of a part find memory at once, whatever responses keep. */
  int downloadsMax() {
    return (int) (bytesMax / PART_BYTES - bytesMax / 2 / PART_BYTES);
  }

  boolean canHold(int size) {
    return size <= bytesMax;
  }

  /** Gives memory back that was not {@link #add added}. */
  synchronized void free(ByteBuffer memory) {
    bytes -= memory.capacity();
    shares.remove(memory);
    if (memory.capacity() == PART_BYTES) {
      free.addFirst(memory);
    }
  }

  /** The part that makes room for a download of a topic; null if none may. */
  private @Nullable RemoteBatches nextToEvict(String topic, @Nullable RemoteBatches keep) {
    for (RemoteBatches part : finished.keySet()) {
      if (!part.hasReaders() && !part.equals(keep)) {
        return part;
      }
    }
    long nowNanos = clock.nanoTime();
    RemoteBatches heaviest = null;
    for (RemoteBatches part : unfinished.keySet()) {
      if (part.hasReaders() || part.equals(keep)) {
        continue;
      }
      if (nowNanos - part.usedNanos() >= ABANDONED_NANOS) {
        return part;
      }
      String holder = shares.topicOf(part.memory());
      if ((heaviest == null || shares.holdsMore(holder, shares.topicOf(heaviest.memory())))
          && (holder.equals(topic) || shares.holdsMore(holder, topic))) {
        heaviest = part;
      }
    }
    return heaviest;
  }

  private void touch(Map<RemoteBatches, Uuid> byAge, Uuid segment, RemoteBatches part) {
    finished.remove(part);
    unfinished.remove(part);
    byAge.put(part, segment);
    part.usedAt(clock.nanoTime());
  }

  private void remove(RemoteBatches part) {
    Uuid segment =
        Objects.requireNonNull((finished.containsKey(part) ? finished : unfinished).remove(part));
    NavigableMap<Long, RemoteBatches> ofSegment = parts.get(segment);
    if (ofSegment != null) {
      ofSegment.remove(part.startOffset(), part);
      if (ofSegment.isEmpty()) {
        parts.remove(segment);
      }
    }
    free(part.memory());
  }

  /** Adds a part that has a batch. Of two parts with the same start, readers get the longer one. */
  synchronized void add(Uuid segment, RemoteBatches part) {
    NavigableMap<Long, RemoteBatches> ofSegment =
        parts.computeIfAbsent(segment, first -> new TreeMap<>());
    RemoteBatches before = ofSegment.get(part.startOffset());
    if (before == null || before.endOffset() < part.endOffset()) {
      ofSegment.put(part.startOffset(), part);
      touch(unfinished, segment, part);
    } else {
      free(part.memory());
    }
  }

  /** The part with an offset, of several the one that reaches furthest; null if none is here. */
  synchronized @Nullable RemoteBatches find(Uuid segment, long offset) {
    NavigableMap<Long, RemoteBatches> ofSegment = parts.get(segment);
    RemoteBatches found = null;
    if (ofSegment != null) {
      for (RemoteBatches part : ofSegment.headMap(offset, true).values()) {
        if (part.covers(offset) && (found == null || part.endOffset() > found.endOffset())) {
          found = part;
        }
      }
    }
    return found;
  }

  /**
   * As {@link #find}, for a consumer that is about to read the part: it is the last to make room.
   */
  synchronized @Nullable RemoteBatches use(Uuid segment, long offset) {
    RemoteBatches part = find(segment, offset);
    if (part != null) {
      touch(unfinished, segment, part);
    }
    return part;
  }

  /** The part that begins at a position of a segment; null if it is not here. */
  synchronized @Nullable RemoteBatches partAt(Uuid segment, int position) {
    NavigableMap<Long, RemoteBatches> ofSegment = parts.get(segment);
    return ofSegment == null
        ? null
        : ofSegment.values().stream()
            .filter(part -> part.position() == position)
            .findFirst()
            .orElse(null);
  }

  /** Whether a part has no readers, so that it can make room sooner or later. */
  synchronized boolean hasIdlePart() {
    return Stream.concat(finished.keySet().stream(), unfinished.keySet().stream())
        .anyMatch(part -> !part.hasReaders());
  }

  /** Whether parts that no consumer has read to the end take half of the memory. */
  synchronized boolean isCrowded() {
    return (long) unfinished.size() * PART_BYTES > bytesMax / 2;
  }

  /** Where the batch with an offset begins, if the part before it is here; else -1. */
  synchronized int positionAfter(Uuid segment, long offset) {
    NavigableMap<Long, RemoteBatches> ofSegment = parts.get(segment);
    Map.Entry<Long, RemoteBatches> before = ofSegment == null ? null : ofSegment.lowerEntry(offset);
    return before != null && before.getValue().endOffset() == offset
        ? before.getValue().endPosition()
        : -1;
  }

  /**
   * Reads a part; the memory is in use until the records are released. If responses use much of it,
   * the records are a copy on the heap, which counts as memory of the client's connection.
   *
   * @return null if the part is not here, or if a large batch has to wait for other readers
   */
  @Nullable LogRead read(
      Uuid segment, long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
    LogRead read;
    boolean copied;
    synchronized (this) {
      RemoteBatches part = find(segment, offset);
      if (part == null) {
        return null;
      }
      copied = mustCopy(part);
      if (lacksRoomToCopy(part)) {
        return null;
      }
      read = hold(segment, part, offset, maxBytes, atLeastOneBatch, upToOffset);
    }
    if (!copied || !(read.records() instanceof HeldRecordsSlice held)) {
      return read;
    }
    try {
      return new LogRead(copyOf(held), read.fetchOffset(), read.upToOffset());
    } finally {
      held.release();
    }
  }

  /**
   * Reads a part for a caller that releases it at once, so without a copy; null if it is not here.
   */
  synchronized @Nullable LogRead borrow(Uuid segment, long offset, long upToOffset) {
    RemoteBatches part = find(segment, offset);
    return part == null
        ? null
        : hold(segment, part, offset, PART_BYTES, /* atLeastOneBatch= */ true, upToOffset);
  }

  private LogRead hold(
      Uuid segment,
      RemoteBatches part,
      long offset,
      int maxBytes,
      boolean atLeastOneBatch,
      long upToOffset) {
    if (!part.hasReaders()) {
      bytesInUse += part.memory().capacity();
    }
    part.readerCame();
    LogRead read = part.read(offset, maxBytes, atLeastOneBatch, upToOffset, () -> released(part));
    touch(read.upToOffset() < part.endOffset() ? unfinished : finished, segment, part);
    return read;
  }

  /** Whether a part is a large batch, and the copies of such batches have used up their memory. */
  synchronized boolean lacksRoomToCopy(RemoteBatches part) {
    int size = part.memory().capacity();
    return size > PART_BYTES && mustCopy(part) && largeCopyBytes.get() + size > bytesMax;
  }

  /** A part can have readers beyond the limit, who borrow or copy it; no response joins them. */
  private boolean mustCopy(RemoteBatches part) {
    return bytesInUse + (part.hasReaders() ? 0 : part.memory().capacity()) > bytesMax / 2;
  }

  /** A connection is charged only after the copy is made, which is too late for a large one. */
  private RecordsSlice copyOf(HeldRecordsSlice held) {
    int size = held.sizeInBytes();
    ByteBuffer copy = held.toByteBuffer();
    if (size <= PART_BYTES) {
      return new MemoryRecordsSlice(copy);
    }
    largeCopyBytes.addAndGet(size);
    return new HeldRecordsSlice(copy, () -> largeCopyBytes.addAndGet(-size));
  }

  private synchronized void released(RemoteBatches part) {
    part.readerLeft();
    if (!part.hasReaders()) {
      bytesInUse -= part.memory().capacity();
    }
  }
}
