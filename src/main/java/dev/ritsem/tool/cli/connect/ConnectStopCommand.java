package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ProcessEnd;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Stops connectors, or the worker itself. */
@Command(
    name = "stop",
    description = {
      "Stop connectors and shut down their tasks, keeping their configs and offsets.",
      "Without a name, stop the worker in this directory; other workers take over its tasks."
    })
final class ConnectStopCommand extends ConnectorSubcommand {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Parameters(arity = "0..*", paramLabel = "CONNECTOR", description = "The connector name.")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return names.isEmpty() ? stopWorker() : super.call();
  }

  @Override
  int run(ConnectRest rest) throws IOException, InterruptedException {
    for (String name : names) {
      rest.stop(name);
      result(new JsonObject().with("connector", name).with("result", "stopped"));
      out().println(name + " is stopped. Resume it with 'ritsem connect resume'.");
    }
    return ExitCode.OK;
  }

  private int stopWorker() throws IOException, InterruptedException {
    List<ProcessHandle> running =
        ProgramFile.read(directory().directory(), ConnectWorker.NAME)
            .map(ProgramFile::running)
            .orElse(List.of());
    if (running.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED, "no worker is running in " + directory().directory().root());
    }
    try {
      for (ProcessHandle process : running) {
        process.destroy();
        new AnnouncedWait(err(), "the worker (pid %s) to stop".formatted(process.pid()), LIMIT)
            .get(ProcessEnd.of(process));
      }
    } catch (TimeoutException | ExecutionException e) {
      throw new ToolException(
          ExitCode.FAILED, "the worker did not stop within %s s".formatted(LIMIT.toSeconds()), e);
    }
    out().println("The worker has stopped.");
    result(
        new JsonObject()
            .with("directory", directory().directory().root())
            .with("result", "stopped"));
    return ExitCode.OK;
  }
}
