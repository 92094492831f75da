package dev.ritsem.tool.cli.topic;

import dev.ritsem.tool.cli.output.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.TopicConfig;

/**
 * A topic as {@code topics --describe} shows it.
 *
 * @param minInSyncReplicas that a partition needs for acks=all
 * @param minInSyncRacks that these replicas must span
 * @param overrides what the topic sets for itself
 * @param starts the offset of the first record of partitions, perhaps also of others; empty if not
 *     requested
 * @param ends the offset that their next record will have
 */
public record TopicReport(
    TopicDescription topic,
    int minInSyncReplicas,
    int minInSyncRacks,
    List<ConfigEntry> overrides,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends) {
  /** Apache Kafka's topics lack this config. */
  private static final String MIN_RACKS = "ritsem.min.insync.racks";

  static TopicReport of(
      TopicDescription topic,
      Config config,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends) {
    ConfigEntry minRacks = config.get(MIN_RACKS);
    return new TopicReport(
        topic,
        Integer.parseInt(config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).value()),
        minRacks == null ? 1 : Integer.parseInt(minRacks.value()),
        config.entries().stream()
            .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
            .sorted((left, right) -> left.name().compareTo(right.name()))
            .toList(),
        starts,
        ends);
  }

  /** Whether too few replicas or racks are in sync for writes with acks=all. */
  boolean isUnderMinIsr(TopicPartitionInfo partition) {
    int racksNeeded = Math.min(minInSyncRacks, partition.replicas().size());
    long racks = partition.isr().stream().filter(Node::hasRack).map(Node::rack).distinct().count();
    return leader(partition).isEmpty()
        || partition.isr().size() < minInSyncReplicas
        || (racksNeeded > 1 && racks < racksNeeded);
  }

  /** The topic's line in Kafka's own tool; scripts take these apart at tabs and colons. */
  void printTopic(PrintWriter out) {
    out.printf(
        "Topic: %s\tTopicId: %s\tPartitionCount: %s\tReplicationFactor: %s\tConfigs: %s%n",
        topic.name(),
        topic.topicId(),
        topic.partitions().size(),
        topic.partitions().isEmpty() ? 0 : topic.partitions().get(0).replicas().size(),
        overrides.stream()
            .map(entry -> entry.name() + "=" + entry.value())
            .collect(Collectors.joining(",")));
  }

  void printPartitions(PrintWriter out, Predicate<TopicPartitionInfo> shown) {
    for (TopicPartitionInfo partition : topic.partitions()) {
      if (shown.test(partition)) {
        out.printf(
            "\tTopic: %s\tPartition: %s\tLeader: %s\tReplicas: %s\tIsr: %s%s%n",
            topic.name(),
            partition.partition(),
            leader(partition).map(Node::idString).orElse("none"),
            ids(partition.replicas()),
            ids(partition.isr()),
            offsets(partition));
      }
    }
  }

  private String offsets(TopicPartitionInfo partition) {
    TopicPartition id = new TopicPartition(topic.name(), partition.partition());
    Long start = starts.get(id);
    Long end = ends.get(id);
    return start == null || end == null
        ? ""
        : "\tStartOffset: %s\tEndOffset: %s".formatted(start, end);
  }

  public static Optional<Node> leader(TopicPartitionInfo partition) {
    return Optional.ofNullable(partition.leader()).filter(node -> !node.isEmpty());
  }

  JsonObject json(Predicate<TopicPartitionInfo> shown) {
    JsonObject configs = new JsonObject();
    overrides.forEach(entry -> configs.with(entry.name(), entry.value()));
    return new JsonObject()
        .with("topic", topic.name())
        .with("topicId", topic.topicId())
        .with("internal", topic.isInternal())
        .with("configs", configs)
        .with("partitions", topic.partitions().stream().filter(shown).map(this::json).toList());
  }

  private JsonObject json(TopicPartitionInfo partition) {
    JsonObject json =
        new JsonObject()
            .with("partition", partition.partition())
            .with("leader", leader(partition).map(Node::id))
            .with("replicas", partition.replicas().stream().map(Node::id).toList())
            .with("isr", partition.isr().stream().map(Node::id).toList());
    TopicPartition id = new TopicPartition(topic.name(), partition.partition());
    return starts.containsKey(id) && ends.containsKey(id)
        ? json.with("startOffset", starts.get(id)).with("endOffset", ends.get(id))
        : json;
  }

  private static String ids(List<Node> nodes) {
    return nodes.stream().map(Node::idString).collect(Collectors.joining(","));
  }
}
