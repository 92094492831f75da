package dev.ritsem.base.concurrent;

import java.lang.Thread.UncaughtExceptionHandler;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells a full heap from one allocation that was too large. The latter concerns the request that
 * caused it; after the former no part of the program can go on.
 */
public final class HeapExhaustion {
  /** The share of a heap's old generation that is in use after a collection when it is full. */
  private static final double FULL = 0.9;

  private HeapExhaustion() {}

  /**
   * Passes an error that a task has caught to the program's default handler if the heap is full.
   * The program decides whether it ends.
   */
  public static void report(@Nullable Throwable error) {
    UncaughtExceptionHandler program = Thread.getDefaultUncaughtExceptionHandler();
    if (program != null && error != null && isCauseOf(error)) {
      program.uncaughtException(Thread.currentThread(), error);
    }
  }

  /** Whether the error is the effect of a full heap. */
  public static boolean isCauseOf(Throwable error) {
    return error instanceof OutOfMemoryError
        && isOldGenerationFullerThan(FULL, MemoryPoolMXBean::getCollectionUsage);
  }

  /** Whether one of the old generation's figures exceeds a share: see {@link Heap}. */
  static boolean isOldGenerationAbove(
      double share, Function<MemoryPoolMXBean, @Nullable MemoryUsage> usage) {
    // This spares a node with enough memory the start of the management beans.
    Runtime jvm = Runtime.getRuntime();
    return jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 2
        && isOldGenerationFullerThan(share, usage);
  }

  private static boolean isOldGenerationFullerThan(
      double share, Function<MemoryPoolMXBean, @Nullable MemoryUsage> usage) {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .anyMatch(pool -> isOldGeneration(pool) && isFullerThan(share, usage.apply(pool)));
  }

  private static boolean isOldGeneration(MemoryPoolMXBean pool) {
    return pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported();
  }

  static boolean isFullerThan(double share, @Nullable MemoryUsage usage) {
    return usage != null && usage.getMax() > 0 && usage.getUsed() > share * usage.getMax();
  }
}
