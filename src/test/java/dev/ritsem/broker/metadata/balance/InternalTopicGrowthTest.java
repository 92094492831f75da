package dev.ritsem.broker.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InternalTopicGrowthTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);
  private final InternalTopicGrowth growth = new InternalTopicGrowth("_schemas", 3, 2);

  @BeforeEach
  void createTopic() {
    cluster.assigned("_schemas", 0);
  }

  @Test
  void minInSyncReplicasRisesBetweenTheSecondAndTheThirdReplica() {
    step();
    assertThat(growth.next(cluster.image)).as("while a replica is copied").isEmpty();
    cluster.joins("_schemas", 1);

    assertThat(step()).isInstanceOf(AlterTopicConfigs.class);
    step();
    cluster.joins("_schemas", 2);

    assertThat(cluster.topic("_schemas").replicationFactor()).isEqualTo(3);
    assertThat(cluster.topic("_schemas").configs()).containsEntry("min.insync.replicas", "2");
    assertThat(growth.next(cluster.image)).isEmpty();
  }

  @Test
  void nothingGrowsWithTooFewRunningBrokers() {
    cluster.fence(2);

    assertThat(growth.next(cluster.image)).isEmpty();
  }

  @Test
  void aLoweredMinInSyncReplicasOfAGrownTopicStays() {
    cluster.assigned("grown", 0, 1, 2);

    assertThat(new InternalTopicGrowth("grown", 3, 2).next(cluster.image)).isEmpty();
  }

  private ControllerRequest<?> step() {
    ControllerRequest<?> request = growth.next(cluster.image).orElseThrow();
    cluster.commit(cluster.core.decide(cluster.image, request));
    return request;
  }
}
