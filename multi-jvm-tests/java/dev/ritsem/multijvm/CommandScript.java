package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands with their expected output, as a text that people read too: the head of {@code
 * external/kafka-tools.txt} describes the format.
 */
final class CommandScript {
  /** A part of the expected output that may be any text within its line. */
  private static final String ANYTHING = "…";

  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

  private CommandScript() {}

  /** One command, and what its output must and must not contain. */
  record Step(
      String command, String input, List<String> expected, List<String> unexpected, int exitCode) {

    void check(Verdict verdict) {
      String output = verdict.out() + verdict.err();
      assertThat(verdict.exitCode()).as("exit code of %s", verdict).isEqualTo(exitCode);
      Matcher found =
          Pattern.compile(
                  expected.stream().map(Step::pattern).collect(Collectors.joining("(?s:.*?)")))
              .matcher(output);
      assertThat(found.find()).as("%s\n-- contains in this order\n%s", verdict, expected).isTrue();
      unexpected.forEach(
          text -> assertThat(output).as(command).doesNotContainPattern(pattern(text)));
    }

    private static String pattern(String text) {
      return Stream.of(text.split(ANYTHING, -1))
          .map(Pattern::quote)
          .collect(Collectors.joining(".*"));
    }
  }

  /** The words of a command, without the quotes around them. */
  static List<String> words(String command) {
    return WORD.matcher(command)
        .results()
        .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
        .toList();
  }

  /** The steps of a script, in its order. Steps are separated by empty lines. */
  static List<Step> parse(String script) {
    List<Step> steps = new ArrayList<>();
    for (String paragraph : script.split("\n\\s*\n", -1)) {
      List<String> lines =
          paragraph.lines().filter(line -> !line.startsWith("#") && !line.isBlank()).toList();
      if (!lines.isEmpty()) {
        steps.add(step(lines));
      }
    }
    return steps;
  }

  private static Step step(List<String> lines) {
    StringBuilder input = new StringBuilder();
    List<String> expected = new ArrayList<>();
    List<String> unexpected = new ArrayList<>();
    int exitCode = 0;
    for (String line : lines.subList(1, lines.size())) {
      if (line.startsWith("< ")) {
        input.append(line.substring(2)).append('\n');
      } else if (line.startsWith("! ")) {
        unexpected.add(line.substring(2));
      } else if (line.startsWith("exit ")) {
        exitCode = Integer.parseInt(line.substring(5));
      } else {
        expected.add(line);
      }
    }
    return new Step(lines.get(0), input.toString(), expected, unexpected, exitCode);
  }
}
