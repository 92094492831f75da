package dev.ritsem.broker.server.quota;

import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.Rate;

/**
 * How much the clients that share a quota have used of it in the sliding window. Thread-safe:
 * connections of these clients are on several event loops.
 */
final class QuotaUsage {
  private static final MetricConfig OF_THROTTLE_TIMES = new MetricConfig();

  private final MetricConfig window;
  private final Rate rate = new Rate();
  private final Avg throttleTimes = new Avg();
  private double limit;
  private long lastUsedMs;

  /** Whether connections must look for a new one: this one was idle, or too many were in use. */
  private volatile boolean dropped;

  QuotaUsage(MetricConfig window, double limit, long nowMs) {
    this.window = window;
    this.limit = limit;
    this.lastUsedMs = nowMs;
  }

  synchronized void limit(double perSecond) {
    limit = perSecond;
  }

  synchronized double limit() {
    return limit;
  }

  /** Adds an amount, or takes it back if it is negative. */
  synchronized void add(double amount, long nowMs) {
    rate.record(window, amount, nowMs);
    lastUsedMs = nowMs;
  }

  /** How long nothing must be added until the rate is at the limit again; 0 if it is below. */
  synchronized int throttleMs(long nowMs) {
    double measured = rate.measure(window, nowMs);
    return measured <= limit
        ? 0
        : (int)
            Math.min(
                Integer.MAX_VALUE,
                Math.round((measured - limit) / limit * rate.windowSize(window, nowMs)));
  }

  /** Adds an amount and returns the throttle time of the client. */
  synchronized int charge(double amount, long nowMs) {
    add(amount, nowMs);
    return throttleMs(nowMs);
  }

  synchronized void throttled(int throttleMs, long nowMs) {
    throttleTimes.record(OF_THROTTLE_TIMES, throttleMs, nowMs);
  }

  synchronized double perSecond(long nowMs) {
    return rate.measure(window, nowMs);
  }

  /** The average of the last minute in ms; NaN if there was none. */
  synchronized double throttleTime(long nowMs) {
    return throttleTimes.measure(OF_THROTTLE_TIMES, nowMs);
  }

  synchronized long lastUsedMs() {
    return lastUsedMs;
  }

  void drop() {
    dropped = true;
  }

  boolean isDropped() {
    return dropped;
  }
}
