package dev.ritsem.client.state;

import dev.ritsem.client.internal.state.KeyedState;
import java.time.Duration;

/** The checks of names and durations. */
final class StateArguments {
  static final String NAME_PATTERN = "[\\w.-]{1,100}";
  static final String NAME_RULE = "1 to 100 letters, digits, dots, hyphens or underscores";

  private StateArguments() {}

  static void checkName(String name) {
    if (!name.matches(NAME_PATTERN)) {
      throw new IllegalArgumentException("The name '%s' must have %s".formatted(name, NAME_RULE));
    }
  }

  static void checkDuration(String what, Duration value, long minMs) {
    checkDuration(what, value, minMs, KeyedState.TIME_MAX_MS);
  }

  static void checkDuration(String what, Duration value, long minMs, long maxMs) {
    if (value.compareTo(Duration.ofMillis(minMs)) < 0
        || value.compareTo(Duration.ofMillis(maxMs)) > 0) {
      throw new IllegalArgumentException(
          "The %s must be between %s and %s ms, but is %s".formatted(what, minMs, maxMs, value));
    }
  }
}
