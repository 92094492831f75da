package dev.ritsem.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransactionSettingsTest {
  @Test
  void theDefaultsAreKafkas() {
    TransactionSettings settings = TransactionSettings.of(Settings.defaults());
    assertThat(settings.maxTimeoutMs()).isEqualTo(900_000);
    assertThat(settings.idExpirationMs()).isEqualTo(604_800_000);
    assertThat(settings.twoPhaseCommit()).isFalse();
  }

  @Test
  void theTopicHasAtMostOneReplicaPerNodeByDefault() {
    assertThat(topic(1).replicationFactor()).isEqualTo(1);
    assertThat(topic(1).configs()).containsEntry("min.insync.replicas", "1");
    assertThat(topic(2).replicationFactor()).isEqualTo(2);
    assertThat(topic(5).replicationFactor()).isEqualTo(3);
    assertThat(topic(5).partitions()).isEqualTo(50);
    assertThat(topic(5).configs())
        .isEqualTo(
            Map.of(
                "cleanup.policy", "compact",
                "compression.type", "uncompressed",
                "min.insync.replicas", "2",
                "segment.bytes", "16777216",
                "unclean.leader.election.enable", "false"));

    CoordinatorTopic chosen =
        topic(1, "transaction.state.log.replication.factor=5", "transaction.state.log.min.isr=4");
    assertThat(chosen.replicationFactor()).isEqualTo(5);
    assertThat(chosen.configs()).containsEntry("min.insync.replicas", "4");
  }

  private static CoordinatorTopic topic(int voters, String... assignments) {
    SettingsLoader loader =
        new SettingsLoader(new SettingsCatalogue(List.of(TransactionSettings.section())));
    for (String assignment : assignments) {
      loader.assignment(assignment);
    }
    return TransactionSettings.TOPIC.topic(loader.load().settings(), voters);
  }
}
