package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows connectors with their tasks. */
@Command(
    name = "list",
    aliases = "status",
    description = "Show connectors, their tasks and the cause of any failure.",
    footer = {
      "",
      "Exit codes: 0 no failures; 1 a connector or task failed; 5 no worker responded."
    })
final class ConnectListCommand extends ConnectorSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "CONNECTOR",
      description = "Show only this connector (default: all).")
  private @Nullable String name;

  @Override
  int run(ConnectRest rest) throws IOException, InterruptedException {
    List<ConnectorStatus> connectors =
        rest.connectors().stream()
            .filter(connector -> name == null || connector.name().equals(name))
            .toList();
    if (name != null && connectors.isEmpty()) {
      throw new ToolException(ExitCode.FAILED, "there is no connector " + name);
    }
    if (!output().isTable()) {
      output().print(connectors.stream().map(ConnectListCommand::json).toList());
    } else if (connectors.isEmpty()) {
      out().println("There are no connectors. Create one with 'ritsem connect apply FILE'.");
    } else {
      print(connectors);
    }
    return connectors.stream().allMatch(connector -> connector.failed().isEmpty())
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private void print(List<ConnectorStatus> connectors) {
    TextTable table = new TextTable(List.of("CONNECTOR", "TASK", "STATE", "WORKER", "ERROR"));
    for (ConnectorStatus connector : connectors) {
      for (Part part : connector.parts()) {
        table.add(
            List.of(
                connector.name(),
                part.task() == null ? connector.type() : part.task(),
                part.state(),
                part.worker(),
                part.error()));
      }
    }
    table.print(out());
  }

  private static JsonObject json(ConnectorStatus connector) {
    return json(connector.connector())
        .with("name", connector.name())
        .with("type", connector.type())
        .with(
            "tasks",
            connector.tasks().stream().map(task -> json(task).with("id", task.task())).toList());
  }

  private static JsonObject json(Part part) {
    return new JsonObject()
        .with("state", part.state())
        .with("worker", part.worker())
        .with("error", part.error().isEmpty() ? null : part.error());
  }
}
