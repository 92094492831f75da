package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.PortRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every command of docs/operations.md does its work, in the order of the document, and leaves no
 * partition that the next restart stops.
 */
@Tag("nightly")
@Timeout(600)
class OperationsGuideIT {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  private static final int PORTS = 13;

  @Test
  void everyCommandSucceeds(@TempDir Path directory) throws IOException {
    Files.createSymbolicLink(directory.resolve("scripts"), Checkout.root().resolve("scripts"));
    int port = PortRow.first(PORTS);
    String guide = Files.readString(Checkout.root().resolve("docs/operations.md"));
    List<String> commands =
        BLOCK
            .matcher(guide.substring(0, guide.indexOf("## Metrics and alerts")))
            .results()
            .map(MatchResult::group)
            .flatMap(String::lines)
            .filter(line -> !line.startsWith("```"))
            .toList();
    assertThat(commands).hasSizeGreaterThan(20);
    try {
      for (String command : commands) {
        run(directory, port, command);
      }
      run(directory, port, "! scripts/ritsem health --output json | grep stopped-by-restarts");
    } finally {
      run(directory, port, "scripts/ritsem cluster down");
    }
  }

  private static void run(Path directory, int port, String command) {
    String here =
        command
            .replace("localhost:9092", "localhost:" + port)
            .replace(
                "cluster up --nodes 3",
                "cluster up --nodes 3 --port %d --cluster-port %d".formatted(port, port + 10));
    ExternalProgram.command(
            "", "bash", "-ec", "cd '%s'; PATH=$PWD:$PATH; %s".formatted(directory, here))
        .mustSucceed();
  }
}
