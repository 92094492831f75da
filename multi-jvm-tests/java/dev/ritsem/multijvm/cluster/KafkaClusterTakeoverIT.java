package dev.ritsem.multijvm.cluster;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.takeover.KafkaRelease;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.node.internal.takeover.ReleaseRefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes of Apache Kafka end one after the other, two of them by {@code kill -9}, while a
 * client produces and consumes. Ritsem continues on their disks: the client notices a pause, and
 * has everything that was acknowledged, once. Later, after the same end, Apache Kafka has it.
 *
 * <p>Nothing is produced when Apache Kafka takes over. After a restart of all its nodes it knows
 * only the last batch of each producer, and stores earlier ones again if they are repeated.
 */
@Tag("nightly")
@Timeout(900)
class KafkaClusterTakeoverIT {
  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @Test
  void nothingIsLostOnTheWayThereAndBack(@TempDir Path directory) throws IOException {
    for (int id = 1; id <= 3; id++) {
      cluster.with(id, NodeOptions.defaults().with("log.dirs", logs(directory, id).toString()));
    }
    cluster.prepare(directory);
    cluster.nodes().forEach(RealNode::installKafka);
    cluster.launchAll();

    try (AuditedTopic topic = AuditedTopic.start(cluster, "taken-over")) {
      topic.awaitFlow();
      cluster.node(1).stop();
      topic.awaitFlow();
      killOthers();
      for (int id = 1; id <= 3; id++) {
        approve(id, logs(directory, id));
        cluster.node(id).install(Checkout.root());
      }
      cluster.launchAll();
      topic.awaitFlow();
      topic.audit();

      cluster.node(1).stop();
      killOthers();
      releaseAll(directory);
      cluster.nodes().forEach(RealNode::installKafka);
      cluster.launchAll();
      topic.audit();
    }
    try (AuditedTopic another = AuditedTopic.start(cluster, "of-kafka")) {
      another.awaitFlow();
      another.audit();
    }
  }

  /** The nodes have then metadata of different age, because the first has ended before. */
  private void killOthers() {
    cluster.node(2).kill();
    cluster.node(3).kill();
  }

  /** A node with newer metadata than those before says so; then its file is for all. */
  private void releaseAll(Path directory) throws IOException {
    Path newest = release(1, directory, null);
    for (int id = 2; id <= 3; id++) {
      try {
        release(id, directory, newest);
      } catch (ReleaseRefusedException newer) {
        newest = release(id, directory, null);
        for (int before = 1; before < id; before++) {
          release(before, directory, newest);
        }
      }
    }
  }

  private @Nullable Path release(int id, Path directory, @Nullable Path metadata)
      throws IOException {
    String voters =
        cluster.nodes().stream()
            .map(node -> node.nodeId() + "@127.0.0.1:" + cluster.remotingOf(node).getPort())
            .collect(Collectors.joining(","));
    Settings settings =
        NodeSettings.of(
            Map.of(
                "node.id", Integer.toString(id),
                "log.dirs", logs(directory, id).toString(),
                "controller.quorum.voters", voters));
    return new KafkaRelease(SystemResources.REAL, settings)
        .run(metadata, /* force= */ id != 1)
        .forOthers();
  }

  private static Path logs(Path directory, int id) {
    return directory.resolve("node-" + id).resolve("log");
  }

  private static void approve(int id, Path logs) throws IOException {
    new KafkaTakeover(
            NioDisk.INSTANCE,
            NodeSettings.of(Map.of("node.id", Integer.toString(id), "log.dirs", logs.toString())))
        .approve();
  }
}
