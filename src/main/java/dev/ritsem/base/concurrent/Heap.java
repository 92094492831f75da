package dev.ritsem.base.concurrent;

import java.lang.management.ManagementFactory;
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
          // G1 does not update its figure after a collection that finds nothing to compact.
          return HeapExhaustion.isOldGenerationAbove(
              share,
              pool -> ConcurrentG1.manages(pool) ? pool.getUsage() : pool.getCollectionUsage());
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
          if (ManagementFactory.getMemoryPoolMXBeans().stream().anyMatch(ConcurrentG1::manages)) {
            ConcurrentG1.compact();
          }
        }
      };

  /**
   * Whether the last collection of the old generation has left more than this share in use, from 0
   * to 1. With {@link ConcurrentG1}, whether G1 has failed to keep it below that share.
   */
  boolean isFullerThan(double share);

  /** Whether more than this share is in use now, including what a collection would free. */
  boolean isFullerWithGarbageThan(double share);

  /** The bytes that the current thread has ever allocated; always -1 if the JVM does not tell. */
  long allocatedByThisThread();

  /** Collects the whole heap. Blocks, for seconds if the heap is large. */
  void collect();
}
