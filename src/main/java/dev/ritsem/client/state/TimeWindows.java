package dev.ritsem.client.state;

import java.time.Duration;

/**
 * Windows of a fixed size that start at multiples of the advance since 1970.
 *
 * @param grace how long a window accepts out-of-order records after its end
 * @param earlyResults whether each record also emits the current results of its windows
 */
public record TimeWindows(Duration size, Duration advance, Duration grace, boolean earlyResults) {
  public TimeWindows {
    StateArguments.checkDuration("window size", size, 1);
    StateArguments.checkDuration("advance", advance, 1, size.toMillis());
    StateArguments.checkDuration("grace period", grace, 0);
  }

  /** Windows that do not overlap. */
  public static TimeWindows tumbling(Duration size, Duration grace) {
    return hopping(size, size, grace);
  }

  /** Windows that overlap: each record is in {@code size / advance} of them. */
  public static TimeWindows hopping(Duration size, Duration advance, Duration grace) {
    return new TimeWindows(size, advance, grace, false);
  }

  /** Returns a copy that also emits a window's current result after each of its records. */
  public TimeWindows withEarlyResults() {
    return new TimeWindows(size, advance, grace, true);
  }
}
