package dev.ritsem.client.internal.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/**
 * The brokers, and the leaders of the requested topics, as the last metadata responses described
 * them. Immutable.
 *
 * <p>The leader epoch of a partition never decreases while the topic exists: a response of a broker
 * with older metadata does not bring an earlier leader back.
 */
public final class ClusterMetadata {
  public static final ClusterMetadata EMPTY = new ClusterMetadata(Map.of(), Map.of());

  private final Map<Integer, BrokerAddress> brokers;
  private final Map<String, TopicMetadata> topics;
  private final Map<Uuid, String> names;

  private ClusterMetadata(Map<Integer, BrokerAddress> brokers, Map<String, TopicMetadata> topics) {
    this.brokers = Map.copyOf(brokers);
    this.topics = HashedCopy.of(topics);
    Map<Uuid, String> ids = new HashMap<>();
    topics.values().forEach(topic -> ids.put(topic.id(), topic.name()));
    ids.remove(Uuid.ZERO_UUID);
    this.names = ids;
  }

  /** Whether there was a response. */
  public boolean isKnown() {
    return !brokers.isEmpty();
  }

  /** All topics of which anything is known, errors included. */
  public Collection<TopicMetadata> topics() {
    return topics.values();
  }

  public Map<Integer, BrokerAddress> brokers() {
    return brokers;
  }

  /**
   * The topic, if its partitions are known; null before the first response and while it has none.
   */
  public @Nullable TopicMetadata usable(String topic) {
    TopicMetadata found = topics.get(topic);
    return found != null && found.isUsable() ? found : null;
  }

  /** The topic, even if it has an error; null if no response mentioned it. */
  public @Nullable TopicMetadata topic(String topic) {
    return topics.get(topic);
  }

  /** The name of a topic id in a response, or null if it is not one of the topics asked for. */
  public @Nullable String name(Uuid topicId) {
    return names.get(topicId);
  }

  public @Nullable PartitionMetadata partition(TopicPartition partition) {
    TopicMetadata topic = usable(partition.topic());
    return topic == null ? null : topic.partition(partition.partition());
  }

  /** The address of the partition's leader; null if there is none. */
  public @Nullable BrokerAddress leader(TopicPartition partition) {
    PartitionMetadata found = partition(partition);
    return found == null ? null : brokers.get(found.leaderId());
  }

  /** The metadata after a response. Topics that it does not mention stay the same. */
  ClusterMetadata after(MetadataResponseData response) {
    Map<Integer, BrokerAddress> addresses = new HashMap<>();
    response
        .brokers()
        .forEach(broker ->
            addresses.put(
                broker.nodeId(), new BrokerAddress(broker.nodeId(), broker.host(), broker.port())));
    Map<String, TopicMetadata> merged = new HashMap<>(topics);
    for (MetadataResponseTopic topic : response.topics()) {
      if (topic.name() != null) {
        merged.put(topic.name(), merge(topics.get(topic.name()), topic));
      }
    }
    return new ClusterMetadata(addresses.isEmpty() ? brokers : addresses, merged);
  }

  /** The metadata with a leader that a produce or fetch response named (KIP-951). */
  ClusterMetadata withLeader(
      TopicPartition partition, int leaderId, int leaderEpoch, @Nullable BrokerAddress address) {
    TopicMetadata topic = usable(partition.topic());
    PartitionMetadata before = topic == null ? null : topic.partition(partition.partition());
    if (topic == null || before == null || before.leaderEpoch() >= leaderEpoch) {
      return this;
    }
    Map<Integer, BrokerAddress> addresses = new HashMap<>(brokers);
    if (address != null) {
      addresses.put(leaderId, address);
    }
    if (!addresses.containsKey(leaderId)) {
      return this;
    }
    List<PartitionMetadata> partitions = new ArrayList<>(topic.partitions());
    partitions.set(
        before.partition(),
        new PartitionMetadata(
            before.partition(), leaderId, leaderEpoch, before.replicas(), before.isr()));
    Map<String, TopicMetadata> changed = new HashMap<>(topics);
    changed.put(
        topic.name(),
        new TopicMetadata(topic.name(), topic.id(), topic.error(), topic.internal(), partitions));
    return new ClusterMetadata(addresses, changed);
  }

  private static TopicMetadata merge(
      @Nullable TopicMetadata before, MetadataResponseTopic response) {
    boolean sameTopicId = before != null && before.id().equals(response.topicId());
    List<PartitionMetadata> partitions = new ArrayList<>();
    List<MetadataResponsePartition> sorted = new ArrayList<>(response.partitions());
    sorted.sort(Comparator.comparingInt(MetadataResponsePartition::partitionIndex));
    for (MetadataResponsePartition partition : sorted) {
      PartitionMetadata known =
          sameTopicId && before != null ? before.partition(partition.partitionIndex()) : null;
      boolean stale = known != null && known.leaderEpoch() > partition.leaderEpoch();
      partitions.add(
          stale && partition.leaderEpoch() >= 0
              ? known
              : new PartitionMetadata(
                  partition.partitionIndex(),
                  partition.leaderId(),
                  partition.leaderEpoch(),
                  partition.replicaNodes(),
                  partition.isrNodes()));
    }
    return new TopicMetadata(
        response.name(),
        response.topicId(),
        ErrorCode.of(response.errorCode()),
        response.isInternal(),
        partitions);
  }
}
