package dev.ritsem.tool.cli;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code health --watch} while no node responds, as during a restart. */
@Tag("pre-merge")
@Timeout(120)
class HealthWatchTest {
  @Test
  void waitsForANodeThatHasNotStartedYet() {
    try (RitsemCluster cluster = RitsemCluster.start()) {
      String command =
          "health --watch --exit-when-healthy --timeout 60 --bootstrap-server "
              + cluster.bootstrapServers();
      cluster.stopNode(1);
      Console console = new Console(InputStream.nullInputStream(), OutputStream.nullOutputStream());
      StringWriter err = new StringWriter();
      CompletableFuture<Integer> exitCode =
          CompletableFuture.supplyAsync(
              () -> Ritsem.run(console, new PrintWriter(err, true), command.split(" ", -1)));
      await("the command reports the outage", () -> err.toString().contains("retrying for up to"));

      cluster.startNode(1);

      assertThat(exitCode.join()).as("%s", err).isEqualTo(ExitCode.OK);
    }
  }

  @Test
  void givesUpAfterTheTimeout() {
    ToolRun run = ToolRun.at("127.0.0.1:1", "", "health", "--watch", "--timeout", "3");

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).containsOnlyOnce("retrying for up to 3 s");
  }
}
