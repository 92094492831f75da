package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LocalReplicaChangesTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final TopicId ID = new TopicId(1, 2);
  private static final String TIERED = "remote.storage.enable";

  private final List<LogConfig> configs = new ArrayList<>();
  private final List<Integer> elsewhere = new ArrayList<>();
  private final LocalReplicaChanges changes =
      new LocalReplicaChanges(
          SELF,
          Settings::defaults,
          LogConfig.EARLY_EXPIRATION_MS,
          new LocalReplicaChanges.Listener() {
            @Override
            public void changed(
                TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
              configs.add(config);
            }

            @Override
            public void isElsewhere(TopicIdPartition id) {
              elsewhere.add(id.partition());
            }

            @Override
            public void deleted(TopicIdPartition id) {}
          });

  private static TopicConfigsChanged tiered(boolean tiered) {
    return new TopicConfigsChanged(ID, Map.of(TIERED, Boolean.toString(tiered)), Set.of());
  }

  /** The settings are the same as before, but the copies from before are being deleted. */
  @Test
  void replicasHearThatTieringWasOffBetweenTwoImages() {
    PartitionRegistration partition =
        new PartitionRegistration(List.of(SELF), List.of(SELF), SELF, 0, 0);
    ClusterImage image =
        ClusterImage.EMPTY.applyAll(
            List.of(
                new TopicCreated(
                    new TopicImage("t", ID, List.of(partition), Map.of(TIERED, "true")))));
    changes.follow(image);
    changes.follow(image.applyAll(List.of(tiered(false), tiered(true))));

    assertThat(configs).extracting(LogConfig::isTiered).containsExactly(true, true);
    assertThat(configs).extracting(LogConfig::tieredEpoch).containsExactly(0, 1);
  }

  @Test
  void aTopicWithoutSettingsKeepsItsTieredEpoch() {
    PartitionRegistration partition =
        new PartitionRegistration(List.of(SELF), List.of(SELF), SELF, 0, 0);
    TopicImage topic = new TopicImage("t", ID, List.of(partition), Map.of(TIERED, "true"));
    changes.follow(
        ClusterImage.EMPTY.applyAll(
            List.of(
                new TopicCreated(topic), new TopicConfigsChanged(ID, Map.of(), Set.of(TIERED)))));

    assertThat(configs).extracting(LogConfig::tieredEpoch).containsExactly(1);
  }

  /** A replica keeps its instance if the next one is equal, so each could have its own. */
  @Test
  void equalSettingsAreOneInstance() {
    followChange("retention.ms", "1", "01");

    assertThat(configs.get(1)).isSameAs(configs.get(0));
  }

  @Test
  void replicasDoNotKeepTheOwnerOfTheirTopic() {
    followChange("ritsem.managed.by", "one", "another");

    assertThat(configs).containsOnly(LogConfig.defaults());
  }

  @Test
  void settingsAreKeptOnlyWhileATopicHasAReplicaHere() {
    BrokerId other = new BrokerId(2);
    List.of(other, SELF, other, SELF).forEach(broker -> changes.follow(withReplicaOn(broker)));

    assertThat(configs).extracting(LogConfig::retentionMs).containsExactly(1L, 1L);
    assertThat(configs.get(1)).isNotSameAs(configs.get(0));
    assertThat(elsewhere).containsExactly(0, 0);
  }

  private static ClusterImage withReplicaOn(BrokerId broker) {
    PartitionRegistration partition =
        new PartitionRegistration(List.of(broker), List.of(broker), broker, 0, 0);
    return ClusterImage.EMPTY.apply(
        new TopicCreated(new TopicImage("t", ID, List.of(partition), Map.of("retention.ms", "1"))));
  }

  private void followChange(String setting, String before, String after) {
    PartitionRegistration partition =
        new PartitionRegistration(List.of(SELF), List.of(SELF), SELF, 0, 0);
    ClusterImage image =
        ClusterImage.EMPTY.apply(
            new TopicCreated(new TopicImage("t", ID, List.of(partition), Map.of(setting, before))));
    changes.follow(image);
    changes.follow(image.apply(new TopicConfigsChanged(ID, Map.of(setting, after), Set.of())));
  }
}
