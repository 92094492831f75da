package dev.ritsem.broker.coordinator;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.broker.metadata.topic.NewTopic;
import java.util.Map;
import java.util.TreeMap;

/**
 * The topic of one kind of coordinators, as it is created on first use.
 *
 * @param name Kafka's name for it
 * @param partitions initial partition count; never changed, because entities would move
 * @param replicationFactor of each partition
 * @param configs topic configs that override the broker's
 */
public record CoordinatorTopic(
    String name, int partitions, int replicationFactor, Map<String, String> configs) {

  public CoordinatorTopic {
    configs = Map.copyOf(configs);
    if (partitions < 1 || replicationFactor < 1) {
      throw new IllegalArgumentException(
          "%s: %s partitions with %s replicas".formatted(name, partitions, replicationFactor));
    }
  }

  /** Whether clients may write to it, too. */
  boolean isOpenToClients() {
    return !SystemTopics.isInternal(name);
  }

  /** The partition of an entity, computed as Kafka does. */
  public static int partitionOf(String entityId, int partitions) {
    int hash = entityId.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
  }

  NewTopic asNewTopic() {
    return new NewTopic(name, partitions, replicationFactor, new TreeMap<>(configs));
  }
}
