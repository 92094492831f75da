package dev.ritsem.base.time;

/**
 * A source of time. Only the composition root uses {@link SystemClock}; tests use a clock that they
 * control.
 */
public interface Clock {
  /** The wall-clock time in milliseconds since the epoch. It can jump in both directions. */
  long nowMs();

  /** Monotonic time in nanoseconds from an arbitrary origin, for measuring durations. */
  long nanoTime();

  /**
   * The time after a delay. People and clients write the largest number for "never", which must not
   * become a time in the past.
   */
  static long later(long time, long delay) {
    long later = time + delay;
    return delay > 0 && later < time ? Long.MAX_VALUE : later;
  }

  /**
   * How long the calling thread has worked; only differences mean something. Takes a system call.
   */
  default long threadCpuNanos() {
    return nanoTime();
  }
}
