package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The errors of the tools that use a partition whose only disk has failed. */
@Tag("pre-merge")
@Timeout(120)
class FailedDiskTest {
  private static final String TOPIC = "rides";

  @Test
  @RitsemTest(settings = {"log.dirs=a,b", "log.flush.offset.checkpoint.interval.ms=200"})
  void streamsSayWhatTheyWaitFor(RitsemCluster cluster, @BootstrapServers String servers) {
    cluster.createTopic(TOPIC, 4, 1, Map.of());
    cluster.disk(1).fail("b");
    // The node notices it with its next checkpoint.
    Patience.await(() -> !leaderless(cluster).isEmpty());
    String lost = Integer.toString(leaderless(cluster).get(0));
    String cause = "rides-%1$s has no leader (see 'ritsem health rides-%1$s')".formatted(lost);

    ToolRun produced =
        ToolRun.at(
            servers, "one\n", "produce", "--topic", TOPIC, "--partition", lost, "--timeout", "6");
    assertThat(produced.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(produced.err())
        .containsOnlyOnce(
            "waiting for the acknowledgement of records, up to 6 s (--timeout): " + cause);

    ToolRun consumed =
        ToolRun.at(
            servers,
            "",
            "consume",
            "--topic",
            TOPIC,
            "--partition",
            lost,
            "--from-beginning",
            "--timeout-ms",
            "4000");
    assertThat(consumed.err()).containsOnlyOnce("waiting for records: " + cause);
  }

  private static List<Integer> leaderless(RitsemCluster cluster) {
    return cluster.admin().describeTopic(TOPIC).toCompletableFuture().join().partitions().stream()
        .filter(one -> one.leader() == null || one.leader().isEmpty())
        .map(TopicPartitionInfo::partition)
        .toList();
  }
}
