package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DrainPlanTest {
  private final TreeMap<Integer, Broker> brokers = new TreeMap<>();

  private void broker(int id, @Nullable String rack, boolean up) {
    brokers.put(id, new Broker(id, "host", 9_092, rack, up));
  }

  private ClusterState cluster(Partition... partitions) {
    TreeMap<String, Topic> topics = new TreeMap<>();
    topics.put("t", new Topic("t", Uuid.ONE_UUID, false, 1, List.of(partitions)));
    return new ClusterState("cluster", 1, brokers, topics, List.of(), List.of());
  }

  private static Partition partition(int index, Integer... replicas) {
    return new Partition(index, replicas[0], List.of(replicas), List.of(replicas));
  }

  private static Reassignment move(int partition, Integer... replicas) {
    return new Reassignment(new TopicPartition("t", partition), List.of(replicas));
  }

  @Test
  void eachReplicaGoesToTheBrokerWithTheFewest() {
    for (int id = 1; id <= 4; id++) {
      broker(id, null, true);
    }
    broker(5, null, false);

    assertThat(
            new DrainPlan(
                    cluster(
                        partition(0, 1, 2),
                        partition(1, 2, 1),
                        partition(2, 1, 2),
                        partition(3, 3, 1)),
                    2)
                .replicasAway(Set.of(), Set.of()))
        .containsExactly(move(0, 1, 4), move(1, 3, 1), move(2, 1, 4));
  }

  @Test
  void aRackIsNotUsedTwiceIfThereIsAnother() {
    broker(1, "a", true);
    broker(2, "b", true);
    broker(3, "a", true);
    broker(4, "b", true);

    assertThat(
            new DrainPlan(cluster(partition(0, 1, 2), partition(1, 4, 1)), 2)
                .replicasAway(Set.of(), Set.of()))
        .containsExactly(move(0, 1, 4));
  }

  @Test
  void whatMovesOrHasNoOtherBrokerStays() {
    broker(1, null, true);
    broker(2, null, true);
    broker(3, null, true);

    assertThat(
            new DrainPlan(cluster(partition(0, 1, 2, 3), partition(1, 2)), 2)
                .replicasAway(Set.of(new TopicPartition("t", 1)), Set.of()))
        .isEmpty();
  }

  @Test
  void aCordonedBrokerGetsNothing() {
    for (int id = 1; id <= 4; id++) {
      broker(id, null, true);
    }

    assertThat(
            new DrainPlan(cluster(partition(0, 1, 3), partition(1, 4, 1)), 3)
                .replicasAway(Set.of(), Set.of(2)))
        .containsExactly(move(0, 1, 4));
  }

  @Test
  void leadershipsLeaveANodeAndComeBack() {
    broker(1, null, true);
    broker(2, null, true);
    broker(3, null, true);

    assertThat(
            new DrainPlan(
                    cluster(partition(0, 1, 2, 3), partition(1, 1, 3, 2), partition(2, 2, 1, 3)), 1)
                .leadershipsAway())
        .as("the last of the replicas leads only if all others are out of sync")
        .containsExactly(move(0, 3, 2, 1), move(1, 3, 2, 1));
    assertThat(
            new DrainPlan(
                    cluster(partition(0, 3, 2, 1), partition(1, 3, 2, 1), partition(2, 2, 1, 3)), 1)
                .leadershipsBack())
        .containsExactly(move(0, 1, 3, 2));
  }
}
