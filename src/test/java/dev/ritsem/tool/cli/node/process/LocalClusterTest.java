package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.tool.cli.command.ToolException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
  private static final Path DATA = Path.of("data");

  @Test
  void eachNodeHasItsOwnPortsAndDirectory() {
    LocalCluster cluster = new LocalCluster(3, 9092, 25_521, DATA);

    assertThat(cluster.bootstrapServers())
        .isEqualTo("localhost:9092,localhost:9093,localhost:9094");
    assertThat(cluster.settings(3))
        .contains(
            "node.id=3",
            "listeners=PLAINTEXT://localhost:9094",
            "log.dirs=" + DATA.resolve("node-3"),
            "ritsem.cluster.address=127.0.0.1:25523",
            "controller.quorum.voters=1@127.0.0.1:25521,2@127.0.0.1:25522,3@127.0.0.1:25523");
  }

  @Test
  void replicationFitsTheNumberOfNodes() {
    assertThat(new LocalCluster(1, 9092, 25_521, DATA).settings(1))
        .contains("default.replication.factor=1", "min.insync.replicas=1");
    assertThat(new LocalCluster(5, 9092, 25_521, DATA).settings(1))
        .contains("default.replication.factor=3", "min.insync.replicas=2");
  }

  @Test
  void theNumberOfVotersIsOddAndAtMostFive() {
    assertThat(voters(2)).isEqualTo(1);
    assertThat(voters(4)).isEqualTo(3);
    assertThat(voters(9)).isEqualTo(5);
  }

  @Test
  void aLargerClusterKeepsItsVoters(@TempDir Path data) {
    LocalClusterFile.write(new LocalCluster(3, 9192, 25_621, data));

    LocalCluster known = LocalClusterFile.read(data).orElseThrow();

    assertThat(known).isEqualTo(new LocalCluster(3, 9192, 25_621, data));
    assertThat(
            new LocalCluster(5, 9192, 25_621, data, known.voters(), GivenSettings.NONE).settings(5))
        .contains("controller.quorum.voters=1@127.0.0.1:25621,2@127.0.0.1:25622,3@127.0.0.1:25623");
  }

  @Test
  void settingsAreRememberedUntilTheyAreChanged(@TempDir Path data) {
    Path config = data.resolve("my settings.conf").toAbsolutePath();
    GivenSettings given =
        new GivenSettings(
            config,
            Path.of("keys").toAbsolutePath(),
            List.of("log.retention.ms=1", "log.dir=C:\\a b#c"));
    LocalClusterFile.write(new LocalCluster(3, 9192, 25_621, data, 3, given));

    GivenSettings known = LocalClusterFile.read(data).orElseThrow().given();
    assertThat(known).isEqualTo(given);

    GivenSettings changed =
        known.and(new GivenSettings(null, null, List.of("log.retention.ms = 2")));
    assertThat(changed.config()).isEqualTo(config);
    assertThat(new LocalCluster(3, 9192, 25_621, data, 3, changed).settings(1))
        .contains("log.retention.ms = 2", "log.dir=C:\\a b#c")
        .doesNotContain("log.retention.ms=1");
  }

  @Test
  void aCorruptFileHasAnErrorWithInstructions(@TempDir Path data) throws Exception {
    Files.writeString(data.resolve(LocalClusterFile.NAME), "nodes=3\nport=x\n");

    assertThatThrownBy(() -> LocalClusterFile.read(data))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("delete it");
  }

  @Test
  void aPortInUseIsReportedWithItsNode() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      LocalCluster cluster = new LocalCluster(1, port, FreePorts.next(), DATA);

      assertThatThrownBy(() -> cluster.checkPorts(Set.of(1)))
          .isInstanceOf(ToolException.class)
          .hasMessageContaining(port + " (node 1)");
      assertThatCode(() -> cluster.checkPorts(Set.of())).doesNotThrowAnyException();
    }
  }

  private static int voters(int nodes) {
    return new LocalCluster(nodes, 9092, 25_521, DATA)
        .settings(1).stream()
            .filter(setting -> setting.startsWith("controller.quorum.voters="))
            .mapToInt(setting -> setting.split(",", -1).length)
            .sum();
  }
}
