package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A node with a full disk: the others continue, and the node reports the cause. */
@Tag("nightly")
@Timeout(300)
class FullDiskIT {
  private static final int SMALL = 2;
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.of(3).with(SMALL, NodeOptions.defaults().withDisk("192m"));

  @Test
  void theOthersContinueAndTheNodeReportsTheCause(@TempDir Path directory) {
    assumeTrue(RealNode.canHaveOwnDisk(), "needs mount namespaces, and Ritsem");
    cluster.start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "full-disk")) {
      RealNode full = cluster.node(SMALL);
      Set<Integer> led = topic.ledBy(full);
      topic.watchGaps();
      full.fillDisk();
      Deadline.in(LIMIT)
          .await(full + " says it", () -> full.log().contains("No space left on device"));
      topic.awaitFlow();
      topic.reportGaps("full disk", led);
      assertThat(topic.ledBy(full)).as("what it still leads").isEmpty();

      if (full.isRunning()) {
        full.relieveDisk();
        full.stop();
      }
      // Its disk went with its process: it begins with an empty one.
      cluster.restore();
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.awaitFlow();
      topic.audit();
    }
  }
}
