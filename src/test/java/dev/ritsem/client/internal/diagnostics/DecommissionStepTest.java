package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.AddVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Cordon;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Forget;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Gone;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.MoveReplicas;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.RemoveVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Stop;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Stuck;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.View;
import dev.ritsem.client.internal.diagnostics.Quorum.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DecommissionStepTest {
  private final TreeMap<Integer, Broker> brokers = new TreeMap<>();
  private final List<Partition> partitions = new ArrayList<>();
  private final Set<Integer> voters = new TreeSet<>(Set.of(1, 2, 3));
  private final Set<Integer> cordoned = new HashSet<>();
  private final Map<Integer, Integer> failures = new HashMap<>();

  private void brokers(int count) {
    IntStream.rangeClosed(1, count).forEach(id -> broker(id, true));
  }

  private void broker(int id, boolean up) {
    brokers.put(id, new Broker(id, "host", 9_092, null, up));
  }

  private void partition(Integer... replicas) {
    List<Integer> all = List.of(replicas);
    partitions.add(new Partition(partitions.size(), replicas[0], all, all));
  }

  private ClusterState state() {
    TreeMap<String, Topic> topics = new TreeMap<>();
    topics.put("t", new Topic("t", Uuid.ONE_UUID, false, 1, List.copyOf(partitions)));
    return new ClusterState("cluster", 1, brokers, topics, List.of(), List.of());
  }

  private DecommissionStep next(int node) {
    return DecommissionStep.next(
        new View(
            state(),
            cordoned,
            Set.of(),
            voters.stream().map(id -> new Member(id, true, 0, "disk" + id, "")).toList(),
            brokers.keySet().stream()
                .collect(Collectors.toMap(id -> id, id -> failures.getOrDefault(id, 0)))),
        node);
  }

  private void apply(DecommissionStep step, int node) {
    if (step instanceof Cordon) {
      cordoned.add(node);
    } else if (step instanceof MoveReplicas replicas) {
      for (Reassignment move : replicas.moves()) {
        int index = move.partition().partition();
        partitions.set(
            index, new Partition(index, move.replicas().get(0), move.replicas(), move.replicas()));
      }
    } else if (step instanceof AddVoter voter) {
      voters.add(voter.node());
    } else if (step instanceof RemoveVoter voter) {
      voters.remove(voter.voter().id());
    } else if (step instanceof Stop) {
      broker(node, false);
    } else if (step instanceof Forget) {
      brokers.remove(node);
    }
  }

  @Test
  void aNodeLeavesWhenOthersHaveWhatItHad() {
    brokers(4);
    partition(1, 2, 3);
    partition(3, 1);
    List<Class<?>> steps = new ArrayList<>();
    DecommissionStep step = next(3);
    while (!(step instanceof Gone)) {
      steps.add(step.getClass());
      apply(step, 3);
      step = next(3);
    }

    assertThat(steps)
        .containsExactly(
            Cordon.class,
            MoveReplicas.class,
            AddVoter.class,
            RemoveVoter.class,
            Stop.class,
            Forget.class);
    assertThat(voters).containsExactly(1, 2, 4);
    assertThat(partitions).allSatisfy(one -> assertThat(one.replicas()).doesNotContain(3));
  }

  @Test
  void anotherNodeKeepsTheMetadataIfTheFirstDoesNotCatchUp() {
    brokers(5);
    cordoned.add(3);
    List<Integer> tried = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      AddVoter step = (AddVoter) next(3);
      tried.add(step.node());
      failures.merge(step.node(), 1, Integer::sum);
    }

    assertThat(tried).containsExactly(4, 4, 4, 5, 5, 5, 4);
  }

  @Test
  void whatWouldStopTheDepartureLaterIsReportedBeforeTheFirstMove() {
    brokers(3);
    partition(3);
    partition(1, 2, 3);

    assertThat(next(3)).isEqualTo(new Stuck(1, new TopicPartition("t", 1)));
  }

  @Test
  void aReplicaThatNoOtherNodeCanTakeKeepsTheNode() {
    brokers(3);
    cordoned.add(3);
    partition(1, 2, 3);

    assertThat(next(3)).isInstanceOf(Stuck.class);
  }

  @Test
  void aDeadNodeIsNotCordoned() {
    brokers(4);
    broker(4, false);

    assertThat(next(4)).isInstanceOf(Forget.class);
  }

  /** During a move a partition has the replicas of before and of afterwards. */
  @Test
  void movesOfOthersAreNoBaseForAPlan() {
    brokers(4);
    partition(1, 2, 3, 4);
    partition(1, 2, 3);
    ClusterState before = state();
    partitions.set(0, new Partition(0, 1, List.of(1, 2, 4), List.of(1, 2, 4)));

    assertThat(ReplicaMover.movingSince(before, List.of(), state()))
        .containsExactly(new TopicPartition("t", 0));
    assertThat(
            ReplicaMover.movingSince(
                before,
                List.of(
                    new OngoingReassignment(
                        new TopicPartition("t", 1), List.of(1, 2, 3), List.of(1, 2, 4))),
                before))
        .containsExactly(new TopicPartition("t", 1));
  }
}
