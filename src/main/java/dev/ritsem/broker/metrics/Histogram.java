package dev.ritsem.broker.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The distribution of the values of the last one to two minutes, and the number of all values, like
 * Kafka's histograms. Values are counted in buckets that are at most a sixteenth of their value
 * wide. Each thread that records values has a {@link Recorder} of its own.
 */
public final class Histogram {
  private static final int SUB_BUCKET_BITS = 4;

  /** Larger values count as this one: with microseconds, more than an hour. */
  private static final long VALUE_MAX = (1L << 32) - 1;

  private static final int BUCKETS = bucket(VALUE_MAX) + 1;
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final double unit;
  private final List<Recorder> recorders = new CopyOnWriteArrayList<>();

  // Guarded by this: the counts when the last two windows began.
  private long[] lastWindow = new long[BUCKETS];
  private long[] windowBefore = lastWindow;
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

  /** Records the values of one thread. */
  public static final class Recorder {
    private final CountArray counts = new CountArray(BUCKETS);

    private Recorder() {}

    public void record(long value) {
      counts.add(bucket(Math.max(0, Math.min(value, VALUE_MAX))), 1);
    }
  }

  /** A recorder for one more thread. */
  public Recorder newRecorder() {
    Recorder recorder = new Recorder();
    recorders.add(recorder);
    return recorder;
  }

  /** The number of all values since the start. */
  public long count() {
    long count = 0;
    for (long bucket : all()) {
      count += bucket;
    }
    return count;
  }

  /** Begins a new window if the current one is a minute old; called every few seconds. */
  public synchronized void sample(long nanoTime) {
    if (!sampled || nanoTime - windowNanos >= WINDOW_NANOS) {
      windowBefore = lastWindow;
      lastWindow = sampled ? all() : lastWindow;
      windowNanos = nanoTime;
      sampled = true;
    }
  }

  /** The distribution now. */
  public synchronized Distribution recent() {
    long[] counts = all();
    for (int i = 0; i < BUCKETS; i++) {
      counts[i] -= windowBefore[i];
    }
    return new Distribution(counts, unit);
  }

  private long[] all() {
    long[] sums = new long[BUCKETS];
    for (Recorder recorder : recorders) {
      for (int i = 0; i < BUCKETS; i++) {
        sums[i] += recorder.counts.get(i);
      }
    }
    return sums;
  }

  /** Values below 32 have a bucket each; then each power of two has 16 buckets. */
  private static int bucket(long value) {
    int shift = Math.max(0, Long.SIZE - SUB_BUCKET_BITS - 1 - Long.numberOfLeadingZeros(value));
    return (shift << SUB_BUCKET_BITS) + (int) (value >>> shift);
  }

  /** The middle of a bucket. */
  private static double valueOf(int bucket) {
    int shift = Math.max(0, (bucket >>> SUB_BUCKET_BITS) - 1);
    long first = ((long) bucket - ((long) shift << SUB_BUCKET_BITS)) << shift;
    return first + ((1L << shift) - 1) / 2.0;
  }

  /** Values at one moment. All of them are NaN if there was no value lately. */
  public static final class Distribution {
    private final long[] counts;
    private final double unit;
    private final long total;

    private Distribution(long[] counts, double unit) {
      this.counts = counts;
      this.unit = unit;
      long sum = 0;
      for (long count : counts) {
        sum += count;
      }
      this.total = sum;
    }

    /**
     * The value that a share of all values does not exceed.
     *
     * @param share 0 for the smallest value, 1 for the largest
     */
    public double quantile(double share) {
      long rank = Math.max(1, (long) Math.ceil(share * total));
      long seen = 0;
      for (int i = 0; i < counts.length; i++) {
        seen += counts[i];
        if (seen >= rank) {
          return valueOf(i) * unit;
        }
      }
      return Double.NaN;
    }

    public double mean() {
      double sum = 0;
      for (int i = 0; i < counts.length; i++) {
        sum += counts[i] * valueOf(i);
      }
      return total == 0 ? Double.NaN : sum / total * unit;
    }

    public double standardDeviation() {
      double mean = mean();
      double squares = 0;
      for (int i = 0; i < counts.length; i++) {
        double distance = valueOf(i) * unit - mean;
        squares += counts[i] == 0 ? 0 : counts[i] * distance * distance;
      }
      return total == 0 ? Double.NaN : Math.sqrt(squares / total);
    }
  }
}
