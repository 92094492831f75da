package dev.ritsem.cli.connect;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.Launcher;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.connectclient.ConnectRest;
import dev.ritsem.connectclient.ConnectRestException;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base of the commands for a running worker. */
abstract class ConnectorSubcommand extends RitsemCommand {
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

  final DirectoryOption directory() {
    return directory;
  }

  /** A command for some connectors. */
  abstract static class OfConnectors extends ConnectorSubcommand {
    @Parameters(arity = "1..*", paramLabel = "CONNECTOR", description = "The connector name.")
    private List<String> names = new ArrayList<>();

    /** Does it for one connector; returns what was done. */
    abstract String run(ConnectRest rest, String name) throws IOException, InterruptedException;

    @Override
    final int run(ConnectRest rest) throws IOException, InterruptedException {
      for (String name : names) {
        out().println(run(rest, name));
      }
      return ExitCode.OK;
    }
  }
}
