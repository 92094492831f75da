package dev.ritsem.base.config;

import java.util.List;

/**
 * Settings of Kafka that are accepted and checked but have no effect, so that Kafka's files work
 * unchanged. A feature that implements one declares it and removes it here.
 */
public final class ReservedSettings {
  private static final String FETCHES =
      "followers fetch over dedicated connections and receive new records immediately";
  private static final String NO_WINDOWS = "replication throttles do not use sample windows";

  private ReservedSettings() {}

  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "Validated but ignored",
        "Accepted for compatibility with Kafka configuration files. At startup, the node logs"
            + " which of these settings it ignores, and why.",
        List.of(
            number("replica.fetch.min.bytes", 1, 0, "bytes")
                .documentation("Minimum size of a response to a follower.")
                .withoutEffect(FETCHES)
                .build(),
            number("replica.fetch.wait.max.ms", 500, 0, "ms")
                .documentation("How long a follower's request may wait for data.")
                .withoutEffect(FETCHES)
                .build(),
            number("replica.fetch.backoff.ms", 1_000, 0, "ms")
                .documentation("How long a follower waits after a failed request.")
                .withoutEffect(FETCHES)
                .build(),
            number("replica.socket.timeout.ms", 30_000, 1, "ms")
                .documentation("How long a follower waits for a response.")
                .withoutEffect(FETCHES)
                .build(),
            number("replica.socket.receive.buffer.bytes", 65_536, -1, "bytes")
                .documentation(
                    "Receive buffer size of a follower's socket; -1 uses the operating system's"
                        + " default.")
                .withoutEffect(FETCHES)
                .build(),
            flag("controlled.shutdown.enable", true)
                .documentation("Whether a stopping node hands over its leaderships first.")
                .withoutEffect("a node always performs a controlled shutdown")
                .build(),
            number("request.timeout.ms", 30_000, 1, "ms")
                .documentation("How long this node waits for a response from another node.")
                .withoutEffect("inter-node requests have their own timeouts")
                .build(),
            number("replication.quota.window.num", 11, 1, "")
                .documentation("Samples kept for replication throttles.")
                .withoutEffect(NO_WINDOWS)
                .build(),
            number("replication.quota.window.size.seconds", 1, 1, "s")
                .documentation("Length of a sample for replication throttles.")
                .withoutEffect(NO_WINDOWS)
                .build()));
  }

  private static Setting.Builder<Integer> number(
      String name, int defaultValue, int lowest, String unit) {
    return Setting.ofInt(name, defaultValue).atLeast(lowest).unit(unit);
  }

  private static Setting.Builder<Boolean> flag(String name, boolean defaultValue) {
    return Setting.ofBoolean(name, defaultValue);
  }
}
