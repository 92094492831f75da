package dev.ritsem.replication.hosting;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.replication.PartitionReplica;
import java.util.function.Function;

/**
 * Where the actors of a node's replicas live: under the node's own supervisor, or as entities of
 * Cluster Sharding. Either way they run on this node, and tell the supervisor when they have
 * started. One host serves one node.
 */
public abstract sealed class ReplicaHost permits SpawnedReplicas, ShardedReplicas {
  /** Separates a replica's partition from its broker in an entity id. */
  private static final char AT = '@';

  private static final char PARTITION = ':';

  /** For a node without a cluster: its supervisor's children. */
  public static ReplicaHost spawned() {
    return new SpawnedReplicas();
  }

  /**
   * For a member of a cluster: each broker's replicas are one shard, which lives on the member that
   * has the role {@link #role} and never moves.
   */
  public static ReplicaHost sharded() {
    return new ShardedReplicas();
  }

  /** The role of the member that hosts a broker's replicas. */
  public static String role(BrokerId broker) {
    return "broker-" + broker;
  }

  /**
   * Once, before the first start.
   *
   * @param replicas makes the behavior of the replica with an entity id; called on any thread
   */
  abstract void begin(
      ActorContext<?> supervisor, Function<String, Behavior<PartitionReplica.Command>> replicas);

  /** Starts a replica's actor, which may take a while. */
  abstract void start(String entityId);

  /** Whether the replicas stop because the cluster has shut this node out. */
  boolean isShutOut() {
    return false;
  }

  static String entityId(TopicIdPartition id, BrokerId broker) {
    return id.topicId().toString() + PARTITION + id.partition() + AT + broker;
  }

  static String shardId(String entityId) {
    return entityId.substring(entityId.lastIndexOf(AT) + 1);
  }
}
