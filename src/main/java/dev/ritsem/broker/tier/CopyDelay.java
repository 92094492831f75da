package dev.ritsem.broker.tier;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.RemoteLogState.Delay;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Since when, and why, nothing of a partition is copied. One thread at a time changes it. */
final class CopyDelay {
  private final Clock clock;
  private volatile @Nullable Cause cause;

  private record Cause(long sinceNanos, String reason, String next) {}

  CopyDelay(Clock clock) {
    this.clock = clock;
  }

  /** Notes that a segment was copied, or that none is due. */
  void end() {
    cause = null;
  }

  /**
   * Notes the newest cause.
   *
   * @param reason completes "nothing is copied, because"
   * @param next what to do about it
   */
  void because(String reason, String next) {
    Cause before = cause;
    cause = new Cause(before == null ? clock.nanoTime() : before.sinceNanos(), reason, next);
  }

  /** Null if copies go on. */
  @Nullable Delay now() {
    Cause known = cause;
    return known == null
        ? null
        : new Delay(
            TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - known.sinceNanos()),
            known.reason(),
            known.next());
  }
}
