package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.node.process.PidFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators are told by a node that does not reach a majority of the voters. */
@Tag("pre-merge")
@Timeout(240)
class LostMajorityTest {
  @TempDir private Path data = Path.of("");

  @Test
  @RitsemTest(nodes = 3)
  void everyCommandSaysWhyNobodyAnswers(RitsemCluster cluster) {
    String servers = cluster.bootstrapServers();
    List.of(1, 2).forEach(cluster::killNode);
    Patience.awaitAsserted(() -> assertSaysWhy(servers, "health"));

    for (String command : List.of("health", "can-restart 3", "health --checks", "top --count 1")) {
      assertSaysWhy(servers, command);
    }
    assertStatus(cluster);
  }

  /**
   * Mostly the last node restarts and serves no client. But if the first one was removed from the
   * cluster before the second ended, the last one may win the tie, and responds without a
   * controller.
   */
  private static void assertSaysWhy(String servers, String command) {
    ToolRun run = run(servers, command);
    if (run.exitCode() == ExitCode.UNREACHABLE) {
      assertThat(run.out()).as(command).isEmpty();
      assertThat(run.err()).as(command).contains("majority of the voters");
    } else {
      assertThat(run.out())
          .as(command)
          .containsPattern(
              "[Nn]o active controller|no: cannot be checked, because the metadata quorum")
          .doesNotContain("HEALTHY", "receives its heartbeats");
    }
  }

  /** These name the processes first. */
  private void assertStatus(RitsemCluster cluster) {
    PidFiles.write(data, cluster);

    ToolRun run = ToolRun.of(("health --local --timeout 30 --data " + data).split(" "));
    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out())
        .contains("Node 1: not running", "Node 2: not running")
        .doesNotContain("HEALTHY", "serving");
    assertThat(run.out() + run.err()).contains("majority of the voters");
  }

  private static ToolRun run(String servers, String line) {
    return ToolRun.of((line + " --timeout 30 --bootstrap-server " + servers).split(" "));
  }
}
