package dev.ritsem.base.time;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The pauses between retries: they double from the first to the longest. */
public final class Backoff {
  private static final double JITTER = 0.2;
  private static final int DOUBLINGS_MAX = 30;

  private final long firstMs;
  private final long longestMs;
  private final @Nullable RandomGenerator random;

  /**
   * @param random for a jitter of 20 %, like that of Kafka's clients; null for none
   */
  public Backoff(long firstMs, long longestMs, @Nullable RandomGenerator random) {
    this.firstMs = firstMs;
    this.longestMs = longestMs;
    this.random = random;
  }

  /** Without jitter, and therefore thread-safe. */
  public static Backoff of(Duration first, Duration longest) {
    return new Backoff(first.toMillis(), longest.toMillis(), null);
  }

  /**
   * The pause after consecutive failures.
   *
   * @param failures at least 1
   */
  public long pauseMs(int failures) {
    long doubled = firstMs << Math.min(failures - 1, DOUBLINGS_MAX);
    long bounded = doubled < firstMs ? longestMs : Math.min(doubled, longestMs);
    return random == null
        ? bounded
        : Math.round(bounded * (1 + JITTER * (2 * random.nextDouble() - 1)));
  }

  /** See {@link #pauseMs}. */
  public Duration pause(int failures) {
    return Duration.ofMillis(pauseMs(failures));
  }
}
