package dev.ritsem.broker.replication.hosting;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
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
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import java.util.Map;
import java.util.Set;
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
    ClusterSharding sharding = ClusterSharding.get(supervisor.getSystem());
    sharding.init(
        Entity.of(
                KEY,
                entity ->
                    replicas.of(
                        entity.getEntityId(),
                        actor -> entity.getShard().tell(new ClusterSharding.Passivate<>(actor))))
            .withRole(role(self))
            .withSettings(
                ClusterShardingSettings.create(supervisor.getSystem())
                    .withRememberEntities(false)
                    .withNoPassivationStrategy())
            .withStopMessage(new ReplicaEntity.Stop())
            .withMessageExtractor(new OneShard(self.toString()))
            .withAllocationStrategy(new AtTheRequester()));
    return entityId -> sharding.entityRefFor(KEY, entityId);
  }

  @Override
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
