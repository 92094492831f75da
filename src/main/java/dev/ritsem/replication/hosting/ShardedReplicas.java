package dev.ritsem.replication.hosting;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Member;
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
import dev.ritsem.model.BrokerId;
import dev.ritsem.replication.PartitionReplica;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * Replicas as entities of Cluster Sharding. Only the controller assigns replicas, so a broker's
 * shard is placed by its role and never rebalanced; a broker that is down has no shard.
 */
final class ShardedReplicas extends ReplicaHost {
  private static final EntityTypeKey<PartitionReplica.Command> KEY =
      EntityTypeKey.create(PartitionReplica.Command.class, "PartitionReplica");

  /** A message to a shard's last place is lost if that has just gone. */
  private static final Duration START_AGAIN = Duration.ofSeconds(1);

  /** The entity ids of replicas that have been started and have no actor yet. */
  private final Set<String> starting = ConcurrentHashMap.newKeySet();

  /** Whether {@link #startAgain} is scheduled. */
  private final AtomicBoolean startsAgain = new AtomicBoolean();

  private @Nullable ActorSystem<?> system;
  private @Nullable ActorRef<ShardingEnvelope<PartitionReplica.Command>> region;
  private @Nullable Cluster cluster;
  private akka.actor.@Nullable ActorRef registration;

  @Override
  void begin(
      ActorContext<?> supervisor, Function<String, Behavior<PartitionReplica.Command>> replicas) {
    ActorSystem<?> itsSystem = supervisor.getSystem();
    system = itsSystem;
    cluster = Cluster.get(itsSystem);
    region =
        ClusterSharding.get(itsSystem)
            .init(
                Entity.of(
                        KEY,
                        entity -> {
                          starting.remove(entity.getEntityId());
                          return replicas.apply(entity.getEntityId());
                        })
                    .withSettings(
                        ClusterShardingSettings.create(itsSystem)
                            .withRememberEntities(false)
                            .withNoPassivationStrategy())
                    .withStopMessage(new PartitionReplica.Leave())
                    .withMessageExtractor(new ByBroker())
                    .withAllocationStrategy(new OnItsBroker(itsSystem)));
    akka.actor.ActorRef itsRegion =
        akka.cluster.sharding.ClusterSharding.get(itsSystem.classicSystem())
            .shardRegion(KEY.name());
    registration =
        Adapter.actorOf(supervisor, RegionRegistration.props(itsRegion), "region-registration");
  }

  @Override
  void start(String entityId) {
    starting.add(entityId);
    sendBegin(entityId);
    startAgainLater();
  }

  private void sendBegin(String entityId) {
    Objects.requireNonNull(region)
        .tell(new ShardingEnvelope<>(entityId, new PartitionReplica.Begin()));
  }

  private void startAgainLater() {
    if (!starting.isEmpty() && startsAgain.compareAndSet(false, true)) {
      ActorSystem<?> itsSystem = Objects.requireNonNull(system);
      itsSystem
          .scheduler()
          .scheduleOnce(START_AGAIN, this::startAgain, itsSystem.executionContext());
    }
  }

  private void startAgain() {
    startsAgain.set(false);
    if (isShutOut()) {
      return;
    }
    Objects.requireNonNull(registration)
        .tell(RegionRegistration.Check.MESSAGE, akka.actor.ActorRef.noSender());
    starting.forEach(this::sendBegin);
    startAgainLater();
  }

  @Override
  boolean isShutOut() {
    Cluster member = Objects.requireNonNull(cluster);
    return member.isTerminated() || member.selfMember().status() == MemberStatus.down();
  }

  private static final class ByBroker
      extends ShardingMessageExtractor<
          ShardingEnvelope<PartitionReplica.Command>, PartitionReplica.Command> {
    @Override
    public String entityId(ShardingEnvelope<PartitionReplica.Command> envelope) {
      return envelope.entityId();
    }

    @Override
    public String shardId(String entityId) {
      return ReplicaHost.shardId(entityId);
    }

    @Override
    public PartitionReplica.Command unwrapMessage(
        ShardingEnvelope<PartitionReplica.Command> envelope) {
      return envelope.message();
    }
  }

  /** Runs wherever the coordinator of the shards is. */
  private static final class OnItsBroker extends AbstractShardAllocationStrategy {
    private final Cluster cluster;

    OnItsBroker(ActorSystem<?> system) {
      this.cluster = Cluster.get(system);
    }

    @Override
    public Future<akka.actor.ActorRef> allocateShard(
        akka.actor.ActorRef requester,
        String shardId,
        Map<akka.actor.ActorRef, IndexedSeq<String>> regions) {
      String role = role(new BrokerId(Integer.parseInt(shardId)));
      for (akka.actor.ActorRef candidate : regions.keySet()) {
        Member member = memberOf(candidate);
        if (member != null && member.hasRole(role)) {
          return Futures.successful(candidate);
        }
      }
      if (regions.containsKey(requester)) {
        return Futures.failed(
            new IllegalStateException("%s asks for the shard of %s".formatted(requester, role)));
      }
      // The broker is down. It requests its shard after its restart.
      return Futures.successful(requester);
    }

    private @Nullable Member memberOf(akka.actor.ActorRef region) {
      Address address = region.path().address();
      Address canonical = address.hasLocalScope() ? cluster.selfMember().address() : address;
      for (Member member : cluster.state().getMembers()) {
        if (member.address().equals(canonical)
            && member.status() != MemberStatus.down()
            && member.status() != MemberStatus.removed()) {
          return member;
        }
      }
      return null;
    }

    @Override
    public Future<Set<String>> rebalance(
        Map<akka.actor.ActorRef, IndexedSeq<String>> regions, Set<String> inProgress) {
      return Futures.successful(Set.of());
    }
  }
}
