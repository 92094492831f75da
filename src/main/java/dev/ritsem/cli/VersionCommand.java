package dev.ritsem.cli;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.OutputOption;
import dev.ritsem.cli.tool.RitsemCommand;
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
