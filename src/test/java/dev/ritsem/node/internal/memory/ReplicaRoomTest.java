package dev.ritsem.node.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.testing.ReplicasInMemory;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaRoomTest {
  private static final int CROWDED = 1;
  private static final int OTHER = 2;

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  /** Its durable room holds 160 active replicas. */
  private final MemoryBudget budget = new MemoryBudget(4_000_000);

  private final MetadataMemory memory =
      new MetadataMemory(
          budget, new ImagePublisher(), new ReplicasInMemory(List.of()), Settings::defaults);
  private final ControllerCore core =
      cluster.core.within(
          new ReplicaRoom(id -> id.value() == CROWDED ? memory.replicasMax() : Integer.MAX_VALUE));

  @Test
  void aBrokerGetsOnlyTheReplicasThatFitBesideItsOtherState() {
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.accountLimit());
    commit(creationOn(CROWDED, "a", 31));

    assertRefused(creationOn(CROWDED, "b", 2));
    commit(creationOn(CROWDED, "b", 1));
    assertRefused(secondPartitionOn(CROWDED, "b"));
  }

  @Test
  void replicasTakeNoMoreThanOneAccount() {
    commit(creationOn(CROWDED, "a", 128));

    assertRefused(creationOn(CROWDED, "b", 1));
  }

  @Test
  void theReplicasThatABrokerHasCountOnce() {
    commit(creationOn(CROWDED, "a", 100));
    budget.charge(MemoryBudget.NODE, MemoryUse.METADATA).resize(100 * 20_000);

    commit(creationOn(CROWDED, "b", 28));
  }

  @Test
  void aShareThatWasFilledBeforeARestartLeavesRoomForSmallTopics() {
    budget.charge(MemoryBudget.NODE, MemoryUse.PRODUCERS).resize(budget.accountLimit());

    commit(creationOn(CROWDED, "a", 10));
  }

  @Test
  void aFullBrokerRefusesOnlyItsOwnNewPartitionsOfUsers() {
    commit(creationOn(CROWDED, "a", 10));
    budget.charge("mallory", MemoryUse.PRODUCERS).resize(budget.limit());
    assertRefused(creationOn(CROWDED, "b", 1));

    commit(creationOn(OTHER, "b", 1));
    commit(creationOn(CROWDED, SystemTopics.CONSUMER_OFFSETS, 1));
    commit(secondPartitionOn(CROWDED, SystemTopics.CONSUMER_OFFSETS));
    NewReassignment move = new NewReassignment(new TopicPartition("b", 0), List.of(CROWDED));
    commit(new AlterReassignments(List.of(move), false));
  }

  private void assertRefused(ControllerRequest<?> request) {
    assertThatThrownBy(() -> commit(request)).hasMessageContaining("Node 1 has no memory");
  }

  private void commit(ControllerRequest<?> request) {
    long before = cluster.image.version();
    cluster.commit(core.decide(cluster.image, request));
    assertThat(cluster.image.version()).isGreaterThan(before);
  }

  private static CreatePartitions secondPartitionOn(int broker, String topic) {
    return new CreatePartitions(
        List.of(new NewPartitions(topic, 2, List.of(List.of(broker)))), false, null);
  }

  private static CreateTopics creationOn(int broker, String topic, int partitions) {
    List<ReplicaAssignment> assignments =
        IntStream.range(0, partitions)
            .mapToObj(partition -> new ReplicaAssignment(partition, List.of(broker)))
            .toList();
    return new CreateTopics(
        List.of(
            new NewTopic(topic, NewTopic.USE_DEFAULT, NewTopic.USE_DEFAULT, assignments, Map.of())),
        false);
  }
}
