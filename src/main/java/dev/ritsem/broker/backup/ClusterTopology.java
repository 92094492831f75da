package dev.ritsem.broker.backup;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/** The topics and leaders of a cluster at one moment. */
public final class ClusterTopology {
  private final MetadataResponseData metadata;
  private final Map<PartitionRef, PartitionOffsets.Wanted> leaders = new HashMap<>();

  private final Map<String, Integer> partitions = new HashMap<>();

  private ClusterTopology(MetadataResponseData metadata) {
    this.metadata = metadata;
    for (MetadataResponseTopic topic : topics()) {
      partitions.put(nameOf(topic), topic.partitions().size());
      for (MetadataResponsePartition one : topic.partitions()) {
        if (metadata.brokers().find(one.leaderId()) != null) {
          leaders.put(
              new PartitionRef(idOf(topic), one.partitionIndex()),
              new PartitionOffsets.Wanted(
                  new TopicPartition(nameOf(topic), one.partitionIndex()),
                  new BrokerId(one.leaderId()),
                  one.leaderEpoch()));
        }
      }
    }
  }

  /** Asks any broker; throws a KafkaException. */
  public static ClusterTopology read(ClusterClient cluster, BackupThreads threads) {
    MetadataResponseData metadata = threads.await(new ClusterQueries(cluster).topics());
    if (metadata.brokers().isEmpty()) {
      throw new BrokerNotAvailableException("The cluster has no running broker");
    }
    return new ClusterTopology(metadata);
  }

  public MetadataResponseData metadata() {
    return metadata;
  }

  public String clusterId() {
    return Objects.toString(metadata.clusterId(), "");
  }

  /** The running ones, ascending. */
  public List<BrokerId> brokers() {
    return metadata.brokers().stream().map(one -> new BrokerId(one.nodeId())).sorted().toList();
  }

  /** All but those that have the state of the brokers, ordered by name. */
  public List<MetadataResponseTopic> topics() {
    return metadata.topics().stream()
        .filter(topic -> !topic.isInternal() && !SystemTopics.hasStateOfBrokers(nameOf(topic)))
        .sorted(Comparator.comparing(ClusterTopology::nameOf))
        .toList();
  }

  /** How many partitions a topic has; 0 if it is unknown. */
  public int partitionsOf(String topic) {
    return partitions.getOrDefault(topic, 0);
  }

  /** Null if the partition is unknown, or has no leader. */
  public PartitionOffsets.@Nullable Wanted leaderOf(PartitionRef partition) {
    return leaders.get(partition);
  }

  public static String nameOf(MetadataResponseTopic topic) {
    return Objects.requireNonNull(topic.name());
  }

  public static TopicId idOf(MetadataResponseTopic topic) {
    if (topic.topicId().equals(Uuid.ZERO_UUID)) {
      throw new UnsupportedVersionException(
          "Topic %s has no ID. A backup needs Apache Kafka 3.1 or later".formatted(topic.name()));
    }
    return WireIds.topicId(topic.topicId());
  }
}
