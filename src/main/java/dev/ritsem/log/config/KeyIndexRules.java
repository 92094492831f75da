package dev.ritsem.log.config;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.SystemTopics;
import dev.ritsem.model.WireException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The conditions for topics with a key index, which must keep every record. */
public final class KeyIndexRules {
  /** These become configs of the topic, so that no broker default ever applies. */
  private static final List<Required> PINNED =
      List.of(
          new Required(TopicSettings.CLEANUP_POLICY, "delete"),
          new Required(TopicSettings.RETENTION_MS, "-1"),
          new Required(TopicSettings.RETENTION_BYTES, "-1"),
          new Required(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE, "false"));

  /** These have no broker default. */
  private static final List<Required> DISABLED =
      List.of(
          new Required(TopicSettings.REMOTE_STORAGE_ENABLE, "false"),
          new Required(TopicSettings.RECORD_TTL_MS, "-1"),
          new Required(TopicSettings.DELAYED_DELIVERY, "false"),
          new Required(TopicSettings.DEAD_LETTERS, "false"));

  private record Required(TopicSetting<?> setting, String value) {
    void check(Map<String, String> configs) {
      String given = configs.getOrDefault(setting.name(), value);
      if (!setting.read(given).equals(setting.read(value))) {
        throw refused(
            "A topic with %s=true checks every record and keeps it on the brokers, so %s must be %s, not %s."
                .formatted(TopicSettings.KEY_INDEX, setting, value, given));
      }
    }
  }

  private KeyIndexRules() {}

  /** Whether a topic with these configs has a key index. */
  public static boolean isIndexed(Map<String, String> configs) {
    return TopicSettings.own(TopicSettings.KEY_INDEX, configs);
  }

  /**
   * The configs to store for a topic.
   *
   * @throws WireException INVALID_CONFIG if they contradict its key index
   */
  public static Map<String, String> complete(String topic, Map<String, String> given) {
    if (!isIndexed(given)) {
      return given;
    }
    if (SystemTopics.isManagedByBrokers(topic)) {
      throw refused("The internal topic %s cannot have a key index.".formatted(topic));
    }
    Stream.concat(PINNED.stream(), DISABLED.stream()).forEach(required -> required.check(given));
    Map<String, String> configs = new TreeMap<>(given);
    PINNED.forEach(required -> configs.putIfAbsent(required.setting().name(), required.value()));
    return configs;
  }

  /**
   * Validates that the index is neither added nor removed.
   *
   * @throws WireException INVALID_CONFIG
   */
  public static void validateChange(Map<String, String> before, Map<String, String> after) {
    if (isIndexed(before) != isIndexed(after)) {
      throw refused(
          "%s cannot be changed after a topic is created. Create another topic instead."
              .formatted(TopicSettings.KEY_INDEX));
    }
  }

  private static WireException refused(String message) {
    return new WireException(ErrorCode.INVALID_CONFIG, message);
  }
}
