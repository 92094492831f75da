package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.state.ApplicationTopics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;

/**
 * The description of an application for its streams group (KIP-1071), from which the broker creates
 * the internal topics.
 */
final class GroupTopology {
  /** The whole application is one subtopology. */
  static final String SUBTOPOLOGY = "0";

  /** Small segments, because only closed segments are compacted or deleted. */
  private static final String SEGMENT_BYTES = Integer.toString(64 * 1024 * 1024);

  /** Event times can come from values, and a rejected one would stop the application. */
  private static final String ANY_TIME = Long.toString(Long.MAX_VALUE);

  private static final Map<String, String> CHANGELOG = Map.of("cleanup.policy", "compact");
  private static final Map<String, String> REPARTITION =
      Map.of(
          "cleanup.policy",
          "delete",
          "retention.ms",
          "-1",
          "retention.bytes",
          "-1",
          "message.timestamp.type",
          "CreateTime",
          "message.timestamp.before.max.ms",
          ANY_TIME,
          "message.timestamp.after.max.ms",
          ANY_TIME);
  private static final Map<String, String> QUERIES =
      Map.of("cleanup.policy", "delete", "retention.ms", "60000", "segment.ms", "600000");

  private GroupTopology() {}

  static StreamsGroupHeartbeatRequestData.Topology of(ApplicationTopics topics) {
    Subtopology all =
        new Subtopology()
            .setSubtopologyId(SUBTOPOLOGY)
            .setSourceTopics(topics.sources())
            .setRepartitionSinkTopics(topics.repartitions())
            .setRepartitionSourceTopics(
                topics.repartitions().stream().map(name -> topic(name, REPARTITION)).toList())
            .setStateChangelogTopics(
                List.of(topic(topics.changelog(), CHANGELOG), topic(topics.queries(), QUERIES)));
    return new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(all));
  }

  private static TopicInfo topic(String name, Map<String, String> configs) {
    Map<String, String> sorted = new TreeMap<>(configs);
    sorted.put("segment.bytes", SEGMENT_BYTES);
    TopicInfo topic = new TopicInfo().setName(name);
    sorted.forEach(
        (key, value) -> topic.topicConfigs().add(new KeyValue().setKey(key).setValue(value)));
    return topic;
  }
}
