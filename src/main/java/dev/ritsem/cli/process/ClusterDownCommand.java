package dev.ritsem.cli.process;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.PidFile;
import dev.ritsem.cli.tool.RitsemCommand;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops all nodes of a local cluster in order. */
@Command(
    name = "down",
    description = "Stop all nodes of the cluster, and wait until they have closed their logs.",
    footer = {
      "",
      "The data stay; up starts the same cluster again.",
      "",
      "Exit codes: 0 nothing runs any more; 1 a node did not stop in time."
    })
final class ClusterDownCommand extends RitsemCommand {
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
      out().println("No node of a cluster runs with its data under " + data + ".");
    }
    NodeStop.all(running, timeoutSeconds, out(), err());
    return ExitCode.OK;
  }
}
