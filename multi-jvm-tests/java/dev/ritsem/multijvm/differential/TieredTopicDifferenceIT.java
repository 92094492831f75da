package dev.ritsem.multijvm.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.tier.storage.SegmentStorage;
import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with Apache Kafka 4.4.0 with tiered storage. Clients see the same offsets, records
 * and errors of a topic in the remote storage. Both store segments with Ritsem's storage, as a
 * plugin.
 */
@Tag("nightly")
class TieredTopicDifferenceIT {
  private static final String PLUGIN = "remote.log.storage.manager.class.";
  private static final String METADATA = "rlmm.config.remote.log.metadata.topic.";

  @RegisterExtension static final RealNodes NODES = new RealNodes();

  private static List<RealNode> both = List.of();

  @BeforeAll
  static void startBoth(@TempDir Path directory) throws Exception {
    Path storage = Files.createDirectory(directory.resolve("tier"));
    NodeOptions options =
        NodeOptions.defaults()
            .withHeap("512m")
            .with("offsets.topic.num.partitions", "1")
            .with("remote.log.storage.system.enable", "true")
            .with(PLUGIN + "name", SegmentStorage.class.getName())
            .with(PLUGIN + "path", Checkout.root().resolve("target/classes").toString())
            .with("rsm.config.ritsem.tier", storage.toString())
            .with("remote.log.metadata.manager.listener.name", "PLAINTEXT")
            .with(METADATA + "replication.factor", "1")
            .with(METADATA + "min.isr", "1")
            .with(METADATA + "num.partitions", "2")
            .with("remote.log.manager.task.interval.ms", "500")
            .with("log.initial.task.delay.ms", "500")
            .with("log.retention.check.interval.ms", "500")
            .with("log.segment.delete.delay.ms", "100");
    both = NODES.preparePair(directory, options);
    both.forEach(RealNode::launch);
    both.forEach(RealNode::awaitReady);
  }

  private static void assertSame(Function<TieredTopicView, Map<String, String>> scenario) {
    List<Map<String, String>> seen =
        both.stream()
            .map(node -> {
              try (TieredTopicView topic =
                  new TieredTopicView("127.0.0.1:" + node.address().getPort())) {
                return scenario.apply(topic);
              }
            })
            .toList();
    assertThat(seen.get(1)).isEqualTo(seen.get(0));
  }

  @Test
  void offsetsAndRecordsAreTheSameAtEachBorder() {
    assertSame(TieredTopicView::readAndDelete);
  }

  @Test
  void theSameSettingsAreRefused() {
    assertSame(TieredTopicView::changeSettings);
  }
}
