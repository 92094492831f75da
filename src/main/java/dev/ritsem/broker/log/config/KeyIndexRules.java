package dev.ritsem.broker.log.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.wire.calls.KeySequences;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The conditions for topics with a key index, which must keep every record until it is erased. */
public final class KeyIndexRules {
  /** These must keep their defaults, which no broker config can change. */
  private static final List<TopicSetting<?>> DISABLED =
      List.of(
          TopicSettings.REMOTE_STORAGE_ENABLE,
          TopicSettings.RECORD_TTL_MS,
          TopicSettings.DELAYED_DELIVERY,
          TopicSettings.DEAD_LETTERS);

  private KeyIndexRules() {}

  /** Whether a topic with these configs has a key index. */
  public static boolean isIndexed(Map<String, String> configs) {
    return TopicSettings.own(TopicSettings.KEY_INDEX, configs);
  }

  private static boolean erases(Map<String, String> configs) {
    return TopicSettings.own(TopicSettings.ERASURE_LAG_MS, configs) >= 0;
  }

  /**
   * The configs to store for a topic.
   *
   * @throws WireException INVALID_CONFIG if they contradict its key index
   */
  public static Map<String, String> complete(String topic, Map<String, String> given) {
    if (!isIndexed(given)) {
      if (erases(given)) {
        throw refused(
            "%s requires %s=true."
                .formatted(TopicSettings.ERASURE_LAG_MS, TopicSettings.KEY_INDEX));
      }
      return given;
    }
    if (SystemTopics.isManagedByBrokers(topic)) {
      throw refused("The internal topic %s cannot have a key index.".formatted(topic));
    }
    Map<String, String> configs = new TreeMap<>(KeySequences.PINNED_CONFIGS);
    configs.forEach(
        (name, value) -> require(Objects.requireNonNull(TopicSettings.find(name)), value, given));
    DISABLED.forEach(setting -> require(setting, setting.defaultValue().toString(), given));
    configs.putAll(given);
    return configs;
  }

  private static void require(TopicSetting<?> setting, String value, Map<String, String> configs) {
    String given = configs.getOrDefault(setting.name(), value);
    if (!setting.read(given).equals(setting.read(value))) {
      throw refused(
          "A topic with %s=true checks every record and keeps it on the brokers, so %s must be %s, not %s."
              .formatted(TopicSettings.KEY_INDEX, setting, value, given));
    }
  }

  /**
   * Validates that neither the index nor erasure is added or removed.
   *
   * @throws WireException INVALID_CONFIG
   */
  public static void validateChange(Map<String, String> before, Map<String, String> after) {
    if (isIndexed(before) != isIndexed(after)) {
      throw refused(
          "%s cannot be changed after a topic is created. Create another topic instead."
              .formatted(TopicSettings.KEY_INDEX));
    } else if (erases(before) != erases(after)) {
      throw refused(
          "%s cannot be switched on or off after a topic is created."
              .formatted(TopicSettings.ERASURE_LAG_MS));
    }
  }

  private static WireException refused(String message) {
    return new WireException(ErrorCode.INVALID_CONFIG, message);
  }
}
