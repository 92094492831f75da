package dev.ritsem.tool.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.Columns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that need one request for each connector. */
final class ConnectorCommands {
  private ConnectorCommands() {}

  @Command(
      name = "plugins",
      description = "List the installed connectors, converters and other plugins.")
  static final class Plugins extends ConnectorSubcommand {

    @Override
    int run(ConnectRest rest) throws IOException, InterruptedException {
      List<JsonNode> plugins = new ArrayList<>();
      rest.plugins().forEach(plugins::add);
      new Columns<JsonNode>()
          .with("CLASS", "class", plugin -> plugin.path("class").asText())
          .with("TYPE", "type", plugin -> plugin.path("type").asText())
          .with("VERSION", "version", plugin -> plugin.path("version").asText())
          .print(plugins, output(), out());
      return ExitCode.OK;
    }
  }

  @Command(name = "pause", description = "Pause connectors, leaving their tasks assigned but idle.")
  static final class Pause extends ConnectorSubcommand.OfConnectors {
    @Override
    String run(ConnectRest rest, String name) throws IOException, InterruptedException {
      rest.pause(name);
      return "pausing";
    }
  }

  @Command(name = "resume", description = "Resume paused or stopped connectors.")
  static final class Resume extends ConnectorSubcommand.OfConnectors {
    @Override
    String run(ConnectRest rest, String name) throws IOException, InterruptedException {
      rest.resume(name);
      return "resuming";
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete connectors, keeping the records that they wrote.",
        "A source connector that is recreated with the same name resumes from its stored offsets."
      })
  static final class Delete extends ConnectorSubcommand.OfConnectors {
    @Override
    String run(ConnectRest rest, String name) throws IOException, InterruptedException {
      rest.delete(name);
      return "deleted";
    }
  }

  @Command(name = "restart", description = "Restart connectors and all their tasks.")
  static final class Restart extends ConnectorSubcommand {
    @Parameters(arity = "0..*", paramLabel = "CONNECTOR", description = "The connector name.")
    private List<String> names = new ArrayList<>();

    @Option(
        names = "--failed",
        description =
            "Restart only failed connectors and tasks. Without names, applies to all connectors.")
    private boolean failed;

    @Override
    int run(ConnectRest rest) throws IOException, InterruptedException {
      if (names.isEmpty() && !failed) {
        throw new ToolException(ExitCode.USAGE, "specify connector names or --failed");
      }
      int restarted = 0;
      for (ConnectorStatus connector : rest.connectors()) {
        if ((names.isEmpty() || names.contains(connector.name()))
            && (!failed || !connector.failed().isEmpty())) {
          if (failed) {
            rest.restartFailed(connector.name());
          } else {
            rest.restart(connector.name());
          }
          report(connector.name(), "restarting");
          restarted++;
        }
      }
      if (restarted == 0) {
        out().println(failed ? "Nothing has failed." : "There is no such connector.");
      }
      return restarted == 0 && !failed ? ExitCode.FAILED : ExitCode.OK;
    }
  }
}
