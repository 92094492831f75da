package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Where the actors of a node's replicas live: under the node's own supervisor, or as entities of
 * Cluster Sharding. Either way they run on this node.
 */
public abstract sealed class ReplicaHost permits SpawnedReplicas, ShardedReplicas {
  /** Makes the behavior of a replica. Called on any thread. */
  interface Factory {
    /**
     * Returns the behavior for an entity id.
     *
     * @param passivate has the host stop the actor, with {@link ReplicaEntity.Stop}
     */
    Behavior<ReplicaEntity.Command> of(
        String entityId, Consumer<ActorRef<ReplicaEntity.Command>> passivate);
  }

  /** For a node without a cluster: its supervisor's children. */
  public static ReplicaHost spawned() {
    return spawned(WakingReplicas.STARTING_MAX);
  }

  /** The same with another {@link #wakingMax}. */
  public static ReplicaHost spawned(int wakingMax) {
    return new SpawnedReplicas(wakingMax);
  }

  /** For a member of a cluster, which must have the {@link #role} of its broker. */
  public static ReplicaHost sharded() {
    return new ShardedReplicas();
  }

  /** The role of the member that hosts a broker's replicas. */
  public static String role(BrokerId broker) {
    return "broker-" + broker;
  }

  /**
   * Starts the host. The result gives the address of a replica that is to start, by entity id; it
   * is called on the supervisor's thread. The first message starts the actor, at the latest.
   */
  abstract Function<String, RecipientRef<ReplicaEntity.Command>> start(
      ActorContext<?> supervisor, BrokerId self, Factory replicas);

  /** How many idle replicas of a log directory start at a time. */
  int wakingMax() {
    return WakingReplicas.STARTING_MAX;
  }

  /** Whether the replicas stop because the cluster has shut this node out. */
  abstract boolean isShutOut(ActorSystem<?> system);
}
