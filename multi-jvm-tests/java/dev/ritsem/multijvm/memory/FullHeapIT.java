package dev.ritsem.multijvm.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The backstop for wrong estimates: the heap fills with memory that the budget does not know. */
@Tag("pre-merge")
class FullHeapIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Just large enough for the launcher to choose G1. */
  private static final String LARGE_HEAP = "1100m";

  @RegisterExtension final RealNodes nodes = new RealNodes();

  private Path directory;
  private Path flag;

  @BeforeEach
  void prepare(@TempDir Path temporary) {
    directory = temporary;
    flag = temporary.resolve("leaks");
  }

  @Test
  void aNearlyFullHeapRefusesNewStateAndHealthNamesTheHeaviestUser() throws IOException {
    fillAndFree(leakingUpTo(93));
  }

  @Test
  @Tag("nightly")
  void theSameHoldsWithTheCollectorOfALargeHeap() throws IOException {
    fillAndFree(leakingUpTo(93).withHeap(LARGE_HEAP));
  }

  private void fillAndFree(NodeOptions options) throws IOException {
    Victim victim = new Victim(nodes, directory, options);
    RealNode node = victim.node();
    Attacker user = new Attacker(victim);
    Deadline.in(LIMIT).await("a group is accepted", () -> commitNewGroup(user) == Errors.NONE);
    for (int i = 0; i < 20; i++) {
      assertThat(commitNewGroup(user)).isEqualTo(Errors.NONE);
    }

    Files.createFile(flag);

    Deadline.in(LIMIT).await("the node warns", () -> node.log().contains("heap is nearly full"));
    assertThat(commitNewGroup(user)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(health(node))
        .containsIgnoringWhitespaces("its heap is nearly full, so it refuses all new state")
        .containsPattern(Attacker.USER + ":\\s+\\d+\\s+MB,\\s+mostly\\s+groups");

    Files.delete(flag);

    Deadline.in(LIMIT.multipliedBy(2))
        .await("the node recovers", () -> node.log().contains("The heap has room again"));
    assertThat(commitNewGroup(user)).isEqualTo(Errors.NONE);
    user.disconnect();
  }

  @Test
  void aNodeThatRunsOutOfHeapExitsWithCode4() throws IOException {
    exhaust(leakingUpTo(200));
  }

  @Test
  @Tag("nightly")
  void aNodeThatRunsOutOfALargeHeapExitsWithCode4() throws IOException {
    exhaust(leakingUpTo(200).withHeap(LARGE_HEAP));
  }

  private void exhaust(NodeOptions options) throws IOException {
    RealNode node = nodes.start(directory, options);

    Files.createFile(flag);

    Deadline.in(LIMIT).await("the node exits", () -> !node.isRunning());
    assertThat(node.awaitEnd()).isEqualTo(4);
  }

  /** The node gets only the plugin's class, because the resources of the tests would change it. */
  private NodeOptions leakingUpTo(int percent) throws IOException {
    String name = HeapFiller.class.getName().replace('.', '/') + ".class";
    Path plugins = directory.resolve("plugins");
    Files.createDirectories(plugins.resolve(name).getParent());
    try (InputStream bytes = HeapFiller.class.getResourceAsStream("/" + name)) {
      Files.copy(Objects.requireNonNull(bytes), plugins.resolve(name));
    }
    NodeOptions usual = NodeOptions.defaults();
    return usual
        .with("metric.reporters", HeapFiller.class.getName())
        .withPlugins(plugins)
        .withJvmOptions(
            "%s -D%s=%s -D%s=%s"
                .formatted(usual.jvmOptions(), HeapFiller.FLAG, flag, HeapFiller.PERCENT, percent));
  }

  private static Errors commitNewGroup(Attacker user) throws IOException {
    OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(Attacker.TOPIC);
    for (int i = 0; i < Attacker.PARTITIONS; i++) {
      topic
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(i)
                  .setCommittedMetadata("x".repeat(2_000)));
    }
    OffsetCommitRequestData request =
        new OffsetCommitRequestData().setGroupId(user.name(0)).setTopics(List.of(topic));
    OffsetCommitResponseData response = user.call(8, request, OffsetCommitResponseData.class);
    return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
  }

  private static String health(RealNode node) {
    String script = Checkout.root().resolve("scripts/ritsem").toString();
    return ExternalProgram.command("", script, "health", "--bootstrap-server", node.bootstrap())
        .out();
  }
}
