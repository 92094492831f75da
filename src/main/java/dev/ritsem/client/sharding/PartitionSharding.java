package dev.ritsem.client.sharding;

import akka.NotUsed;
import akka.actor.Address;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.typed.Behavior;
import akka.cluster.Cluster;
import akka.cluster.sharding.external.ExternalShardAllocation;
import akka.cluster.sharding.external.ExternalShardAllocationStrategy;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.japi.function.Function;
import dev.ritsem.client.AssignmentHandler;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * A placement of Cluster Sharding entities on the node that consumes their partition, like Alpakka
 * Kafka's {@code KafkaClusterSharding}. Each partition of the topic corresponds to one shard.
 * Record keys must be entity ids in UTF-8, partitioned by Kafka's default (murmur2).
 *
 * <p>Placement only saves a network hop. A shard follows its partition at the next {@code
 * akka.cluster.sharding.rebalance-interval}, and receives its messages remotely until then. Cluster
 * Sharding can drop messages while it moves a shard, so retry requests that time out.
 *
 * @param <M> type of the entities' messages
 */
public final class PartitionSharding<M> {
  private final EntityTypeKey<M> typeKey;
  private final String topic;
  private final int partitions;
  private final ClassicActorSystemProvider system;

  private PartitionSharding(
      EntityTypeKey<M> typeKey, String topic, int partitions, ClassicActorSystemProvider system) {
    this.typeKey = typeKey;
    this.topic = topic;
    this.partitions = partitions;
    this.system = system;
  }

  /**
   * Creates the placement for one entity type.
   *
   * @param partitions the topic's partition count. Use the same constant on every node: nodes with
   *     different counts would run the same entity in two shards
   * @throws IllegalArgumentException if the count is not positive
   */
  public static <M> PartitionSharding<M> create(
      EntityTypeKey<M> typeKey, String topic, int partitions, ClassicActorSystemProvider system) {
    if (partitions < 1) {
      throw new IllegalArgumentException("the partition count must be positive: " + partitions);
    }
    return new PartitionSharding<>(typeKey, topic, partitions, system);
  }

  /**
   * Defines the entity for {@code ClusterSharding.init}, with the {@link #messageExtractor} and an
   * allocation strategy that follows the {@link #assignmentHandler}.
   */
  public Entity<M, ShardingEnvelope<M>> entity(Function<EntityContext<M>, Behavior<M>> behavior) {
    return Entity.of(typeKey, behavior)
        .withMessageExtractor(messageExtractor())
        .withAllocationStrategy(ExternalShardAllocationStrategy.create(system, typeKey.name()));
  }

  /** Returns an extractor whose shard id is the partition number of the entity id. */
  public ShardingMessageExtractor<ShardingEnvelope<M>, M> messageExtractor() {
    return new ShardingMessageExtractor<>() {
      @Override
      public String entityId(ShardingEnvelope<M> envelope) {
        return envelope.entityId();
      }

      @Override
      public String shardId(String entityId) {
        return Integer.toString(
            KeyPartitioner.partitionOf(entityId.getBytes(StandardCharsets.UTF_8), partitions));
      }

      @Override
      public M unwrapMessage(ShardingEnvelope<M> envelope) {
        return envelope.message();
      }
    };
  }

  /**
   * Returns a handler for a partitioned source that moves the shards of assigned partitions to this
   * node. Partitions start at their committed offsets, and other topics do not affect placement.
   * The source fails if it is assigned a partition beyond the configured count.
   */
  public AssignmentHandler<NotUsed> assignmentHandler() {
    Address self = Cluster.get(system).selfAddress();
    var allocation = ExternalShardAllocation.get(system).getClient(typeKey.name());
    return assigned -> {
      Map<String, Address> locations = new HashMap<>();
      for (TopicPartition partition : assigned) {
        if (!partition.topic().equals(topic)) {
          continue;
        }
        if (partition.partition() >= partitions) {
          return CompletableFuture.failedFuture(
              new IllegalStateException(
                  "Partition %s has no shard: entity type %s is configured for %s partitions. Stop all nodes, then start them with the topic's partition count."
                      .formatted(partition, typeKey.name(), partitions)));
        }
        locations.put(Integer.toString(partition.partition()), self);
      }
      return allocation.setShardLocations(locations).thenApply(done -> Map.of());
    };
  }
}
