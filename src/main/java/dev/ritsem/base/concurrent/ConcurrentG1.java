package dev.ritsem.base.concurrent;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import org.jspecify.annotations.Nullable;

/**
 * G1 with {@code -XX:+ExplicitGCInvokesConcurrent}, which the launcher chooses for a large heap
 * because a full collection would stop the node for seconds. There {@link System#gc} only marks
 * what is live and frees empty regions. The young collections that follow compact the others.
 */
final class ConcurrentG1 {
  /** By default, G1 prepares in one young collection and compacts in up to eight. */
  private static final int YOUNG_COLLECTIONS_MAX = 9;

  private static final int GARBAGE_BYTES = 64 << 10;

  /** Only written, so that the compiler cannot remove the allocations. */
  @SuppressWarnings("UnusedVariable")
  private static volatile byte @Nullable [] garbage;

  private ConcurrentG1() {}

  /** Whether the pool is the old generation of such a collector. */
  static boolean manages(MemoryPoolMXBean pool) {
    return pool.getName().equals("G1 Old Gen")
        && ModuleLayer.boot().findModule("jdk.management").isPresent()
        && Boolean.parseBoolean(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("ExplicitGCInvokesConcurrent")
                .getValue());
  }

  /**
   * Causes those young collections. An idle node would not have any for hours, and the JVM has no
   * call that requests one. One that frees nothing of the old generation need not be the last.
   */
  static void compact() {
    for (int done = 0; done < YOUNG_COLLECTIONS_MAX; done++) {
      fillYoungGeneration();
    }
  }

  private static void fillYoungGeneration() {
    long before = collections();
    while (collections() == before) {
      garbage = new byte[GARBAGE_BYTES];
    }
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }
}
