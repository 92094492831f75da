package dev.ritsem.client.internal.state;

import java.time.Duration;
import java.util.List;

/**
 * What the runtime must know about an operator.
 *
 * @param window the parameters that must not change while the state exists
 * @param delay how far the timestamps of its results can be behind its stream time
 */
public record OperatorShape(Kind kind, List<Duration> window, Duration delay) {
  /** What an operator stores for a key. The names are part of the stored state. */
  public enum Kind {
    VALUE,
    WINDOWS,
    SESSIONS,
    JOIN
  }

  String definition() {
    return kind.name() + window;
  }
}
