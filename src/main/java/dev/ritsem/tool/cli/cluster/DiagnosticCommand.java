package dev.ritsem.tool.cli.cluster;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.OutputOption;
import picocli.CommandLine.Mixin;

/** Base of the operator's commands: the cluster, and the output as table, JSON or YAML. */
public abstract class DiagnosticCommand extends RitsemCommand {

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  /** Runs the command; returns one of {@link ExitCode}. */
  protected abstract int run(ClusterSession cluster);

  @Override
  public final Integer call() {
    ClusterSession opened;
    try {
      opened = ClusterSession.openForDiagnostics(connection);
    } catch (ToolException e) {
      if (e.exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      return runWithoutCluster(e);
    }
    try (ClusterSession cluster = opened) {
      return run(cluster);
    }
  }

  /** Runs the command although no broker has responded. Most commands cannot. */
  int runWithoutCluster(ToolException reason) {
    throw reason;
  }

  public final ConnectionOptions connection() {
    return connection;
  }

  public final boolean printsTable() {
    return output.isTable();
  }

  /** Prints a value as JSON on several lines, or as YAML. */
  public final void print(Object value) {
    output.print(value);
  }

  /** Prints one of many values, on its own line or in its own document. */
  final void printEach(Object value) {
    output.printEach(value);
  }
}
