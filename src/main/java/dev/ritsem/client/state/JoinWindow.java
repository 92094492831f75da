package dev.ritsem.client.state;

import java.time.Duration;

/**
 * The window of a join of two streams.
 *
 * @param difference how far apart the timestamps of two partners may be, inclusive
 * @param grace how much longer a record waits for an out-of-order partner
 */
public record JoinWindow(Duration difference, Duration grace) {
  public JoinWindow {
    StateArguments.checkDuration("time difference", difference, 0);
    StateArguments.checkDuration("grace period", grace, 0);
  }
}
