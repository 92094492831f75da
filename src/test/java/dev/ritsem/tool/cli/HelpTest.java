package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

class HelpTest {
  private static final int SCREEN_LINES = 40;
  private static final int SCREEN_COLUMNS = 100;
  private static final String SENTENCE = "[A-Z].*\\.";

  @Test
  void theOverviewFitsOneScreenAndHasASentenceForEveryCommand() {
    String help = ToolRun.of("help").out();

    assertThat(help).isEqualTo(ToolRun.of("--help").out()).isEqualTo(ToolRun.of().out());
    assertThat(help.lines())
        .hasSizeLessThanOrEqualTo(SCREEN_LINES)
        .allMatch(line -> line.length() <= SCREEN_COLUMNS);
    Ritsem.GROUPS.forEach(group -> assertThat(help.lines()).contains(group.heading() + ":"));
    for (CommandSpec command : CommandTree.all()) {
      if (command.parent().parent() == null) {
        assertThat(help).containsPattern("  " + command.name() + " +[A-Z]\\S*( \\S+)+\\.(  |\n)");
      }
    }
  }

  @Test
  @Tag("pre-merge")
  void descriptionsAreWholeSentencesAndExamplesAreNotWrapped() {
    SoftAssertions all = new SoftAssertions();
    for (CommandSpec command : CommandTree.all()) {
      String name = command.qualifiedName();
      // Lists of subcommands show only the first line.
      all.assertThat(command.usageMessage().description()[0]).as(name).matches(SENTENCE);
      all.assertThat(command.usageMessage().footer())
          .as(name)
          .allMatch(line -> line.length() < SCREEN_COLUMNS);
      for (ArgSpec argument : command.args()) {
        if (!argument.hidden()) {
          all.assertThat(String.join(" ", argument.description()))
              .as("%s %s", name, argument)
              .matches(SENTENCE);
        }
      }
    }
    all.assertAll();
  }
}
