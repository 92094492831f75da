package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.ShardRegion.CurrentShardRegionState;
import akka.cluster.sharding.typed.ClusterShardingQuery;
import akka.cluster.sharding.typed.GetShardRegionState;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

  private static final Settings QUICKLY_IDLE =
      Settings.of(
          LogSettings.all(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("50", "a test")));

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

  @Test
  void aNodeWhoseReplicasHaveNotStartedStopsCleanly() {
    ReplicationTestNode lonely = start(FIRST);
    // It never joins a cluster, so its shard is not placed.
    lonely.publish(TOPIC);
    lonely.close();
    assertThat(home.resolve("node-1").resolve("data").resolve("topic-0")).doesNotExist();
  }

  @Test
  @SuppressWarnings("ReferenceEquality")
  void aReplicaStartsWithoutTheShardingOfOtherNodes() {
    try (ReplicationTestNode first = start(FIRST);
        ReplicationTestNode second = start(SECOND)) {
      join(first, first);
      join(second, first);
      Patience.await(
          "both are members",
          () -> Cluster.get(second.system()).selfMember().status() == MemberStatus.up());
      first
          .system()
          .classicSystem()
          .actorSelection("/system/sharding")
          .tell(PoisonPill.getInstance(), ActorRef.noSender());

      second.publish(TOPIC);
      second.leader("topic", 1).append(Batches.allReplicas("a"), answers);

      assertThat(answers.next().isStored()).isTrue();
    }
  }

  @Test
  void anIdleReplicaIsAPassivatedEntityThatItsNextRequestStarts() {
    try (ReplicationTestNode node = start(FIRST)) {
      join(node, node);
      node.publish(TOPIC);
      Partition partition = node.leader("topic", 0);
      assertThat(entities(node)).isEmpty();

      for (int round = 0; round < 3; round++) {
        partition.append(Batches.allReplicas("a"), answers);
        assertThat(answers.next().baseOffset()).isEqualTo(round);
        Patience.await(
            "the entity has passivated", () -> partition.isIdle() && entities(node).isEmpty());
      }
    }
  }

  /** Otherwise the controller takes it for crashed, and does not elect it as an eligible leader. */
  @Test
  void aDownedNodeClosesItsLogsCleanly() {
    try (ReplicationTestNode node = start(FIRST, Settings.defaults())) {
      join(node, node);
      node.publish(TOPIC);
      node.leader("topic", 0).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();

      Cluster cluster = Cluster.get(node.system());
      cluster.manager().tell(new Down(cluster.selfMember().address()));
      Patience.await("the node is shut out", cluster::isTerminated);
    }

    assertThat(home.resolve("node-1").resolve("data").resolve(".kafka_cleanshutdown")).exists();
  }

  private static List<String> entities(ReplicationTestNode node) {
    CurrentShardRegionState state =
        AskPattern.<ClusterShardingQuery, CurrentShardRegionState>ask(
                ClusterSharding.get(node.system()).shardState(),
                replyTo -> new GetShardRegionState(ShardedReplicas.KEY, replyTo),
                Duration.ofSeconds(20),
                node.system().scheduler())
            .toCompletableFuture()
            .join();
    return state.getShards().stream().flatMap(shard -> shard.getEntityIds().stream()).toList();
  }

  private ReplicationTestNode start(BrokerId id) {
    return start(id, QUICKLY_IDLE);
  }

  private ReplicationTestNode start(BrokerId id, Settings settings) {
    return ReplicationTestNode.member(
        ReplicationTestNode.Member.sharded(id, settings),
        FORMATTED,
        home.resolve("node-" + id),
        new ManualClock(1_700_000_000_000L));
  }

  private static void join(ReplicationTestNode node, ReplicationTestNode seed) {
    Cluster cluster = Cluster.get(node.system());
    cluster.manager().tell(Join.create(Cluster.get(seed.system()).selfMember().address()));
  }
}
