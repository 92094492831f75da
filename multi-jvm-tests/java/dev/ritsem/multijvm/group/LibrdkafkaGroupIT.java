package dev.ritsem.multijvm.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compatibility with librdkafka, through kcat and through confluent's Python client, each where it
 * is installed (Debian: {@code kcat}, {@code python3-confluent-kafka}) and skipped elsewhere.
 */
@Tag("pre-merge")
class LibrdkafkaGroupIT {
  /** The interpreter of Debian's packages, even if another one is first on the path. */
  private static final String PYTHON = "/usr/bin/python3";

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, MemberKind.quickGroups());
  }

  @ParameterizedTest
  @ValueSource(strings = {"range", "roundrobin", "cooperative-sticky"})
  void kcatContinuesAtItsGroupsOffset(String strategy) {
    assumeTrue(answers("kcat", "-V"), "kcat is not installed");
    String topic = "kcat-" + strategy;
    Clients.createTopic(node, topic, 1, Map.of());

    for (int round = 0; round < 2; round++) {
      String lines = lines(round * 100, 100);
      ExternalProgram.command(lines, "kcat", "-b", node.bootstrap(), "-P", "-t", topic)
          .mustSucceed();
      assertThat(consumed(topic, strategy)).isEqualTo(lines);
    }
  }

  /** What a member of the group reads until nothing is left. */
  private static String consumed(String topic, String strategy) {
    return ExternalProgram.command(
            "",
            "kcat",
            "-b",
            node.bootstrap(),
            "-q",
            "-e",
            "-X",
            "auto.offset.reset=earliest",
            "-X",
            "partition.assignment.strategy=" + strategy,
            "-G",
            topic,
            topic)
        .mustSucceed()
        .out();
  }

  @ParameterizedTest
  @ValueSource(strings = {"range", "cooperative-sticky"})
  void thePythonClientSharesPartitionsWithAJavaClient(String strategy) {
    assumeTrue(
        answers(PYTHON, "-c", "import confluent_kafka"), "confluent's client is not installed");
    String topic = "python-" + strategy;
    Clients.createTopic(node, topic, 4, Map.of());

    assertThat(
            ExternalProgram.command(
                    "",
                    PYTHON,
                    Checkout.root()
                        .resolve("multi-jvm-tests/external/confluent_group.py")
                        .toString(),
                    node.bootstrap(),
                    topic,
                    "4",
                    "40",
                    strategy)
                .mustSucceed()
                .out()
                .lines())
        .containsExactly("read", "shared", "taken over", "went on at the commit");
  }

  @Test
  void kcatSharesWithAJavaClient() {
    assumeTrue(answers("kcat", "-V"), "kcat is not installed");
    try (AuditedGroup group = AuditedGroup.start(node, "mixed", 4, 1)) {
      GroupMember java = group.join(MemberKind.EAGER);
      group.awaitEvenSpread();
      group.awaitProgress();
      // It reads its partitions to their ends and leaves; the Java member takes over.
      ExternalProgram.command(
              "",
              "kcat",
              "-b",
              node.bootstrap(),
              "-q",
              "-f",
              "%p %o\\n",
              "-c",
              "20",
              "-X",
              "partition.assignment.strategy=range",
              "-G",
              group.name(),
              group.name())
          .mustSucceed();
      group.awaitEvenSpread();
      group.awaitProgress();
      assertThat(java.failure()).isNull();
    }
  }

  private static String lines(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(i -> "value-" + i + "\n")
        .collect(Collectors.joining());
  }

  private static boolean answers(String... command) {
    try {
      return ExternalProgram.command("", command).exitCode() == 0;
    } catch (UncheckedIOException notThere) {
      return false;
    }
  }
}
