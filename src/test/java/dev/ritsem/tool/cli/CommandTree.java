package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.output.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Picocli's model of all commands that users can see. */
final class CommandTree {
  private CommandTree() {}

  /** All commands in the order of the help, each followed by its subcommands. */
  static List<CommandSpec> all() {
    return below(
            Ritsem.allCommands(
                    new Console(InputStream.nullInputStream(), OutputStream.nullOutputStream()))
                .getCommandSpec())
        .toList();
  }

  /** The name as typed after {@code ritsem}, such as {@code cluster up}. */
  static String name(CommandSpec command) {
    return command.qualifiedName().substring("ritsem ".length());
  }

  private static Stream<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden() && !command.helpCommand())
        .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
  }
}
