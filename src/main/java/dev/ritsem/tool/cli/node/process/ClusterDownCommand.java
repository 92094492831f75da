package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.output.JsonObject;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops all nodes of a local cluster in order. */
@Command(
    name = "down",
    description = "Stop all nodes of the local cluster and wait for a clean shutdown.",
    footer = {
      "",
      "The data is kept, so 'ritsem cluster up' restarts the same cluster.",
      "",
      "Exit codes: 0 all nodes are stopped; 1 a node did not stop in time."
    })
final class ClusterDownCommand extends ActionCommand {
  @Mixin private ClusterDataOption cluster = new ClusterDataOption();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for each node (default: 60).")
  private int timeoutSeconds = 60;

  @Override
  public Integer call() throws InterruptedException {
    Path data = cluster.directory();
    List<PidFile.Entry> running =
        PidFile.findCluster(data).stream().filter(entry -> entry.process().isPresent()).toList();
    if (running.isEmpty()) {
      out().println("No running cluster found under " + data + ".");
    }
    NodeStop.all(running, timeoutSeconds, out(), err());
    result(new JsonObject().with("stopped", running.stream().map(PidFile.Entry::nodeId).toList()));
    return ExitCode.OK;
  }
}
