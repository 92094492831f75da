package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.StandardOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {
  @TempDir Path directory;

  @Test
  void helpNamesTheCommandsAndTheExitCodes() {
    ToolRun run = ToolRun.of("--help");

    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).contains("stop", "health", "settings", "completion", "Exit codes:");
  }

  @Test
  @Tag("pre-merge")
  void theWarmUpOfToolsIncludesALoginOverTls() {
    assertThat(ToolRun.of("warm-up", "--tools").exitCode()).isEqualTo(ExitCode.OK);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "start",
        "stop",
        "health",
        "topics",
        "produce",
        "consume",
        "configs",
        "log",
        "demo",
        "bench",
        "settings",
        "completion",
        "version"
      })
  void everyCommandHasHelpWithADescription(String command) {
    ToolRun run = ToolRun.of(command, "--help");

    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).startsWith("Usage: ritsem " + command).contains("--help", "--verbose");
    assertThat(ToolRun.of("help", command).out()).isEqualTo(run.out());
  }

  @Test
  void aMistypedCommandIsAUsageErrorWithASuggestion() {
    ToolRun run = ToolRun.of("helth");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("'helth'", "ritsem health");
    assertThat(run.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "version", "topics --version", "cluster up --version"})
  void theVersionIsPrintedForEachOption(String commandLine) {
    ToolRun run = ToolRun.of(commandLine.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).startsWith("ritsem ").contains("Java");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "orders --checks",
        "--local --watch",
        "--node-id 1",
        "--local --bootstrap-server a:1",
        "--exit-when-healthy"
      })
  void healthRejectsOptionsThatItWouldIgnore(String options) {
    assertThat(ToolRun.of(("health " + options).split(" ", -1)).exitCode())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aClusterCannotShrink() throws IOException {
    Files.writeString(
        directory.resolve("cluster.properties"),
        "nodes=3\nvoters=3\nport=9192\ncluster.port=25621\n");

    ToolRun run = ToolRun.of("cluster", "up", "--nodes", "2", "--data", directory.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("has 3 nodes", "--data");
    ToolRun status = ToolRun.of("health", "--local", "--data", directory.toString());
    assertThat(status.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(status.out()).contains("Node 3: stopped");
  }

  @ParameterizedTest
  @CsvSource({
    "topics --lst, did you mean: --list?",
    "topics --create --tpoic=rides, did you mean: --topic?",
    "cluster upp, did you mean: ritsem cluster up?",
    "help trancsations, did you mean: ritsem transactions?",
    "status --data x, use: ritsem health --local",
    "cluster status, use: ritsem health --local",
    "help doctor, use: ritsem health --checks",
    "why orders-0, use: ritsem health NAME",
    "health --colour, there is no option '--colour'",
    "stop now, unexpected argument 'now'"
  })
  void aSlipIsAUsageErrorThatNamesTheNearest(String commandLine, String message) {
    ToolRun run = ToolRun.of(commandLine.split(" ", -1));

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(message, "--help").doesNotContain("\tat ");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void helpOfASubcommandIsThatOfTheSubcommand() {
    ToolRun run = ToolRun.of("help", "cluster", "up");

    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run.out())
        .startsWith("Usage: ritsem cluster up")
        .isEqualTo(ToolRun.of("cluster", "up", "--help").out());
  }

  @Test
  void aListOptionIsShownWithoutItsSplitExpression() {
    assertThat(ToolRun.of("configs", "--help").out())
        .contains("--add-config=KEY=VALUE,...")
        .doesNotContain("(?");
  }

  @Test
  void aReaderThatHasEnoughEndsACommandQuietly() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            throw new IOException("Broken pipe");
          }
        };

    assertThat(ToolRun.into(new StandardOutput(closed, true), "settings"))
        .isEqualTo(new ToolRun(ExitCode.OK, "", ""));
    ToolRun full = ToolRun.into(new StandardOutput(closed, false), "settings");
    assertThat(full.exitCode()).as("a full disk").isEqualTo(ExitCode.FAILED);
    assertThat(full.err()).contains("cannot write");
  }

  @Test
  void completionIsAScriptForAllCommands() {
    ToolRun run = ToolRun.of("completion");

    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).contains("complete -F", "--node-id", "settings");
  }

  @Test
  void theShellCompletesLiveNamesAndRunsNoneOfThem() throws Exception {
    Path script = directory.resolve("completion");
    Files.writeString(
        script,
        ToolRun.of("completion").out()
            + """
            cd "$1"
            ritsem() {
              echo "$*" >> asked
              printf '%s\\n' orders returns 'orders $(touch run)'
            }
            complete_line() {
              COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); COMPREPLY=()
              _ritsem_with_names
              printf '%s|' "${COMPREPLY[@]}"; echo
            }
            complete_line ritsem consume --topic ord
            complete_line ritsem groups --group re
            complete_line ritsem health ''
            complete_line ritsem can-
            """);

    Process bash =
        new ProcessBuilder("bash", script.toString(), directory.toString())
            .redirectErrorStream(true)
            .start();
    String out = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(out.lines())
        .containsExactly(
            "orders|orders\\ \\$\\(touch\\ run\\)|",
            "returns|",
            "orders|returns|orders\\ \\$\\(touch\\ run\\)|",
            "can-restart|");
    assertThat(directory.resolve("run")).doesNotExist();
    assertThat(Files.readAllLines(directory.resolve("asked")))
        .containsExactly(
            "find --names --kind topic --timeout 2",
            "find --names --kind group --timeout 2",
            "find --names --timeout 2");
  }

  @Test
  void statusReportsAKilledNodeAndFails() throws IOException {
    Files.writeString(
        directory.resolve("ritsem.pid"),
        """
        %d
        started=2001-01-01T00:00:00Z
        node.id=3
        cluster.id=abc
        endpoints=PLAINTEXT://localhost:9092
        """
            .formatted(ProcessHandle.current().pid()));

    ToolRun text = ToolRun.of("health", "--local", "--data", directory.toString());
    ToolRun json =
        ToolRun.of("health", "--local", "--data", directory.toString(), "--output", "json");

    assertThat(text.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(text.out()).contains("Node 3: not running (it was killed)");
    assertThat(json.out()).contains("\"state\" : \"DEAD\"", "\"nodeId\" : 3");
    assertThat(
            ToolRun.of("health", "--local", "--data", directory.toString(), "--node-id", "4").out())
        .contains("No node");
  }

  @Test
  void stopNeverTouchesAProcessThatOnlyHasTheSamePid() throws IOException {
    Files.writeString(
        directory.resolve("ritsem.pid"),
        "%d\nstarted=2001-01-01T00:00:00Z\nnode.id=1\n".formatted(ProcessHandle.current().pid()));

    ToolRun run = ToolRun.of("stop", "--data", directory.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("no running node found").doesNotContain("\tat ");
  }

  @Test
  void verboseShowsWhereAFailureHappened() {
    ToolRun run = ToolRun.of("stop", "--verbose", "--data", directory.toString());

    assertThat(run.err()).contains("no running node found", "\tat ");
  }

  @Test
  void settingsCanBePrintedAsJson() {
    ToolRun run = ToolRun.of("settings", "--output", "json");

    assertThat(run.out()).contains("\"name\" : \"node.id\"");
  }
}
