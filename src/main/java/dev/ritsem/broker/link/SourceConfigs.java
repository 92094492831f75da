package dev.ritsem.broker.link;

import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.Original;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * What DescribeConfigs says about a topic of a link's source.
 *
 * @param copied the configs that its mirror gets
 * @param fencedBy empty if it is not fenced
 */
record SourceConfigs(
    Map<String, String> copied, List<Original> copiedFrom, boolean isMirror, String fencedBy) {
  /**
   * They decide which records exist, so the source's value is copied even if it is its brokers'
   * default.
   */
  private static final Set<String> ALWAYS_COPIED =
      Set.of(
          "cleanup.policy",
          "delete.retention.ms",
          "max.message.bytes",
          "message.timestamp.type",
          "min.compaction.lag.ms",
          "retention.bytes",
          "retention.ms");

  /** Throws an IllegalArgumentException if they are malformed. */
  static SourceConfigs of(List<DescribeConfigsResourceResult> all) {
    Map<String, String> own = new TreeMap<>();
    for (DescribeConfigsResourceResult config : all) {
      boolean isOwn = config.configSource() == ConfigSource.TOPIC_CONFIG.id();
      if (config.value() != null && (isOwn || ALWAYS_COPIED.contains(config.name()))) {
        own.put(config.name(), config.value());
      }
    }
    Map<String, String> copied = new TreeMap<>(own);
    copied.keySet().removeIf(name -> !MirrorTopics.isCopied(name));
    return new SourceConfigs(
        copied,
        Original.parseAll(own.get(LinkConfigs.COPIED_FROM)),
        own.containsKey(LinkConfigs.LINK),
        own.getOrDefault(LinkConfigs.FENCED, ""));
  }
}
