package dev.ritsem.broker.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.InSyncRacks;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MoveCancellationTest {
  private static final TopicPartition PARTITION = new TopicPartition("a", 0);

  private final ClusterFixture cluster = new ClusterFixture(ClusterFixture.settings(), 1);

  @BeforeEach
  void oneOfTwoTargetsHasCaughtUp() {
    for (int id = 0; id < 5; id++) {
      cluster.start(id, id < 2 ? "north" : "south");
    }
    cluster.assigned("a", 0, 1, 2);
    advance(List.of(new NewReassignment(PARTITION, List.of(2, 3, 4))), List.of());
    cluster.joins("a", 3);
  }

  @Test
  void theOldReplicasStayIfTheyHaveTheRecords() {
    assertThat(replicasAfterCancellation()).containsExactlyInAnyOrder(0, 1, 2);
  }

  @Test
  void theTargetStaysIfOnlyOneOfThemHasTheRecords() {
    cluster.fence(0);
    cluster.fence(1);

    assertThat(replicasAfterCancellation()).containsExactly(2, 3, 0, 1);
    assertThat(cluster.compareIsr("a").replicas()).map(BrokerId::value).containsExactly(2, 3, 0);
    assertThat(replicasAfterCancellation()).containsExactly(2, 3, 0);
    assertThat(BalanceImage.of(cluster.image).moving()).isEmpty();
  }

  @Test
  void aMoveThatNeedsAllItsTargetsIsLeftAlone() {
    List.of(0, 1, 2, 3).forEach(cluster::fence);

    assertThat(MoveCancellation.changes(partition(), anyRacks())).isTrue();
    assertThat(replicasAfterCancellation()).contains(3).doesNotContain(4);
    assertThat(MoveCancellation.changes(partition(), anyRacks())).isFalse();
  }

  @Test
  void theTargetStaysIfTheOldReplicasWithTheRecordsLackItsRack() {
    cluster.brokerValues.put("ritsem.min.insync.racks", "2");
    advance(List.of(), List.of(PARTITION));
    advance(List.of(new NewReassignment(PARTITION, List.of(0, 3, 4))), List.of());
    cluster.joins("a", 3);
    cluster.fence(2);

    assertThat(replicasAfterCancellation()).contains(3).doesNotContain(4);
  }

  private InSyncRacks anyRacks() {
    return InSyncRacks.of(cluster.image, Map.of(), 1);
  }

  private List<Integer> replicasAfterCancellation() {
    advance(List.of(), List.of(PARTITION));
    return partition().replicas().stream().map(BrokerId::value).toList();
  }

  private void advance(List<NewReassignment> begun, List<TopicPartition> cancelled) {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new AdvanceBalance(
                BalanceImage.of(cluster.image), begun, cancelled, List.of(), false)));
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }
}
