package dev.ritsem.tool.cli.command;

import dev.ritsem.tool.cli.output.SafeWriter;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Base of the commands: help and output. {@link #call} returns one of {@link ExitCode}; exceptions
 * are reported at the root of the command line.
 */
public abstract class RitsemCommand implements Callable<Integer> {
  @Option(
      names = {"-v", "--verbose"},
      description = "Show the stack trace of an error.")
  private boolean verbose;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Prints the help; for commands that only have subcommands. */
  @Override
  public Integer call() throws Exception {
    commandLine().usage(commandLine().getOut());
    return ExitCode.OK;
  }

  /** Whether a failure is to be shown with its stack trace. */
  public final boolean verbose() {
    return verbose;
  }

  protected final CommandLine commandLine() {
    return spec.commandLine();
  }

  /** For results; progress and notices go to {@link #err}. */
  protected PrintWriter out() {
    return new SafeWriter(spec.commandLine().getOut(), /* flushesLines= */ false);
  }

  protected final PrintWriter err() {
    return new SafeWriter(spec.commandLine().getErr(), /* flushesLines= */ true);
  }
}
