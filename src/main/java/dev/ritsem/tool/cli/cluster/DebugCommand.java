package dev.ritsem.tool.cli.cluster;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** What helps to find the cause of a problem. */
@Command(
    name = "debug",
    description = "Collect diagnostic information.",
    subcommands = DebugBundleCommand.class)
public final class DebugCommand extends RitsemCommand {
  @Override
  public Integer call() {
    commandLine().usage(out());
    return ExitCode.OK;
  }
}
