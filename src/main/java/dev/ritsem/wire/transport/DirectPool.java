package dev.ritsem.wire.transport;

import dev.ritsem.base.limit.OperationLimit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The pool of direct memory for sockets, and what a buffer takes of it.
 *
 * <p>One small buffer keeps its whole chunk in use, and no client is charged for the rest of that
 * chunk. So the pool has a limit. While it is full, each new buffer is allocated by itself, which
 * is slower but takes no more than its capacity.
 */
public final class DirectPool extends PooledByteBufAllocator {
  private static final int PAGE_BYTES = 8_192;

  /** Chunks of 4 MB: requests of up to 1 MB, which clients usually keep to, come out of them. */
  private static final int CHUNK_ORDER = 9;

  private static final int CHUNK_BYTES = PAGE_BYTES << CHUNK_ORDER;

  /** Netty rounds a capacity up to one of so many sizes from one power of two to the next. */
  private static final int SIZES_PER_DOUBLING = 4;

  /** Buffers up to this size count with their capacity; they take at most a quarter more. */
  private static final int SMALL_BYTES = 65_536;

  /** Buffers of one size that a loop keeps at hand. */
  private static final int CACHED_BUFFERS = 128;

  /** Each loop has chunks of its own, and needs some however small the heap is. */
  private static final int CHUNKS_PER_LOOP_MIN = 3;

  /** Counting the chunks takes locks, so a thread does it only after allocating so much. */
  private static final int UNCHECKED_BYTES = CHUNK_BYTES / 2;

  /** What one thread knows about the pool. */
  private static final class PoolCheck {
    private boolean isFull;
    private long bytesSince = UNCHECKED_BYTES;
  }

  /**
   * The pools of event loops that have ended. Netty frees a pool only in a finalizer, so a JVM that
   * starts and stops many nodes could run out of direct memory before its next full collection.
   */
  private static final Queue<WeakReference<DirectPool>> UNUSED = new ConcurrentLinkedQueue<>();

  private final long limitBytes;

  private final FastThreadLocal<PoolCheck> checks =
      new FastThreadLocal<>() {
        @Override
        protected PoolCheck initialValue() {
          return new PoolCheck();
        }
      };

  DirectPool(int loops, long limitBytes) {
    super(true, 0, loops, PAGE_BYTES, CHUNK_ORDER, CACHED_BUFFERS, CACHED_BUFFERS, false);
    this.limitBytes = limitBytes;
  }

  /** A new or an unused pool. */
  static DirectPool take(int loops) {
    UNUSED.removeIf(one -> one.refersTo(null));
    for (WeakReference<DirectPool> one : List.copyOf(UNUSED)) {
      DirectPool pool = one.get();
      if (pool != null && pool.metric().numDirectArenas() == loops && UNUSED.remove(one)) {
        return pool;
      }
    }
    return create(loops);
  }

  /** Its event loops have ended. Buffers that are still in use stay valid. */
  void giveBack() {
    UNUSED.add(new WeakReference<>(this));
  }

  static DirectPool create(int loops) {
    long least = (long) loops * CHUNKS_PER_LOOP_MIN * CHUNK_BYTES;
    return new DirectPool(loops, Math.max(least, OperationLimit.POOLED_BUFFERS.bytes()));
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
    PoolCheck check = checks.get();
    if (check.bytesSince >= UNCHECKED_BYTES) {
      check.bytesSince = 0;
      check.isFull = chunkBytes() >= limitBytes;
      if (check.isFull) {
        // Cached buffers keep chunks in use too, and only pooled allocations would evict them.
        trimCurrentThreadCache();
      }
    }
    check.bytesSince += capacity;
    return check.isFull
        ? UnpooledByteBufAllocator.DEFAULT.directBuffer(capacity, capacityMax)
        : super.newDirectBuffer(capacity, capacityMax);
  }

  private long chunkBytes() {
    long chunks = 0;
    for (PoolArenaMetric arena : metric().directArenas()) {
      chunks += arena.numActiveChunks();
    }
    return chunks * CHUNK_BYTES;
  }

  /**
   * The memory that a buffer takes: its part of a chunk that is full of such buffers. So one of 2.1
   * MB takes 4 MB. A buffer that is larger than a chunk is not pooled, and has its exact size.
   */
  public static int bytesTaken(int capacity) {
    if (capacity <= SMALL_BYTES || capacity > CHUNK_BYTES) {
      return capacity;
    }
    int step = Integer.highestOneBit(capacity) / SIZES_PER_DOUBLING;
    int rounded = (capacity + step - 1) / step * step;
    return CHUNK_BYTES / (CHUNK_BYTES / rounded);
  }
}
