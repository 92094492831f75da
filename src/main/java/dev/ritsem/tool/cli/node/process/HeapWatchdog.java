package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.concurrent.Heap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Notices a heap that stays full. Such a JVM may collect garbage for hours without an
 * OutOfMemoryError, or throw it where a library ignores it.
 */
final class HeapWatchdog {
  private static final double EXHAUSTED = 0.98;

  /** The memory budget sheds what it can within a second or two. */
  static final int CHECKS_UNTIL_EXIT = 3;

  private final Heap heap;
  private int fullChecks;

  HeapWatchdog(Heap heap) {
    this.heap = heap;
  }

  /** Checks once a second, on a thread that needs nothing else of the node. */
  static void start(Runnable onExhausted) {
    HeapWatchdog watchdog = new HeapWatchdog(Heap.REAL);
    Thread thread =
        new Thread(
            () -> {
              while (!watchdog.isExhausted()) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
              }
              onExhausted.run();
            },
            "ritsem-heap-watchdog");
    thread.setDaemon(true);
    thread.start();
  }

  boolean isExhausted() {
    try {
      if (heap.isFullerThan(EXHAUSTED)) {
        // The figure is that of the last collection, and much may have been freed since.
        heap.collect();
      }
      fullChecks = heap.isFullerThan(EXHAUSTED) ? fullChecks + 1 : 0;
    } catch (OutOfMemoryError e) {
      return true;
    }
    return fullChecks >= CHECKS_UNTIL_EXIT;
  }
}
