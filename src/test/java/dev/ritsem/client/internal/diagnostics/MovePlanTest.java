package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MovePlanTest {
  private static final int NODES = 4;
  private static final int PARTITIONS = 6;

  /** Four nodes; all partitions lie on the first two. */
  private static ClusterState cluster() {
    return cluster(id -> "rack");
  }

  private static ClusterState cluster(IntFunction<String> racks) {
    SortedMap<Integer, Broker> brokers = new TreeMap<>();
    IntStream.rangeClosed(1, NODES)
        .forEach(id -> brokers.put(id, new Broker(id, "host", 9_092, racks.apply(id), id < NODES)));
    List<Partition> partitions =
        IntStream.range(0, PARTITIONS)
            .mapToObj(index -> new Partition(index, 1, List.of(1, 2), List.of(1, 2)))
            .toList();
    SortedMap<String, Topic> topics = new TreeMap<>();
    topics.put("rides", new Topic("rides", Uuid.ONE_UUID, false, 2, partitions));
    return new ClusterState("cluster", 1, brokers, topics, List.of(), List.of());
  }

  @Test
  void onePartitionGetsTheNodesInTheirOrder() {
    TopicPartition one = new TopicPartition("rides", 0);
    assertThat(MovePlan.to(cluster(), List.of(one), List.of(3, 1)))
        .containsExactly(new Reassignment(one, List.of(3, 1)));
    assertThat(MovePlan.to(cluster(), List.of(one), List.of(1, 2))).isEmpty();
  }

  @Test
  void aTopicIsSpreadAndKeepsItsNumberOfReplicas() {
    ClusterState state = cluster();
    List<Reassignment> moves = MovePlan.to(state, state.allPartitions(), List.of(2, 3));

    assertThat(moves).hasSize(PARTITIONS);
    assertThat(moves).allMatch(move -> move.replicas().size() == 2);
    assertThat(moves).filteredOn(move -> move.replicas().get(0) == 3).hasSize(PARTITIONS / 2);
  }

  @Test
  void aFurtherNodeGetsItsShareAndTheOthersKeepTheirs() {
    ClusterState state = cluster();
    Map<TopicPartition, List<Integer>> after = new HashMap<>();
    state.allPartitions().forEach(one -> after.put(one, List.of(1, 2)));
    MovePlan.to(state, state.allPartitions(), List.of(1, 2, 3))
        .forEach(move -> after.put(move.partition(), move.replicas()));

    for (int node : List.of(1, 2, 3)) {
      assertThat(after.values()).filteredOn(replicas -> replicas.contains(node)).hasSize(4);
      assertThat(after.values()).filteredOn(replicas -> replicas.get(0) == node).hasSize(2);
    }
  }

  @Test
  void evenSharesDoNotCostARack() {
    ClusterState state = cluster(id -> id == 1 ? "small" : "large");

    assertThat(MovePlan.to(state, state.allPartitions(), List.of(1, 2, 3)))
        .allSatisfy(move -> assertThat(move.replicas()).contains(1))
        .filteredOn(move -> move.replicas().contains(3))
        .hasSize(PARTITIONS / 2);
  }

  @Test
  void noMoveWeakensAPartition() {
    ClusterState state = cluster();
    assertThatThrownBy(() -> MovePlan.to(state, state.allPartitions(), List.of(3)))
        .hasMessage("rides-0 has 2 replicas: specify at least that many nodes");
    assertThatThrownBy(() -> MovePlan.to(state, state.allPartitions(), List.of(3, NODES)))
        .hasMessage("node 4 is not running");
  }
}
