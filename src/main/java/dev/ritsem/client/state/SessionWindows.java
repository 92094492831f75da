package dev.ritsem.client.state;

import java.time.Duration;

/**
 * Windows of records that are at most a gap apart.
 *
 * @param grace how long a session accepts out-of-order records after its gap
 */
public record SessionWindows(Duration gap, Duration grace) {
  public SessionWindows {
    StateArguments.checkDuration("gap", gap, 0);
    StateArguments.checkDuration("grace period", grace, 0);
  }
}
