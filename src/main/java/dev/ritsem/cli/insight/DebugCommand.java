package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.RitsemCommand;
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
