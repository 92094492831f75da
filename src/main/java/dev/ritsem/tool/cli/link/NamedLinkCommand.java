package dev.ritsem.tool.cli.link;

import dev.ritsem.tool.cli.cluster.DiagnosticCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.JsonObject;
import picocli.CommandLine.Parameters;

/** Base of the commands that change one link. */
abstract class NamedLinkCommand extends DiagnosticCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the link.")
  private String name = "";

  final String name() {
    return name;
  }

  /** Prints the result: a sentence, or as JSON a word. */
  final int report(String text, String result) {
    return report(text, new JsonObject().with("link", name).with("result", result));
  }

  final int report(String text, JsonObject json) {
    if (printsTable()) {
      out().println(text);
      out().flush();
    } else {
      print(json);
    }
    return ExitCode.OK;
  }

  /** The command line of another command for this link. */
  final String command(String subcommand) {
    return connection().commandLine("link", subcommand, name);
  }
}
