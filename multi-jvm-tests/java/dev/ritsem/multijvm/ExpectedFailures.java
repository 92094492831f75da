package dev.ritsem.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tests of Apache Kafka that fail on Ritsem. Each reason is {@link #INTERNALS}, or the first
 * cell of a row in docs/reference/kafka-compatibility.md.
 *
 * @param reasons by {@code Class#method}
 */
record ExpectedFailures(Map<String, String> reasons) {
  static final Path FILE =
      Checkout.root().resolve("multi-jvm-tests/external/upstream/expected-failures.txt");
  static final String INTERNALS = "uses broker internals";
  static final String PASS = "PASS";

  /**
   * Reads the file, in which a line {@code [reason]} stands before its tests.
   *
   * @throws IllegalStateException if a reason is not documented, or a test is named twice
   */
  static ExpectedFailures read() throws IOException {
    String documented =
        Files.readString(Checkout.root().resolve("docs/reference/kafka-compatibility.md"));
    Map<String, String> reasons = new TreeMap<>();
    String reason = "";
    for (String line : Files.readAllLines(FILE)) {
      if (line.startsWith("[")) {
        reason = line.substring(1, line.length() - 1);
        if (!reason.equals(INTERNALS) && !documented.contains("\n| " + reason + " |")) {
          throw new IllegalStateException(
              "docs/reference/kafka-compatibility.md has no row " + reason);
        }
      } else if (!line.isBlank() && !line.startsWith("#") && reasons.put(line, reason) != null) {
        throw new IllegalStateException(line + " is listed twice");
      }
    }
    return new ExpectedFailures(reasons);
  }

  /** The expected failures of some classes. */
  ExpectedFailures of(List<String> classes) {
    Map<String, String> chosen = new TreeMap<>(reasons);
    chosen.keySet().removeIf(test -> !classes.contains(test.substring(0, test.indexOf('#'))));
    return new ExpectedFailures(chosen);
  }

  /** A line for each test that has failed without being listed, or is listed and has not failed. */
  List<String> surprises(Map<String, String> outcomes) {
    List<String> surprises = new ArrayList<>();
    outcomes.forEach((test, outcome) -> {
      if (!outcome.equals(PASS) && !reasons.containsKey(test)) {
        surprises.add(test + " fails");
      }
    });
    reasons.keySet().stream()
        .filter(test -> outcomes.getOrDefault(test, PASS).equals(PASS))
        .forEach(test -> surprises.add(test + " is listed, but has not failed"));
    return surprises;
  }
}
