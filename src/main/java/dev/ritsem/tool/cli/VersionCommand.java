package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "version", description = "Show the Ritsem and Java versions.")
final class VersionCommand extends RitsemCommand {
  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    output.report(
        text(), new JsonObject().with("version", version()).with("java", Runtime.version()));
    return ExitCode.OK;
  }

  static String text() {
    return "ritsem %s (Java %s)".formatted(version(), Runtime.version());
  }

  /** The version that the jar was built with; classes outside a jar have none. */
  static String version() {
    return Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
        .orElse("unpackaged");
  }
}
