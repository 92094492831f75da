package dev.ritsem.broker.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterBrokerConfigs;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionResult;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.node.internal.NodeSettings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CordonedLogDirsTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  @Test
  void aBrokerWithoutAnotherDirectoryGetsNoNewReplicas() {
    cordon(1, "*");
    cordon(2, "/a");

    assertThat(cluster.created("events", 20, 2).partitions())
        .allSatisfy(partition ->
            assertThat(partition.replicas())
                .containsExactlyInAnyOrder(new BrokerId(0), new BrokerId(2)));

    cordon(2, "/b,/a");
    assertThat(cluster.create(new NewTopic("more", 1, 2, Map.of())).message())
        .contains("only 1 broker(s) are registered or some brokers have all");
    cordon(0, "*");
    assertThat(cluster.create(new NewTopic("more", 1, 1, Map.of())).message())
        .contains("or have all their log directories cordoned");

    cordon(0, "");
    assertThat(cluster.create(new NewTopic("more", 1, 1, Map.of())).error())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void onlyDirectoriesOfTheBrokerCanBeCordoned() {
    assertThat(alter(1, "/a,/c").message()).endsWith("Missing entries : /c");
    assertThat(alter(1, "*,/a").message()).contains("must not contain other values");
    assertThat(alter(null, "*").message()).contains("broker id must be specified");
  }

  @Test
  void aValueThatDoesNotFitIntoTheJournalIsRefused() {
    assertThat(alter(9, "/".repeat(1_000_000)).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @Test
  void aFileCannotCordonAnotherDirectory() {
    Settings settings = NodeSettings.of(Map.of("log.dirs", "/a,/b", "cordoned.log.dirs", "/b,/c"));

    assertThatThrownBy(() -> LogSettings.directories(settings)).hasMessageEndingWith(": /c");
  }

  @Test
  void noReplicaIsReassignedToACordonedBroker() {
    cluster.assigned("events", 0);
    cordon(1, "*");
    NewReassignment move = new NewReassignment(new TopicPartition("events", 0), List.of(1));

    assertThat(
            cluster
                .core
                .decide(cluster.image, new TopicRequest.AlterReassignments(List.of(move), true))
                .reply())
        .extracting(PartitionResult::error)
        .containsExactly(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  }

  private void cordon(int broker, String directories) {
    assertThat(alter(broker, directories).error()).isEqualTo(ErrorCode.NONE);
  }

  private BrokerConfigResult alter(@Nullable Integer broker, String directories) {
    return cluster
        .commit(
            cluster.core.decide(
                cluster.image,
                new AlterBrokerConfigs(
                    List.of(
                        new BrokerConfigAlteration(
                            broker == null ? null : new BrokerId(broker),
                            List.of(ConfigOperation.set("cordoned.log.dirs", directories)),
                            false)),
                    false)))
        .get(0);
  }
}
