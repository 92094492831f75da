package dev.ritsem.broker.tier;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.metrics.RateMeter;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The node's limit for the bytes per second that it copies to, or reads from, the remote storage. A
 * transfer begins as soon as the ones before it conform to the limit, so it can be larger than the
 * bytes of a second. Thread-safe; does not block.
 */
final class TransferLimit {
  private final TokenBucket bucket = new TokenBucket(Duration.ZERO);
  private final Clock clock;
  private final Supplier<Settings> settings;
  private final Setting<Long> bytesPerSecond;
  private final LongAdder begun = new LongAdder();
  private final RateMeter rate = new RateMeter(begun::sum);

  /** In ms; only of transfers that had to wait. */
  private final Histogram waits = new Histogram(1);

  private final Histogram.Recorder waitRecorder = waits.newRecorder();

  TransferLimit(Clock clock, Supplier<Settings> settings, Setting<Long> bytesPerSecond) {
    this.clock = clock;
    this.settings = settings;
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Begins a transfer.
   *
   * @return 0 if it may begin; otherwise the ms until the next attempt, and nothing was counted
   */
  synchronized long begin(long bytes) {
    double allowed = settings.get().get(bytesPerSecond);
    long now = clock.nanoTime();
    long waitMs = bucket.pauseMsAfter(0, allowed, now);
    if (waitMs == 0) {
      bucket.take(bytes, allowed, now);
      begun.add(bytes);
    } else {
      waitRecorder.record(waitMs);
    }
    return waitMs;
  }

  RateMeter rate() {
    return rate;
  }

  /** How long transfers had to wait, in ms. */
  Histogram waits() {
    return waits;
  }

  /** Brings the metrics up to date. */
  void sample(long nanoTime) {
    rate.sample(nanoTime);
    waits.sample(nanoTime);
  }
}
