package dev.ritsem.broker.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AbstractHistogram;
import org.jspecify.annotations.Nullable;

/**
 * The distribution of the values of the last one to two minutes, and the number of all values, like
 * Kafka's histograms. HdrHistogram counts them in buckets that are at most a sixteenth of their
 * value wide. Each event loop has a {@link Recorder} of its own, so that loops do not contend.
 */
public final class Histogram {
  /** Larger values count as this one: with microseconds, more than an hour. */
  private static final long VALUE_MAX = (1L << 32) - 1;

  private static final int SIGNIFICANT_DIGITS = 1;
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final double unit;
  private final List<Recorder> recorders = new CopyOnWriteArrayList<>();

  // Guarded by this.
  private AbstractHistogram window = empty();
  private AbstractHistogram lastWindow = empty();
  private long count;
  private long windowNanos;
  private boolean sampled;

  /**
   * @param unit the recorded values are multiplied with it when they are read
   */
  public Histogram(double unit) {
    this.unit = unit;
  }

  /** Records durations in microseconds that are shown in milliseconds, as in Kafka. */
  public static Histogram ofMicros() {
    return new Histogram(1.0 / TimeUnit.MILLISECONDS.toMicros(1));
  }

  /** Records values without waiting. Thread-safe. */
  public static final class Recorder {
    private final org.HdrHistogram.Recorder values =
        new org.HdrHistogram.Recorder(VALUE_MAX, SIGNIFICANT_DIGITS);

    /** The values that were collected last, whose memory is used again. */
    private org.HdrHistogram.@Nullable Histogram collected;

    private Recorder() {}

    public void record(long value) {
      values.recordValue(Math.max(0, Math.min(value, VALUE_MAX)));
    }

    private AbstractHistogram collect() {
      collected = values.getIntervalHistogram(collected);
      return collected;
    }
  }

  /** A recorder for one more thread. */
  public Recorder newRecorder() {
    Recorder recorder = new Recorder();
    recorders.add(recorder);
    return recorder;
  }

  /** The number of all values since the start. */
  public synchronized long count() {
    collect();
    return count;
  }

  /** Begins a new window if the current one is a minute old; called every few seconds. */
  public synchronized void sample(long nanoTime) {
    if (!sampled) {
      sampled = true;
      windowNanos = nanoTime;
    } else if (nanoTime - windowNanos >= WINDOW_NANOS) {
      collect();
      lastWindow = window;
      window = empty();
      windowNanos = nanoTime;
    }
  }

  /** The distribution now. */
  public synchronized Distribution recent() {
    collect();
    AbstractHistogram values = window.copy();
    values.add(lastWindow);
    return new Distribution(values, unit);
  }

  private void collect() {
    for (Recorder recorder : recorders) {
      AbstractHistogram added = recorder.collect();
      window.add(added);
      count += added.getTotalCount();
    }
  }

  private static AbstractHistogram empty() {
    return new org.HdrHistogram.Histogram(VALUE_MAX, SIGNIFICANT_DIGITS);
  }

  /** Values at one moment. All of them are NaN if there was no value lately. Not thread-safe. */
  public static final class Distribution {
    private final AbstractHistogram values;
    private final double unit;

    private Distribution(AbstractHistogram values, double unit) {
      this.values = values;
      this.unit = values.getTotalCount() == 0 ? Double.NaN : unit;
    }

    /**
     * The value that a share of all values does not exceed.
     *
     * @param share 0 for the smallest value, 1 for the largest
     */
    public double quantile(double share) {
      return values.medianEquivalentValue(values.getValueAtPercentile(100 * share)) * unit;
    }

    public double mean() {
      return values.getMean() * unit;
    }

    public double standardDeviation() {
      return values.getStdDeviation() * unit;
    }
  }
}
