package dev.ritsem.tool.cli.command;

import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;

/**
 * A command that describes its work in prose. With JSON or YAML output, the prose goes to standard
 * error, and standard output contains only what is passed to {@link #result}.
 */
public abstract class ActionCommand extends RitsemCommand {
  @Mixin private OutputOption output = new OutputOption();

  protected final OutputOption output() {
    return output;
  }

  @Override
  protected final PrintWriter out() {
    return output.isTable() ? super.out() : err();
  }

  /** Reports a completed step to scripts. Table output omits it. */
  protected final void result(JsonObject result) {
    if (!output.isTable()) {
      output.printEach(result);
    }
  }

  /** Rejects JSON and YAML for a process that runs in the foreground, which has no result. */
  protected final void checkOutput(boolean daemon) {
    if (!daemon && !output.isTable()) {
      throw new ToolException(ExitCode.USAGE, "--output json and --output yaml require --daemon");
    }
  }
}
