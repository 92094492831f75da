package dev.ritsem.client.internal.diagnostics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How the lag of one group has moved in the last minute. Two readings in a row say little: members
 * commit every few seconds, and meanwhile the lag of a group that keeps up grows. Thread-safe.
 */
final class LagTrend {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Between two samples, so that very many groups need little memory. */
  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long PASSED_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  /** Younger records are not late: their group may commit them soon. */
  private static final long LATE_S = 60;

  /** The oldest first; only the first one may be older than the window. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private record Sample(long nanos, long lag) {}

  /**
   * Seconds until nothing is left, at the pace of the last minute; {@link GroupLag#NEVER} if
   * records are late and do not become fewer, null if not known.
   *
   * @param ageSeconds of the oldest unread record; null if not known
   */
  synchronized @Nullable Long catchUpSeconds(long nanos, long lag, @Nullable Long ageSeconds) {
    Sample before = reference(nanos);
    Sample last = samples.peekLast();
    if (last == null || nanos - last.nanos() >= STEP_NANOS) {
      samples.addLast(new Sample(nanos, lag));
    }
    if (before == null || nanos - before.nanos() < PASSED_NANOS_MIN || lag == 0) {
      return null;
    }
    long gained = before.lag() - lag;
    if (gained <= 0) {
      return ageSeconds != null && ageSeconds >= LATE_S ? Long.valueOf(GroupLag.NEVER) : null;
    }
    double passed = (nanos - before.nanos()) / (double) TimeUnit.SECONDS.toNanos(1);
    return Math.round(lag * passed / gained);
  }

  /** The newest sample from before the window, or else the oldest one. */
  private @Nullable Sample reference(long nanos) {
    Sample oldest = samples.pollFirst();
    Sample next = samples.peekFirst();
    while (next != null && nanos - next.nanos() >= WINDOW_NANOS) {
      oldest = samples.pollFirst();
      next = samples.peekFirst();
    }
    if (oldest != null) {
      samples.addFirst(oldest);
    }
    return oldest;
  }
}
