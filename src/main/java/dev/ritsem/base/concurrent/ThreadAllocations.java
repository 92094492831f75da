package dev.ritsem.base.concurrent;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/** Reads what a thread has allocated, which not every JVM tells. */
final class ThreadAllocations {
  private static final LongSupplier COUNTER = counter();

  private ThreadAllocations() {}

  /** See {@link Heap#allocatedByThisThread}. */
  static long bytes() {
    return COUNTER.getAsLong();
  }

  private static LongSupplier counter() {
    if (ModuleLayer.boot().findModule("jdk.management").isPresent()
        && ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
        && threads.isThreadAllocatedMemorySupported()) {
      return threads::getCurrentThreadAllocatedBytes;
    }
    return () -> -1;
  }
}
