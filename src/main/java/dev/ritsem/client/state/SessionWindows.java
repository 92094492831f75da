package dev.ritsem.client.state;

import java.time.Duration;

/**
 * Windows of records that are at most a gap apart.
 *
 * @param grace how long a session accepts out-of-order records after its gap
 * @param earlyResults whether each record also emits the current result of its session
 */
public record SessionWindows(Duration gap, Duration grace, boolean earlyResults) {
  public SessionWindows {
    StateArguments.checkDuration("gap", gap, 0);
    StateArguments.checkDuration("grace period", grace, 0);
  }

  /** Sessions that are emitted only when they close. */
  public SessionWindows(Duration gap, Duration grace) {
    this(gap, grace, false);
  }

  /**
   * Returns a copy that also emits a session's current result after each of its records. It
   * replaces the earlier results that lie within its start and end.
   */
  public SessionWindows withEarlyResults() {
    return new SessionWindows(gap, grace, true);
  }
}
