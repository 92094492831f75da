package dev.ritsem.tool.cli.backup;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.wire.calls.BackupMessages;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Ends the monitoring of a backup that was stopped for good. */
@Command(
    name = "forget",
    description =
        "Stop the cluster's warnings about a backup that is no longer wanted. Nothing is deleted.",
    footer = {"", "Example:", "  ritsem backup forget s3://bucket/prod"})
final class BackupForgetCommand extends RitsemCommand {
  @Parameters(paramLabel = "LOCATION", description = "The backup, as 'ritsem health' names it.")
  private String location = "";

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    String known = StorageOptions.canonical(location);
    try (ClusterSession session = ClusterSession.open(connection)) {
      ClusterClient cluster = session.cluster();
      var _ =
          session.await(
              cluster.call(
                  cluster.any(),
                  RitsemCalls.FORGET_BACKUP,
                  new BackupMessages.BackupLocation(known)));
    }
    if (output.isTable()) {
      PrintWriter out = out();
      out.printf("The cluster no longer monitors %s.%n", known);
      out.flush();
    } else {
      output.print(new JsonObject().with("location", known).with("result", "forgotten"));
    }
    return ExitCode.OK;
  }
}
