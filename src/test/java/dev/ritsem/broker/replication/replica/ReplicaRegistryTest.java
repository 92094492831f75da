package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import org.junit.jupiter.api.Test;

class ReplicaRegistryTest {
  private static final TopicId OLD = new TopicId(1, 1);
  private static final TopicId NEW = new TopicId(2, 2);

  private static final LogHome NO_HOME = new TestHome(null);

  private final ReplicaRegistry registry = new ReplicaRegistry();

  @Test
  void aReplicaIsFoundByNameAndById() {
    ReplicaHandle third = replica(OLD, 3);
    registry.add(third);
    assertThat(registry.find(new TopicPartition("topic", 3))).isSameAs(third);
    assertThat(registry.find(OLD, 3)).isSameAs(third);
    assertThat(registry.find(OLD, 2)).as("a gap below").isNull();
    assertThat(registry.find(OLD, 4)).isNull();
    assertThat(registry.find(OLD, -1)).isNull();
    assertThat(registry.find(NEW, 3)).isNull();
  }

  @Test
  void aRecreatedTopicHidesTheOldOneDuringItsDeletion() {
    ReplicaHandle before = replica(OLD, 0);
    ReplicaHandle after = replica(NEW, 0);
    registry.add(before);
    registry.add(after);
    registry.remove(before);
    assertThat(registry.find(new TopicPartition("topic", 0))).isSameAs(after);
    assertThat(registry.find(OLD, 0)).isNull();
    assertThat(registry.find(NEW, 0)).isSameAs(after);
    assertThat(registry.all()).containsExactly(after);
  }

  @Test
  void allReplicasAreTheSameListUntilOneComesOrGoes() {
    ReplicaHandle first = replica(OLD, 0);
    registry.add(first);
    assertThat(registry.all()).containsExactly(first).isSameAs(registry.all());
    ReplicaHandle second = replica(OLD, 1);
    registry.add(second);
    assertThat(registry.all()).containsExactlyInAnyOrder(first, second);
    registry.remove(first);
    assertThat(registry.all()).containsExactly(second);
  }

  private static ReplicaHandle replica(TopicId id, int partition) {
    return new ReplicaHandle(
        new TopicIdPartition(id, "topic", partition),
        LogConfig.defaults(),
        NO_HOME,
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics());
  }
}
