package dev.ritsem.broker.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts events and their rate over the last {@value #SAMPLES} calls of {@link Metrics#sample};
 * counting itself does not read the clock. Thread-safe.
 */
public final class Meter {
  private static final int SAMPLES = 3;

  private final LongAdder count = new LongAdder();

  /** The newest last; at most one more than {@link #SAMPLES}. Guarded by this. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private volatile double perSecond;

  private record Sample(long nanoTime, long count) {}

  Meter() {}

  public void mark() {
    count.increment();
  }

  public void mark(long events) {
    count.add(events);
  }

  /** Events since the start. */
  public long count() {
    return count.sum();
  }

  public double perSecond() {
    return perSecond;
  }

  synchronized void sample(long nanoTime) {
    Sample now = new Sample(nanoTime, count.sum());
    Sample first = samples.isEmpty() ? new Sample(nanoTime, 0) : samples.getFirst();
    long nanos = now.nanoTime() - first.nanoTime();
    perSecond =
        nanos <= 0
            ? 0
            : (now.count() - first.count()) * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
    samples.addLast(now);
    if (samples.size() > SAMPLES) {
      samples.removeFirst();
    }
  }
}
