package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Protects the topic of the schema registry, without which no record with a schema can be read. Its
 * records never expire, and it cannot be deleted while it is compacted.
 */
final class SchemasTopic {
  private static final String POLICY = "cleanup.policy";
  private static final String COMPACT = "compact";
  private static final String UNLIMITED = "-1";

  private SchemasTopic() {}

  /** The configs with which a topic is created. */
  static Map<String, String> withDefaults(String topic, Map<String, String> given) {
    if (!topic.equals(SystemTopics.SCHEMAS)) {
      return given;
    }
    Map<String, String> configs = new TreeMap<>(given);
    configs.putIfAbsent(POLICY, COMPACT);
    checkConfigs(topic, configs);
    return configs;
  }

  /**
   * Rejects configs under which schemas would expire.
   *
   * @throws WireException POLICY_VIOLATION
   */
  static void checkConfigs(String topic, Map<String, String> configs) {
    if (topic.equals(SystemTopics.SCHEMAS)
        && !isCompacted(configs)
        && !(UNLIMITED.equals(configs.get("retention.ms"))
            && UNLIMITED.equals(configs.get("retention.bytes")))) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "Schemas must not expire: %s needs cleanup.policy=compact, or retention.ms=-1 and retention.bytes=-1."
              .formatted(topic));
    }
  }

  /**
   * Rejects a deletion that was not prepared. A mirror is copied again.
   *
   * @throws WireException POLICY_VIOLATION
   */
  static void checkDeletion(TopicImage topic) {
    if (topic.name().equals(SystemTopics.SCHEMAS)
        && isCompacted(topic.configs())
        && MirrorTopics.linkOf(topic).isEmpty()) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          ("%s stores the schema registry's schemas, and records cannot be read without"
                  + " them. To delete it anyway, first set cleanup.policy=delete, retention.ms=-1"
                  + " and retention.bytes=-1.")
              .formatted(topic.name()));
    }
  }

  private static boolean isCompacted(Map<String, String> configs) {
    return configs.getOrDefault(POLICY, "").strip().equals(COMPACT);
  }
}
