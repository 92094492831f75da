package dev.ritsem.broker.copy;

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
 * What DescribeConfigs says about a topic that is copied.
 *
 * @param own its own configs, and the defaults that decide which records exist
 */
public record SourceConfigs(Map<String, String> own, List<Original> copiedFrom) {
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
  public static SourceConfigs of(List<DescribeConfigsResourceResult> all) {
    Map<String, String> own = new TreeMap<>();
    for (DescribeConfigsResourceResult config : all) {
      boolean isOwn = config.configSource() == ConfigSource.TOPIC_CONFIG.id();
      if (config.value() != null && (isOwn || ALWAYS_COPIED.contains(config.name()))) {
        own.put(config.name(), config.value());
      }
    }
    return new SourceConfigs(own, Original.parseAll(own.get(LinkConfigs.COPIED_FROM)));
  }

  /** The configs that a link gives its mirror. */
  public Map<String, String> copied() {
    Map<String, String> copied = new TreeMap<>(own);
    copied.keySet().removeIf(name -> !MirrorTopics.isCopied(name));
    return copied;
  }

  public boolean isBeingRestored() {
    return own.getOrDefault(LinkConfigs.LINK, "").startsWith(LinkConfigs.RESTORE);
  }

  public boolean isMirror() {
    return own.containsKey(LinkConfigs.LINK);
  }

  /** Empty if it is not fenced. */
  public String fencedBy() {
    return own.getOrDefault(LinkConfigs.FENCED, "");
  }
}
