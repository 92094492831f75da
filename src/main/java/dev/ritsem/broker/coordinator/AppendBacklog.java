package dev.ritsem.broker.coordinator;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that wait for the log or the replicas in all partitions of a coordinators' topic on
 * this node. One partition may take them all, but cannot keep another from appending a little.
 * Thread-safe.
 */
final class AppendBacklog {
  private static final long ALWAYS_ALLOWED_BYTES = 64 * 1024;
  private static final int PART_OF_THE_BUDGET = 16;

  private final long limit;
  private final AtomicLong total = new AtomicLong();

  /** The part of one partition. Not thread-safe. */
  final class Part {
    private long bytes;

    void resize(long size) {
      if (size != bytes) {
        total.addAndGet(size - bytes);
        bytes = size;
      }
    }

    /** Whether further requests must be refused. */
    boolean isFull() {
      return bytes > ALWAYS_ALLOWED_BYTES && total.get() > limit;
    }

    /** Whether a write may be added. Otherwise each partition could hold a large one. */
    boolean hasRoomFor(long more) {
      return more <= ALWAYS_ALLOWED_BYTES || total.get() <= limit;
    }
  }

  AppendBacklog(long budgetBytes) {
    this.limit = budgetBytes / PART_OF_THE_BUDGET;
  }
}
