package dev.ritsem.base.limit;

import java.time.Duration;

/**
 * A limit of bytes per second. The balance may become negative, so one transfer can be larger than
 * the bucket. The rate is an argument, so a changed setting also applies to the existing debt.
 * Thread-safe; does not block.
 */
public final class TokenBucket {
  private static final double NANOS_PER_S = 1e9;
  private static final double MS_PER_S = 1e3;

  private final double burstSeconds;

  /** In bytes; NaN before the first use. Guarded by this, like the time. */
  private double balance = Double.NaN;

  private long refilledNanos;

  /**
   * @param burst how much unused time the bucket saves up; it starts full
   */
  public TokenBucket(Duration burst) {
    this.burstSeconds = burst.toNanos() / NANOS_PER_S;
  }

  /** The bytes that may be transferred now. */
  public synchronized long available(double perSecond, long nowNanos) {
    refill(perSecond, nowNanos);
    return (long) Math.max(0, balance);
  }

  /** Records transferred bytes. */
  public synchronized void take(long bytes, double perSecond, long nowNanos) {
    refill(perSecond, nowNanos);
    balance -= (double) bytes;
  }

  /**
   * Records transferred bytes, and returns the time until the debt is paid off at a rate of at
   * least one byte per second.
   */
  public synchronized long pauseMsAfter(long bytes, double perSecond, long nowNanos) {
    double rate = Math.max(1, perSecond);
    take(bytes, rate, nowNanos);
    return (long) (Math.max(0, -balance) / rate * MS_PER_S);
  }

  private void refill(double perSecond, long nowNanos) {
    double capacity = burstSeconds == 0 ? 0 : perSecond * burstSeconds;
    if (Double.isNaN(balance)) {
      balance = capacity;
      refilledNanos = nowNanos;
    }
    // Threads can arrive in a different order than they read the clock.
    long passed = nowNanos - refilledNanos;
    if (passed > 0) {
      balance += perSecond * (double) passed / NANOS_PER_S;
      refilledNanos = nowNanos;
    }
    balance = Math.min(capacity, balance);
  }
}
