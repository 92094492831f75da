package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.OutputOption;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import picocli.CommandLine.Mixin;

/** Base of the operator's commands: the cluster, and the output as table, JSON or YAML. */
abstract class InsightCommand extends RitsemCommand {

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  /** Runs the command; returns one of {@link ExitCode}. */
  abstract int run(ToolCluster cluster);

  @Override
  public final Integer call() {
    ToolCluster opened;
    try {
      opened = ToolCluster.open(connection);
    } catch (ToolException e) {
      if (e.exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      return runWithoutCluster(e);
    }
    try (ToolCluster cluster = opened) {
      return run(cluster);
    }
  }

  /** Runs the command although no broker has responded. Most commands cannot. */
  int runWithoutCluster(ToolException reason) {
    throw reason;
  }

  final ConnectionOptions connection() {
    return connection;
  }

  final boolean printsTable() {
    return output.isTable();
  }

  /** Prints a value as JSON on several lines, or as YAML. */
  final void print(Object value) {
    output.print(value);
  }

  /** Prints one of many values, on its own line or in its own document. */
  final void printEach(Object value) {
    output.printEach(value);
  }
}
