package dev.ritsem.tool.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.diagnostics.CommonSettings;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.ToolRun;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ClusterNodesTest {
  @Test
  @RitsemTest(
      nodes = 2,
      settings = {
        "num.partitions=5",
        "ritsem.tier.s3.region=north",
        "ritsem.tier.s3.secret.access.key=secret"
      })
  @Tag("pre-merge")
  void aNewNodeLearnsWhatTheOthersWereStartedWith(RitsemCluster cluster) {
    String servers = cluster.bootstrapServers();
    String change =
        "configs --alter --broker-defaults --add-config message.max.bytes=2000000 --bootstrap-server ";
    assertThat(ToolRun.of((change + servers).split(" ")).exitCode()).isZero();
    CommandSpec command = new CommandLine(CommandSpec.create()).getCommandSpec();

    CommonSettings settings =
        ClusterNodes.read(ConnectionOptions.of(command, servers, null, 60)).settings();

    assertThat(settings.values())
        .containsEntry("num.partitions", "5")
        .containsEntry("ritsem.tier.s3.region", "north")
        .doesNotContainKeys(
            "node.id", "listeners", "message.max.bytes", "unclean.leader.election.enable");
    assertThat(settings.secrets()).containsExactly("ritsem.tier.s3.secret.access.key");
  }
}
