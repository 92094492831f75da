package dev.ritsem.tool.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.StartedNodes.Cluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pid files count while their process runs: here it is the test's. */
class StartedNodesTest {
  @TempDir Path directory;

  private Path here = Path.of("");
  private Path elsewhere = Path.of("");
  private Path records = Path.of("");

  @BeforeEach
  void createDirectories() throws IOException {
    here = Files.createDirectories(directory.resolve("here"));
    elsewhere = Files.createDirectories(directory.resolve("else where"));
    records = Files.createDirectories(directory.resolve("target")).resolve("nodes");
  }

  @Test
  void aNodeIsFoundWhereverItsDataAre() throws IOException {
    Path data = node("far/away", "cluster-a", "PLAINTEXT://0.0.0.0:9192");

    new StartedNodes(records, here).add(data);

    assertThat(new StartedNodes(records, here).cluster())
        .contains(new Cluster("localhost:9192", null));
    assertThat(new StartedNodes(records, here).fromHere()).hasSize(1);
    assertThat(new StartedNodes(records, elsewhere).cluster())
        .as("with the same launcher from another directory")
        .contains(new Cluster("localhost:9192", null));
    assertThat(new StartedNodes(records, elsewhere).fromHere()).isEmpty();
    new StartedNodes(records, here).remove();
    assertThat(new StartedNodes(records, here).cluster()).isEmpty();
  }

  @Test
  void nodesBelowTheWorkingDirectoryArePreferred() throws IOException {
    new StartedNodes(records, here).add(node("far", "cluster-a", "PLAINTEXT://localhost:9192"));
    node("here/data/node-1", "cluster-b", "PLAINTEXT://localhost:9292");
    node("here/data/node-2", "cluster-b", "PLAINTEXT://localhost:9293,SSL://localhost:9393");

    assertThat(new StartedNodes(records, here).cluster())
        .contains(new Cluster("localhost:9292,localhost:9293", null));
  }

  @Test
  void allNodesOfTheClusterAreFound() throws IOException {
    node("here/data/node-2", "cluster-a", "PLAINTEXT://localhost:9093");
    node("far", "cluster-a", "PLAINTEXT://localhost:9092");
    new StartedNodes(records, elsewhere).add(directory.resolve("./far"));

    assertThat(new StartedNodes(records, here).cluster())
        .contains(new Cluster("localhost:9093,localhost:9092", null));

    node("far", "cluster-a", "PLAINTEXT://localhost:9093");
    assertThat(new StartedNodes(records, here).cluster())
        .as("the same node, found twice")
        .contains(new Cluster("localhost:9093", null));
  }

  @Test
  void twoClustersAreNamedInsteadOfMixed() throws IOException {
    node("here/data/node-1", "cluster-a", "PLAINTEXT://localhost:9192");
    node("here/data/node-2", "cluster-b", "PLAINTEXT://localhost:9292");

    assertThatThrownBy(() -> new StartedNodes(null, here).cluster())
        .isInstanceOf(ToolException.class)
        .hasMessageContainingAll("localhost:9192", "localhost:9292", "--bootstrap-server");
  }

  @Test
  void theRecordOfAKilledNodeIsRemoved() throws IOException {
    Files.createDirectories(records);
    Path stale = records.resolve(Integer.toString(Integer.MAX_VALUE));
    Files.write(stale, List.of(here.toString(), "data"));

    assertThat(new StartedNodes(records, here).cluster()).isEmpty();
    assertThat(stale).doesNotExist();
  }

  @Test
  @Tag("pre-merge")
  void aStartingNodeIsAwaited() throws IOException {
    Path data = Files.createDirectories(here.resolve("data"));
    PidFile.writeStarting(data, 1, "node 2");
    PrintWriter servesOnceAwaited =
        new PrintWriter(Writer.nullWriter()) {
          @Override
          public void flush() {
            PidFile.write(data, 1, "cluster-a", List.of("PLAINTEXT://localhost:9192"), "", null);
          }
        };
    StartedNodes nodes = new StartedNodes(records, here);

    nodes.awaitStart(servesOnceAwaited, Duration.ofMinutes(1));

    assertThat(nodes.cluster()).contains(new Cluster("localhost:9192", null));
  }

  @Test
  void aNodeThatDoesNotFinishStartingIsNamedWithWhatItWaitsFor() throws IOException {
    StartedNodes nodes = new StartedNodes(records, here);
    PrintWriter err = new PrintWriter(Writer.nullWriter());
    nodes.awaitStart(err, Duration.ofMillis(1));
    PidFile.writeStarting(Files.createDirectories(here.resolve("data")), 1, "node 2");

    assertThatThrownBy(() -> nodes.awaitStart(err, Duration.ofMillis(1)))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("node 1 is still starting and is waiting for node 2");
  }

  @Test
  void theNodeThatKnowsWhyNoneCanStartIsQuoted() throws IOException {
    String reason = "The metadata quorum is lost";
    PidFile.writeStarting(Files.createDirectories(here.resolve("data/node-1")), 1, "");
    PidFile.writeStarting(
        Files.createDirectories(here.resolve("data/node-2")), 2, "the controller", reason);
    PrintWriter err = new PrintWriter(Writer.nullWriter());

    assertThatThrownBy(() -> new StartedNodes(records, here).awaitStart(err, Duration.ofMillis(1)))
        .isInstanceOf(ToolException.class)
        .hasMessage(reason);
  }

  private Path node(String name, String clusterId, String endpoints) throws IOException {
    Path data = Files.createDirectories(directory.resolve(name));
    PidFile.write(data, 1, clusterId, List.of(endpoints.split(",", -1)), "", null);
    return data;
  }
}
