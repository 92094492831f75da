package dev.ritsem.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.AddressTerminated;
import akka.cluster.Member;
import akka.cluster.sharding.ClusterSharding;
import akka.cluster.sharding.ShardRegion;
import akka.cluster.sharding.ShardRegion.CurrentRegions;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.event.AddressTerminatedTopic;
import akka.pattern.Patterns;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicId;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.replication.role.AppendOutcomes;
import dev.ritsem.replication.role.Batches;
import dev.ritsem.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicas as entities of Cluster Sharding, in actor systems that form a cluster. */
@Tag("pre-merge")
@Timeout(120)
class ShardedReplicasTest {
  private static final BrokerId FIRST = new BrokerId(1);
  private static final BrokerId SECOND = new BrokerId(2);
  private static final TopicId TOPIC_ID = new TopicId(1, 1);
  private static final TopicCreated TOPIC =
      new TopicCreated(
          new TopicImage(
              "topic",
              TOPIC_ID,
              List.of(
                  PartitionRegistration.initial(List.of(FIRST), List.of(FIRST)),
                  PartitionRegistration.initial(List.of(SECOND), List.of(SECOND))),
              Map.of()));
  private static final ClusterImage FORMATTED =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, FIRST, SECOND);

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();

  @Test
  void eachBrokerHostsOnlyItsOwnReplicas() {
    try (ReplicationTestNode first = start(FIRST);
        ReplicationTestNode second = start(SECOND)) {
      join(first, first);
      join(second, first);
      first.publish(TOPIC);
      second.publish(TOPIC);

      first.leader("topic", 0).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      second.leader("topic", 1).append(Batches.allReplicas("b"), answers);
      assertThat(answers.next().isStored()).isTrue();
      assertThat(first.replicas().find(new TopicPartition("topic", 1))).isNull();
      assertThat(second.replicas().find(new TopicPartition("topic", 0))).isNull();

      second.publish(new TopicDeleted(TOPIC_ID));
      Patience.await(
          "the directory has gone",
          () -> Files.notExists(home.resolve("node-2").resolve("data").resolve("topic-1")));
    }
  }

  /**
   * Akka reports the end of a member by its address. If that reaches the coordinator of the shards
   * after the member's next incarnation has registered, the coordinator would never place its
   * shard. The member is healthy, so it must not leave the cluster for that.
   */
  @Test
  void aNodeThatTheCoordinatorOfTheShardsHasForgottenRegistersAgain() {
    try (ReplicationTestNode first = start(FIRST);
        ReplicationTestNode second = start(SECOND)) {
      join(first, first);
      join(second, first);
      Member member = Cluster.get(second.system()).selfMember();
      Address address = member.address();
      Patience.await("the region has registered", () -> regions(first).contains(address));
      AddressTerminatedTopic.get(first.system().classicSystem())
          .publish(AddressTerminated.apply(address));
      Patience.await("the region is forgotten", () -> !regions(first).contains(address));

      second.publish(TOPIC);
      second.leader("topic", 1).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      assertThat(regions(first)).contains(address);
      assertThat(Cluster.get(second.system()).selfMember().uniqueAddress())
          .isEqualTo(member.uniqueAddress());
      assertThat(Cluster.get(second.system()).isTerminated()).isFalse();
    }
  }

  @Test
  void aNodeWhoseReplicasHaveNotStartedStopsCleanly() {
    ReplicationTestNode lonely = start(FIRST);
    // It never joins a cluster, so its shard is not placed.
    lonely.publish(TOPIC);
    lonely.close();
    assertThat(home.resolve("node-1").resolve("data").resolve("topic-0")).doesNotExist();
  }

  @Test
  void anEntityIdNamesTopicPartitionAndBroker() {
    TopicIdPartition id = new TopicIdPartition(TOPIC_ID, "topic", 4);
    assertThat(ReplicaHost.entityId(id, SECOND)).isEqualTo(TOPIC_ID + ":4@2");
    assertThat(ReplicaHost.shardId(ReplicaHost.entityId(id, SECOND))).isEqualTo("2");
  }

  /** The regions that the coordinator knows; empty while it is not known itself. */
  private static Set<Address> regions(ReplicationTestNode asked) {
    ActorRef region =
        ClusterSharding.get(asked.system().classicSystem()).shardRegion("PartitionReplica");
    CurrentRegions known =
        (CurrentRegions)
            Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), Duration.ofSeconds(20))
                .toCompletableFuture()
                .join();
    return known.getRegions();
  }

  private ReplicationTestNode start(BrokerId id) {
    return ReplicationTestNode.member(
        ReplicationTestNode.Member.sharded(id),
        FORMATTED,
        home.resolve("node-" + id),
        new ManualClock(1_700_000_000_000L));
  }

  private static void join(ReplicationTestNode node, ReplicationTestNode seed) {
    Cluster cluster = Cluster.get(node.system());
    cluster.manager().tell(Join.create(Cluster.get(seed.system()).selfMember().address()));
  }
}
