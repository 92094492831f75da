package dev.ritsem.wire.protocol;

import dev.ritsem.base.time.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time for reading one message, during which the other connections of the event loop
 * wait. A regular message with 100,000 fields takes 5 ms. But the process may stand still, for a
 * garbage collection or a CPU limit, so the time that has passed only raises a suspicion. From then
 * on the processor time of the thread counts, which is expensive to read.
 */
final class ReadingTime {
  /**
   * Enough for 4,000 replica assignments on a node that has just started, and too little to make
   * the event loop count as stalled.
   */
  static final long NANOS_MAX = 500_000_000L;

  private static final long BETWEEN_READINGS_NANOS = 10_000_000L;

  private final Clock clock;
  private @Nullable Long nextReadingAt;
  private @Nullable Long workedWhenSuspected;

  ReadingTime(Clock clock) {
    this.clock = clock;
  }

  /** The first call starts the time. Once true, it stays so. */
  boolean isUsedUp() {
    long now = clock.nanoTime();
    if (nextReadingAt == null) {
      nextReadingAt = now + BETWEEN_READINGS_NANOS;
    }
    if (now - nextReadingAt < 0) {
      return false;
    }
    long worked = clock.threadCpuNanos();
    if (workedWhenSuspected == null) {
      workedWhenSuspected = worked;
    }
    if (worked - workedWhenSuspected > NANOS_MAX) {
      return true;
    }
    nextReadingAt = now + BETWEEN_READINGS_NANOS;
    return false;
  }
}
