package dev.ritsem.broker.server.telemetry;

import dev.ritsem.base.limit.ClientPattern;
import java.util.Map;

/**
 * A client as subscriptions see it.
 *
 * @param attributes the values that a subscription can match, by name
 */
public record TelemetryClient(Map<String, String> attributes) {
  /** Longer values match no pattern, because clients choose them, and the event loop matches. */
  static final int MATCHED_CHARACTERS_MAX = 1_000;

  public TelemetryClient {
    attributes = Map.copyOf(attributes);
  }

  boolean matches(Map<String, ClientPattern> patterns) {
    return patterns.entrySet().stream()
        .allMatch(pattern -> {
          String value = attributes.getOrDefault(pattern.getKey(), "");
          return value.length() <= MATCHED_CHARACTERS_MAX && pattern.getValue().matches(value);
        });
  }
}
