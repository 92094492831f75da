package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeavingNodesTest {
  private static final String CLUSTER = "5L6g3nShT-eMCtK--X86sw";

  @Test
  void aNodeThatLeftWhileItWasDownIsNoMemberUntilItJoins(@TempDir Path data) throws IOException {
    LocalCluster cluster = new LocalCluster(3, 9092, 25_521, data);
    for (int node : cluster.members()) {
      Files.writeString(
          Files.createDirectory(cluster.directory(node)).resolve("meta.properties"),
          "version=1\ncluster.id=%s\nnode.id=%d\n".formatted(CLUSTER, node));
    }
    LeavingNodes nodes = new LeavingNodes(data);
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());

    nodes.forget("of another cluster", 2, nowhere);
    nodes.forget(CLUSTER, 1, nowhere);

    assertThat(cluster.members()).containsExactly(2, 3);
    assertThat(cluster.bootstrapServers()).isEqualTo("localhost:9093,localhost:9094");

    new JoinSettingsFile(cluster.directory(1)).releaseIfLeft(CLUSTER, Set.of(2, 3));

    assertThat(cluster.members()).containsExactly(1, 2, 3);
  }
}
