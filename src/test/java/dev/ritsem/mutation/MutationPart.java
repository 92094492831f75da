package dev.ritsem.mutation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file in {@code mutation-tests/}.
 *
 * @param thresholdPercent the share of mutants that the tests must kill
 * @param classes the simple names of the classes to mutate
 * @param survivors the mutants that are known to be harmless, each as often as it survives
 */
record MutationPart(
    int thresholdPercent, List<String> classes, List<String> tests, List<Mutant> survivors) {
  private static final Pattern SURVIVOR = Pattern.compile("survivor (\\S+) (\\w+): \\S.*");

  static MutationPart parse(List<String> lines) {
    int thresholdPercent = 100;
    List<String> classes = new ArrayList<>();
    List<String> tests = new ArrayList<>();
    List<Mutant> survivors = new ArrayList<>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" +", -1));
      List<String> values = words.subList(1, words.size());
      switch (words.get(0)) {
        case "", "#", "seeds" -> {}
        case "threshold" -> thresholdPercent = Integer.parseInt(values.get(0));
        case "classes" -> classes.addAll(values);
        case "tests" -> tests.addAll(values);
        default -> survivors.add(survivor(line));
      }
    }
    return new MutationPart(thresholdPercent, classes, tests, survivors);
  }

  private static Mutant survivor(String line) {
    Matcher matcher = SURVIVOR.matcher(line);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("expected 'survivor METHOD MUTATOR: REASON': " + line);
    }
    return new Mutant(matcher.group(1), matcher.group(2));
  }
}
