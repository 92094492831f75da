package dev.ritsem.broker.link;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import java.util.List;

/** The settings of links. */
public final class LinkSettings {
  public static final Setting<String> PROFILES_DIR =
      Setting.ofString("ritsem.link.profiles.dir", "")
          .documentation(
              "The directory with the profiles of links. A file NAME.properties in it has the bootstrap.servers of a source, and its TLS and SASL settings in the format of Kafka's clients. Every broker needs it.")
          .build();

  public static final Setting<Long> SYNC_INTERVAL_MS =
      Setting.ofLong("ritsem.link.sync.interval.ms", 5_000L)
          .atLeast(100L)
          .documentation(
              "How often a link looks for new topics and partitions, and copies group offsets. It reads configs every sixth time.")
          .build();

  private LinkSettings() {}

  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "Links",
        "Links copy topics from other clusters with equal offsets.",
        List.of(PROFILES_DIR, SYNC_INTERVAL_MS));
  }
}
