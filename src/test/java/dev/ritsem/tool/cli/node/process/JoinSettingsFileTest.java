package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.CommonSettings;
import dev.ritsem.node.internal.cluster.NodeAddresses;
import dev.ritsem.tool.cli.cluster.ClusterNodes;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What 'join' decides for a node before it starts. */
class JoinSettingsFileTest {
  private static final String CLUSTER = "5L6g3nShT-eMCtK--X86sw";

  @TempDir Path directory;

  @Test
  void aFailedStartLeavesNoSettingsBehind() throws IOException {
    JoinSettingsFile file = new JoinSettingsFile(directory.resolve("node-4"));
    file.create(List.of("log.retention.m=5"));

    file.deleteUnlessJoined();

    file.create(List.of("log.retention.ms=5"));
    assertThat(file.path()).hasContent("log.retention.ms=5");
  }

  @Test
  void aNodeOfTheClusterKeepsItsSettings() throws IOException {
    JoinSettingsFile file = new JoinSettingsFile(directory);
    file.create(List.of("node.id=4"));
    Files.writeString(directory.resolve("meta.properties"), "node.id=4");

    file.deleteUnlessJoined();

    assertThatThrownBy(() -> file.create(List.of("node.id=5")))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("start --daemon --config " + file.path());
    assertThat(file.path()).hasContent("node.id=4");
  }

  @Test
  void aNodeThatLeftWhileItWasDownCanJoinAgain() throws IOException {
    JoinSettingsFile file = new JoinSettingsFile(directory);
    assertThat(file.releaseIfLeft(CLUSTER, Set.of(1, 2, 3))).isEmpty();
    file.create(List.of("node.id=4"));
    Files.writeString(
        directory.resolve("meta.properties"),
        "version=1\ncluster.id=%s\nnode.id=4\n".formatted(CLUSTER));

    assertThatThrownBy(() -> file.releaseIfLeft(CLUSTER, Set.of(1, 2, 3, 4)))
        .isInstanceOf(ToolException.class)
        .hasMessageContainingAll("start --daemon --config " + file.path(), "leave 4");
    assertThatThrownBy(() -> file.releaseIfLeft("another", Set.of(1)))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("another cluster");
    assertThat(file.path()).hasContent("node.id=4");

    assertThat(file.releaseIfLeft(CLUSTER, Set.of(1, 2, 3, 5))).hasValue(4);
    file.create(List.of("node.id=4", "log.retention.ms=5"));
  }

  @Test
  void aNodeThatStartsIsNotToBeStartedAgain() throws IOException {
    JoinSettingsFile file = new JoinSettingsFile(directory);
    file.create(List.of("node.id=4"));
    PidFile.writeStarting(directory, 4, "");

    assertThatThrownBy(() -> file.create(List.of("node.id=4")))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("node 4 is already running or starting");
  }

  @Test
  void aPortCountsAsTakenIfItsNeighbourForOtherNodesIs() throws IOException {
    try (ServerSocket otherNode = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int beside = otherNode.getLocalPort() - NodeAddresses.portBeside(0);

      assertThat(JoinCommand.freePort("localhost", beside, Set.of())).isGreaterThan(beside);
    }
  }

  @Test
  void thePortsOfNodesThatAreDownStayTheirs() {
    int first = JoinCommand.freePort("localhost", 20_000, Set.of());
    Set<Integer> ofVoter = Set.of(NodeAddresses.portBeside(first));

    assertThat(JoinCommand.freePort("localhost", first, ofVoter)).isGreaterThan(first);
  }

  @Test
  void thePortFollowsThoseOfTheCluster() {
    ClusterNodes cluster =
        new ClusterNodes(
            "id",
            List.of(new Broker(1, "localhost", 19_092, null, true)),
            Set.of(1),
            List.of("localhost:25521"),
            new CommonSettings(Map.of(), Set.of()));

    assertThat(JoinCommand.freePort("localhost", cluster)).isBetween(19_093, 19_191);
  }
}
