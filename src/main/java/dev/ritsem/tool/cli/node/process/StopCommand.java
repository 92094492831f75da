package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops the nodes of this machine that were started from a data directory. */
@Command(
    name = "stop",
    description = "Stop local nodes and wait for a clean shutdown.",
    footer = {
      "",
      "Nodes are found through the ritsem.pid file in their data directories.",
      "",
      "Examples:",
      "  ritsem stop",
      "  ritsem stop --data /var/lib/ritsem --node-id 2",
      "",
      "Exit codes: 0 stopped; 1 no node is running, or a node did not stop in time."
    })
public final class StopCommand extends ActionCommand {
  private static final int TIMEOUT_SECONDS = 60;

  @Mixin private RunningNodesOption nodes = new RunningNodesOption();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for each node (default: 60).")
  private int timeoutSeconds = TIMEOUT_SECONDS;

  @Override
  public Integer call() throws InterruptedException {
    List<PidFile.Entry> running =
        nodes.find().stream().filter(entry -> entry.process().isPresent()).toList();
    if (running.isEmpty()) {
      throw new ToolException(ExitCode.FAILED, "no running node found " + nodes.place());
    }
    NodeStop.all(running, timeoutSeconds, out(), err());
    result(new JsonObject().with("stopped", running.stream().map(PidFile.Entry::nodeId).toList()));
    return ExitCode.OK;
  }
}
