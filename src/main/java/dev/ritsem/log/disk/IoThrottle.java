package dev.ritsem.log.disk;

import dev.ritsem.model.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the bytes per second of all work of one kind, for example of all compactions: returns how
 * long to pause after each step. Thread-safe.
 */
public final class IoThrottle {
  private static final double NANOS_PER_S = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;

  /** Bytes ahead of the limit at the last step. In bytes, so that a higher limit counts at once. */
  private double excess;

  private long lastNanos;

  public IoThrottle(Clock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanoTime();
  }

  /**
   * Records bytes that were read or written; returns the pause until the next ones in ms.
   *
   * @param perSecond the rate that is allowed now
   */
  public synchronized long restMs(long bytes, double perSecond) {
    double rate = Math.max(1, perSecond);
    long now = clock.nanoTime();
    excess = Math.max(0, excess - (now - lastNanos) / NANOS_PER_S * rate) + bytes;
    lastNanos = now;
    return (long) (excess / rate * TimeUnit.SECONDS.toMillis(1));
  }
}
