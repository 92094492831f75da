package dev.ritsem.broker.server;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/** How busy an event loop is, by the processor time of its thread. Thread-safe. */
final class EventLoopLoad {
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Future<Long> threadId;

  // Guarded by this.
  private long lastNanos;
  private long lastCpuNanos;

  /** NaN before the first sample. */
  private volatile double idle = Double.NaN;

  /**
   * @param nanoTime now, soon after the loop has started
   */
  EventLoopLoad(EventLoop loop, long nanoTime) {
    this.lastNanos = nanoTime;
    this.threadId = loop.submit(() -> Thread.currentThread().threadId());
  }

  /** The share of time in which the thread did nothing, between the last two samples. */
  double idle() {
    return idle;
  }

  synchronized void sample(long nanoTime) {
    if (!threadId.isSuccess() || !threads.isThreadCpuTimeSupported()) {
      return;
    }
    long cpuNanos = threads.getThreadCpuTime(threadId.getNow());
    if (cpuNanos >= 0 && nanoTime > lastNanos) {
      double busy = (double) (cpuNanos - lastCpuNanos) / (nanoTime - lastNanos);
      idle = Math.max(0, 1 - busy);
    }
    lastCpuNanos = cpuNanos;
    lastNanos = nanoTime;
  }
}
