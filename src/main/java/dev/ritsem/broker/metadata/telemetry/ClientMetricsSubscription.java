package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientPattern;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A resource of type {@code client-metrics}: what is subscribed, how often, and of which clients.
 *
 * @param configs as given; those that are missing have their default
 */
public record ClientMetricsSubscription(String name, Map<String, String> configs) {
  /** Prefixes of metric names, or {@code *}. */
  public static final String METRICS = "metrics";

  /** The time between two pushes. */
  public static final String INTERVAL_MS = "interval.ms";

  /** Which clients: pairs of an attribute and a regular expression, all of which must match. */
  public static final String MATCH = "match";

  /** The values of configs that are not set. */
  public static final Map<String, String> DEFAULTS =
      Map.of(METRICS, "", INTERVAL_MS, "300000", MATCH, "");

  /** Size of an expression: it is matched whenever a client asks for its subscription. */
  private static final int PATTERN_SIZE_MAX = 1_000;

  private static final int INTERVAL_MS_MIN = 100;
  private static final int INTERVAL_MS_MAX = 3_600_000;

  private static final Set<String> ATTRIBUTES =
      Set.of(
          "client_instance_id",
          "client_id",
          "client_software_name",
          "client_software_version",
          "client_source_address",
          "client_source_port");

  public ClientMetricsSubscription {
    configs = java.util.Collections.unmodifiableMap(new TreeMap<>(configs));
  }

  public List<String> metrics() {
    return elements(value(METRICS));
  }

  public int intervalMs() {
    return Integer.parseInt(value(INTERVAL_MS));
  }

  /** Expressions by attribute; a client matches if all of them match. */
  public Map<String, ClientPattern> match() {
    Map<String, ClientPattern> patterns = new LinkedHashMap<>();
    for (String pair : elements(value(MATCH))) {
      String[] parts = pair.split("=", -1);
      if (parts.length != 2 || !ATTRIBUTES.contains(parts[0].trim())) {
        throw illegal(pair);
      }
      try {
        patterns.put(parts[0].trim(), ClientPattern.compile(parts[1].trim(), PATTERN_SIZE_MAX));
      } catch (WireException e) {
        throw illegal(pair);
      }
    }
    return patterns;
  }

  int patternCount() {
    return elements(value(MATCH)).size();
  }

  int characters() {
    return configs.values().stream().mapToInt(String::length).sum();
  }

  private static WireException illegal(String pair) {
    return new WireException(ErrorCode.INVALID_CONFIG, "Illegal client matching pattern: " + pair);
  }

  private String value(String key) {
    return configs.getOrDefault(key, DEFAULTS.getOrDefault(key, ""));
  }

  static List<String> elements(String list) {
    return Arrays.stream(list.split(",", -1))
        .map(String::trim)
        .filter(element -> !element.isEmpty())
        .toList();
  }

  /**
   * Refuses what Kafka refuses.
   *
   * @throws WireException INVALID_REQUEST or INVALID_CONFIG
   */
  void validate() {
    if (name.isEmpty()) {
      throw WireException.invalidRequest("Subscription name can't be empty");
    }
    for (String key : configs.keySet()) {
      if (!DEFAULTS.containsKey(key)) {
        throw WireException.invalidRequest("Unknown client metrics configuration: " + key);
      }
    }
    int interval;
    try {
      interval = intervalMs();
    } catch (NumberFormatException e) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG,
          "Invalid value %s for configuration %s: Not a number of type INT"
              .formatted(value(INTERVAL_MS), INTERVAL_MS));
    }
    if (interval < INTERVAL_MS_MIN || interval > INTERVAL_MS_MAX) {
      throw WireException.invalidRequest(
          "Invalid value %s for %s, interval must be between 100 and 3600000 (1 hour)"
              .formatted(interval, INTERVAL_MS));
    }
    var _ = match();
  }
}
