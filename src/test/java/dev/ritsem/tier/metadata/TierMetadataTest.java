package dev.ritsem.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.ritsem.config.SettingsException;
import dev.ritsem.model.BrokerId;
import dev.ritsem.node.NodeSettings;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What knows the remote segments is a matter of settings. */
@Tag("pre-merge")
class TierMetadataTest {
  private static final String CLASS_NAME = "remote.log.metadata.manager.class.name";

  private static RemoteLogMetadataManager open(Map<String, String> settings) {
    return TierMetadata.open(
        NodeSettings.of(settings),
        new TierMetadata.Node(
            new BrokerId(7),
            3,
            "cluster-1",
            "/data",
            name -> new TierMetadata.Listener(name + ":9092", "PLAINTEXT")),
        new SimulatedMetadataTopic(Seeds.random(1)).parts());
  }

  @Test
  void theNodeItselfStandsForKafkasDefaultClass() throws Exception {
    String name =
        "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager";
    for (Map<String, String> settings :
        Set.of(Map.<String, String>of(), Map.of(CLASS_NAME, name))) {
      try (RemoteLogMetadataManager metadata = open(settings)) {
        assertThat(metadata).isInstanceOf(TopicSegmentMetadata.class);
      }
    }
    assertThatThrownBy(() -> open(Map.of("rlmm.config.remote.log.metadata.topic.min.isr", "none")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("rlmm.config.remote.log.metadata.topic.min.isr=none");
  }

  @Test
  void aPluginHasItsSettingsAndThoseOfTheNode() throws Exception {
    RemoteLogMetadataManager metadata =
        open(
            Map.of(
                CLASS_NAME,
                TestedMetadata.class.getName(),
                "remote.log.metadata.manager.class.path",
                TestedMetadata.class.getProtectionDomain().getCodeSource().getLocation().getPath(),
                "remote.log.metadata.manager.listener.name",
                "PLAINTEXT",
                "rlmm.config.own",
                "x"));
    assertThat(metadata.isReady(RandomSegments.PARTITION)).isFalse();
    metadata.onPartitionLeadershipChanges(Set.of(RandomSegments.PARTITION), Set.of());
    await().until(() -> metadata.isReady(RandomSegments.PARTITION));
    assertThat(metadata.highestOffsetForEpoch(RandomSegments.PARTITION, 3)).contains(3L);
    assertThat(metadata.remoteLogSize(RandomSegments.PARTITION, 3)).isEqualTo(5);
    assertThat(metadata.listRemoteLogSegments(RandomSegments.PARTITION)).isExhausted();

    assertThatThrownBy(() -> metadata.remoteLogSegmentMetadata(RandomSegments.PARTITION, 0, 0))
        .isInstanceOf(RemoteResourceNotFoundException.class)
        .hasMessageContainingAll(
            "own=x",
            "broker.id=7",
            "cluster.id=cluster-1",
            "log.dir=/data",
            "remote.log.metadata.common.client.bootstrap.servers=PLAINTEXT:9092",
            "remote.log.metadata.common.client.security.protocol=PLAINTEXT");
  }

  @Test
  void aFailureOfAPluginIsLoggedWhereItHasNoOtherAnswer() throws Exception {
    try (CapturedLog log = new CapturedLog(PartitionNotices.class.getName(), Level.ERROR);
        RemoteLogMetadataManager metadata =
            open(Map.of(CLASS_NAME, TestedMetadata.class.getName()))) {
      metadata.onStopPartitions(Set.of(RandomSegments.PARTITION));
      await().until(() -> !log.lines().isEmpty());
      assertThat(log.lines().get(0)).contains("1 changed partitions", "as tested");
    }
  }

  @Test
  void aNodeDescribesItselfToThePlugin(@TempDir Path directory) {
    Map<String, String> settings =
        Map.of(
            "ritsem.tier",
            directory.toString(),
            "log.dirs",
            directory.resolve("data").toString(),
            "listeners",
            "PLAINTEXT://localhost:0,PLUGINS://localhost:0",
            "advertised.listeners",
            "PLUGINS://node.test:9093",
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,PLUGINS:PLAINTEXT",
            CLASS_NAME,
            TestedMetadata.class.getName(),
            "rlmm.config.refused",
            "yes");
    assertThatThrownBy(() -> start(settings, "PLUGINS"))
        .hasStackTraceContaining("client.bootstrap.servers=node.test:9093")
        .hasStackTraceContaining("log.dir=" + directory.resolve("data"))
        .hasStackTraceContaining("cluster.id=");
    assertThatThrownBy(() -> start(settings, "PLAINTEXT"))
        .hasStackTraceContaining("listeners must have one of this name, with a port");
  }

  private static void start(Map<String, String> settings, String listener) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("remote.log.metadata.manager.listener.name", listener);
    StartedNode.with(all).close();
  }
}
