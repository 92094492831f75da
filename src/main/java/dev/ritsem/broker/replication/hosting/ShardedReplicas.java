package dev.ritsem.broker.replication.hosting;

import akka.actor.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import akka.cluster.sharding.typed.ClusterShardingSettings;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.Cluster;
import akka.dispatch.Futures;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * Replicas as entities of Cluster Sharding. The controller assigns replicas, and their files cannot
 * move with a shard. So each broker has one shard, under a role that only its own node has. The
 * shard's coordinator runs there too: starting a replica needs no other node, and no message to one
 * crosses the network.
 */
final class ShardedReplicas extends ReplicaHost {
  static final EntityTypeKey<ReplicaEntity.Command> KEY =
      EntityTypeKey.create(ReplicaEntity.Command.class, "ReplicaEntity");

  @Override
  Function<String, RecipientRef<ReplicaEntity.Command>> start(
      ActorContext<?> supervisor, BrokerId self, Factory replicas) {
    ActorSystem<?> system = supervisor.getSystem();
    ClusterSharding sharding = ClusterSharding.get(system);
    AtomicBoolean isPlaced = new AtomicBoolean();
    sharding.init(
        Entity.of(
                KEY,
                entity -> {
                  if (!isPlaced.getAndSet(true)) {
                    ignoreMembership(system);
                  }
                  return replicas.of(
                      entity.getEntityId(),
                      actor -> entity.getShard().tell(new ClusterSharding.Passivate<>(actor)));
                })
            .withRole(role(self))
            .withEntityProps(ActorDispatchers.replicas())
            .withSettings(
                ClusterShardingSettings.create(system)
                    .withRememberEntities(false)
                    .withNoPassivationStrategy())
            .withStopMessage(new ReplicaEntity.Stop())
            .withMessageExtractor(new OneShard(self.toString()))
            .withAllocationStrategy(new AtTheRequester()));
    return entityId -> sharding.entityRefFor(KEY, entityId);
  }

  /**
   * When their member is downed, the region and its coordinator stop the entities at once, so that
   * these can start elsewhere. Replicas cannot, and would lose the clean shutdown that keeps them
   * eligible leaders. Once the only shard is placed, neither actor needs news of members.
   */
  private static void ignoreMembership(ActorSystem<?> system) {
    String region = system.address() + "/system/sharding/" + KEY.name();
    for (String path : List.of(region, region + "Coordinator")) {
      akka.cluster.Cluster.get(system)
          .unsubscribe(Adapter.toClassic(ActorRefResolver.get(system).resolveActorRef(path)));
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  boolean isShutOut(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return cluster.isTerminated() || cluster.selfMember().status() == MemberStatus.down();
  }

  private static final class OneShard
      extends ShardingMessageExtractor<
          ShardingEnvelope<ReplicaEntity.Command>, ReplicaEntity.Command> {
    private final String shardId;

    OneShard(String shardId) {
      this.shardId = shardId;
    }

    @Override
    public String entityId(ShardingEnvelope<ReplicaEntity.Command> envelope) {
      return envelope.entityId();
    }

    @Override
    public String shardId(String entityId) {
      return shardId;
    }

    @Override
    public ReplicaEntity.Command unwrapMessage(ShardingEnvelope<ReplicaEntity.Command> envelope) {
      return envelope.message();
    }
  }

  /** Only a broker itself asks for its shard. */
  private static final class AtTheRequester extends AbstractShardAllocationStrategy {
    @Override
    public Future<ActorRef> allocateShard(
        ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> regions) {
      return Futures.successful(requester);
    }

    @Override
    public Future<Set<String>> rebalance(
        Map<ActorRef, IndexedSeq<String>> regions, Set<String> inProgress) {
      return Futures.successful(Set.of());
    }
  }
}
