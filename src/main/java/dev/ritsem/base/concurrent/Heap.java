package dev.ritsem.base.concurrent;

import java.lang.management.MemoryPoolMXBean;

/** The heap of a JVM, as far as a node watches it. Tests replace it. */
public interface Heap {
  /** Above this share of the heap after a collection, the budget's estimates cannot be trusted. */
  double NEARLY_FULL = 0.85;

  /** The heap of this JVM. */
  Heap REAL =
      new Heap() {
        @Override
        public boolean isFullerThan(double share) {
          return HeapExhaustion.isOldGenerationAbove(share, MemoryPoolMXBean::getCollectionUsage);
        }

        @Override
        public boolean isFullerWithGarbageThan(double share) {
          return HeapExhaustion.isOldGenerationAbove(share, MemoryPoolMXBean::getUsage);
        }

        @Override
        public long allocatedByThisThread() {
          return ThreadAllocations.bytes();
        }

        @Override
        public void collect() {
          System.gc();
        }
      };

  /** Whether the last full collection has left more than this share in use, from 0 to 1. */
  boolean isFullerThan(double share);

  /** Whether more than this share is in use now, including what a full collection would free. */
  boolean isFullerWithGarbageThan(double share);

  /** The bytes that the current thread has ever allocated; always -1 if the JVM does not tell. */
  long allocatedByThisThread();

  /** Runs a full collection. Blocks. */
  void collect();
}
