package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.connect.ConnectRestException;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base of the commands for a running worker. */
abstract class ConnectorSubcommand extends ActionCommand {
  @Mixin private DirectoryOption directory = new DirectoryOption();
  @Mixin private WorkerOption worker = new WorkerOption();

  /** Runs the command; returns one of {@link ExitCode}. */
  abstract int run(ConnectRest rest) throws IOException, InterruptedException;

  @Override
  public Integer call() throws IOException, InterruptedException {
    URI chosen = worker.url(directory.directory());
    WorkerReload.awaitStart(directory.directory(), chosen, err());
    try {
      int exitCode = run(worker.rest(directory.directory()));
      out().flush();
      return exitCode;
    } catch (ConnectRestException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new ToolException(
          ExitCode.UNREACHABLE,
          "no worker responded at %s%nStart one with: %s"
              .formatted(chosen, Launcher.commandLine("connect", "start", "--daemon")),
          e);
    }
  }

  /** Reports the state of a connector after a request, such as "pausing". */
  final void report(String name, String state) {
    out().printf("%s is %s.%n", name, state);
    result(new JsonObject().with("connector", name).with("result", state));
  }

  final DirectoryOption directory() {
    return directory;
  }

  /** A command for some connectors. */
  abstract static class OfConnectors extends ConnectorSubcommand {
    @Parameters(arity = "1..*", paramLabel = "CONNECTOR", description = "The connector name.")
    private List<String> names = new ArrayList<>();

    /** Sends the request for one connector, and returns the connector's new state. */
    abstract String run(ConnectRest rest, String name) throws IOException, InterruptedException;

    @Override
    final int run(ConnectRest rest) throws IOException, InterruptedException {
      for (String name : names) {
        report(name, run(rest, name));
      }
      return ExitCode.OK;
    }
  }
}
