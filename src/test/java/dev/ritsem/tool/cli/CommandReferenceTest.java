package dev.ritsem.tool.cli;

import dev.ritsem.docs.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command reference from picocli's model and compares it with the committed page. */
class CommandReferenceTest {
  private static final Set<String> COMMON_OPTIONS = Set.of("--help", "--version", "--verbose");

  private static final String INTRODUCTION =
      """
      # Commands

      <!-- Generated from the commands' help texts. Edit those instead of this page. -->

      `ritsem help COMMAND` shows the same information in a terminal. Every command accepts `--help`,
      `--version` and `--verbose`, which adds the stack trace to an error.

      ## Output formats

      Commands accept `--output table|json|yaml`, or `-o`. With `json` or `yaml`,
      standard output contains only the result; progress and errors go to standard error. Commands that
      stream records or report several changes print one JSON line or one YAML document for each.
      The exceptions are `export`, `log dump` and `completion`, which have fixed formats, and foreground
      processes: `mirror`, `demo`, and `start` or `connect start` without `--daemon`.

      ## Exit codes

      | Code | Meaning |
      |---|---|
      | 0 | Success |
      | 1 | The operation failed, or a check found a problem |
      | 2 | Invalid usage |
      | 3 | A setting is unknown or invalid |
      | 4 | A node failed to start or terminated unexpectedly |
      | 5 | No broker responded in time; the operation may or may not have taken effect |
      | 6 | A plan has changes |
      """;

  @Test
  void thePageMatchesTheCommands() throws IOException {
    GeneratedPage.check("commands.md", render());
  }

  private static String render() {
    List<CommandSpec> commands = CommandTree.all();
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (CommandGroup group : Ritsem.GROUPS) {
      page.append("\n## %s\n\n| Command | Purpose |\n|---|---|\n".formatted(group.heading()));
      for (CommandGroup.Member member : group.members()) {
        page.append(
            "| [`%1$s`](#ritsem-%1$s) | %2$s |\n".formatted(member.name(), member.summary()));
      }
      for (CommandGroup.Member member : group.members()) {
        commands.stream()
            .filter(command -> (CommandTree.name(command) + " ").startsWith(member.name() + " "))
            .forEach(command -> page.append(section(command)));
      }
    }
    return page.toString();
  }

  private static String section(CommandSpec command) {
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    String rows =
        command.args().stream()
            .filter(argument -> !argument.hidden())
            .filter(argument ->
                !(argument instanceof OptionSpec option
                    && COMMON_OPTIONS.contains(option.longestName())))
            .map(CommandReferenceTest::row)
            .sorted()
            .collect(Collectors.joining());
    return "\n### %s\n\n%s\n"
            .formatted(command.qualifiedName(), prose(command.usageMessage().description()))
        + block(help.synopsis(0))
        + (rows.isEmpty() ? "" : "\n| Argument | Description |\n|---|---|\n" + rows)
        + block(help.footer());
  }

  private static String row(ArgSpec argument) {
    // A table cell has no way to escape a bar in code that both GitHub and MkDocs understand.
    String name = argument.paramLabel().replace("|", "` / `");
    if (argument instanceof OptionSpec option) {
      name = String.join("`, `", option.names()) + (option.arity().max() == 0 ? "" : " " + name);
    }
    return "| `%s` | %s |\n".formatted(name, prose(argument.description()));
  }

  private static String prose(String[] lines) {
    return GeneratedPage.escape(String.join(" ", lines))
        .replaceAll("--[a-z][a-z-]*|\\$[A-Z_]+", "`$0`");
  }

  private static String block(String text) {
    return text.isBlank() ? "" : "\n```text\n" + text.strip() + "\n```\n";
  }
}
