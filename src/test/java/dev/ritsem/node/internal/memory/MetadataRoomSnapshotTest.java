package dev.ritsem.node.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MetadataRoomSnapshotTest {
  private static final long BYTES_MAX = 20_000;

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);
  private final ControllerCore core =
      cluster.core.within(
          new MetadataRoom(any -> Optional.of(NodeRoom.UNLIMITED), Settings.defaults(), BYTES_MAX));

  @Test
  void theControllerRefusesWhatNoSnapshotCouldHold() {
    fill();

    assertThat(MetadataSubjects.FORMAT.sizeOf(cluster.image))
        .isBetween(BYTES_MAX - 1_000, BYTES_MAX);
  }

  @Test
  void internalTopicsAndChangesThatAddNothingPassWithoutRoom() {
    fill();
    commit(creationOf(SystemTopics.CONSUMER_OFFSETS, 100));
    commit(creationOf(SystemTopics.TRANSACTION_STATE, 100));

    commit(setting("t0", "retention.ms", "1000"));
    assertThatThrownBy(() -> commit(setting("t0", "min.insync.replicas", "1")))
        .hasMessageContaining("would exceed");
  }

  @Test
  void shortTopicConfigsHaveASixthMoreRoom() {
    fill();

    for (int i = 0; i < 10; i++) {
      commit(setting("t" + i, "min.insync.replicas", "1"));
    }

    assertThat(MetadataSubjects.FORMAT.sizeOf(cluster.image)).isGreaterThan(BYTES_MAX);
  }

  @Test
  void usersMayFill48Megabytes() {
    String value = "x".repeat(1 << 20);
    for (int i = 0; i < 47; i++) {
      cluster.apply(new GroupConfigsChanged("g" + i, Map.of("a", value), Set.of()));
    }
    cluster.commit(newController().decide(cluster.image, creationOf("a", 1)));
    cluster.apply(new GroupConfigsChanged("last", Map.of("a", value), Set.of()));

    assertThatThrownBy(() -> newController().decide(cluster.image, creationOf("b", 1)))
        .hasMessageContaining("48 MB");
  }

  private ControllerCore newController() {
    return cluster.core.within(
        new MetadataRoom(any -> Optional.of(NodeRoom.UNLIMITED), Settings.defaults()));
  }

  private void fill() {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1_000; i++) {
                commit(creationOf("t" + i, 1));
              }
            })
        .hasMessageContaining("would exceed");
  }

  private void commit(ControllerRequest<?> request) {
    cluster.commit(core.decide(cluster.image, request));
  }

  private static CreateTopics creationOf(String topic, int partitions) {
    return new CreateTopics(
        List.of(new NewTopic(topic, partitions, 1, List.of(), Map.of("retention.ms", "9000"))),
        false);
  }

  private static AlterTopicConfigs setting(String topic, String key, String value) {
    return new AlterTopicConfigs(
        List.of(ConfigAlteration.incremental(topic, List.of(ConfigOperation.set(key, value)))),
        false);
  }
}
