package dev.ritsem.wire.transport;

import io.netty.buffer.PooledByteBufAllocator;

/** The pool of direct memory for sockets, and what a buffer takes of it. */
public final class DirectPool {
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

  private DirectPool() {}

  static PooledByteBufAllocator create(int loops) {
    return new PooledByteBufAllocator(
        true, 0, loops, PAGE_BYTES, CHUNK_ORDER, CACHED_BUFFERS, CACHED_BUFFERS, false);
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
