package dev.ritsem.broker.metrics;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A count with the values that Kafka's meters have beside it: events per second, as averages that
 * decay over 1, 5 and 15 minutes. Counting itself is the caller's. Thread-safe.
 */
public final class RateMeter {
  private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier count;
  private volatile double oneMinuteRate;
  private volatile double fiveMinuteRate;
  private volatile double fifteenMinuteRate;
  private volatile double meanRate;

  // Guarded by this.
  private boolean sampled;
  private long firstNanos;
  private long lastNanos;
  private long lastCount;

  public RateMeter(LongSupplier count) {
    this.count = count;
  }

  public long count() {
    return count.getAsLong();
  }

  public double oneMinuteRate() {
    return oneMinuteRate;
  }

  public double fiveMinuteRate() {
    return fiveMinuteRate;
  }

  public double fifteenMinuteRate() {
    return fifteenMinuteRate;
  }

  /** Events per second since the first sample. */
  public double meanRate() {
    return meanRate;
  }

  /** Brings the averages up to date; called every few seconds. */
  public synchronized void sample(long nanoTime) {
    long now = count.getAsLong();
    if (!sampled) {
      sampled = true;
      firstNanos = nanoTime;
    } else if (nanoTime > lastNanos) {
      double seconds = (nanoTime - lastNanos) / NANOS_PER_SECOND;
      double perSecond = (now - lastCount) / seconds;
      oneMinuteRate = decayed(oneMinuteRate, perSecond, seconds, 1);
      fiveMinuteRate = decayed(fiveMinuteRate, perSecond, seconds, 5);
      fifteenMinuteRate = decayed(fifteenMinuteRate, perSecond, seconds, 15);
      meanRate = now / ((nanoTime - firstNanos) / NANOS_PER_SECOND);
    }
    lastNanos = nanoTime;
    lastCount = now;
  }

  private static double decayed(double average, double perSecond, double seconds, int minutes) {
    double weight = -Math.expm1(-seconds / TimeUnit.MINUTES.toSeconds(minutes));
    return average + weight * (perSecond - average);
  }
}
