package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The broker settings that can be changed while brokers run (KIP-226). */
public final class DynamicBrokerSettings {
  /** The rate limit for sending to throttled followers. */
  public static final Setting<Long> LEADER_THROTTLED_RATE =
      rate("leader.replication.throttled.rate")
          .documentation(
              "Maximum rate at which a broker sends data for the replicas listed in the topic"
                  + " config leader.replication.throttled.replicas.")
          .build();

  /** The rate limit for fetching throttled replicas. */
  public static final Setting<Long> FOLLOWER_THROTTLED_RATE =
      rate("follower.replication.throttled.rate")
          .documentation(
              "Maximum rate at which a broker fetches data for the replicas listed in the topic"
                  + " config follower.replication.throttled.replicas.")
          .build();

  /** Reset by reassignment tools together with the others. */
  public static final Setting<Long> LOG_DIR_THROTTLED_RATE =
      rate("replica.alter.log.dirs.io.max.bytes.per.second")
          .documentation(
              "Maximum rate at which a broker moves replicas between its log directories.")
          .build();

  private static final List<Setting<?>> RATES =
      List.of(FOLLOWER_THROTTLED_RATE, LEADER_THROTTLED_RATE, LOG_DIR_THROTTLED_RATE);

  private final Map<String, Setting<?>> byName = new ConcurrentSkipListMap<>();

  /**
   * The dynamic settings among those that a node declares, the rates, which only the metadata has,
   * and those {@linkplain Setting#withoutEffect without effect}.
   */
  public DynamicBrokerSettings(Collection<Setting<?>> declared) {
    SettingsWithoutEffect.of(declared).forEach(setting -> byName.put(setting.name(), setting));
    RATES.forEach(setting -> byName.put(setting.name(), setting));
    declared.stream()
        .filter(Setting::isDynamic)
        .forEach(setting -> byName.put(setting.name(), setting));
  }

  /** Adds settings that only plugins know. They may be secrets. */
  void addForPlugins(Collection<String> names) {
    for (String name : names) {
      byName.computeIfAbsent(
          name,
          unknown -> Setting.ofPassword(name).dynamic().documentation("A plugin setting.").build());
    }
  }

  /** The dynamic setting with this name, or null. */
  public @Nullable Setting<?> find(String name) {
    return byName.get(name);
  }

  /** All of them, ordered by name. */
  public Collection<Setting<?>> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** The effective rate limit of a broker, in bytes per second; Long.MAX_VALUE means unlimited. */
  public static long rate(BrokerConfigsImage configs, BrokerId broker, Setting<Long> setting) {
    String text = configs.value(broker, setting.name());
    return text == null ? Long.MAX_VALUE : setting.read(text, "the cluster's metadata");
  }

  private static Setting.Builder<Long> rate(String name) {
    return Setting.ofLong(name, Long.MAX_VALUE).dynamic().atLeast(0L).unit("bytes/s");
  }
}
