package dev.ritsem.tool.cli.node.process;

import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Shows what an operator must know, on one page also if it concerns thousands of partitions. */
final class Findings {
  private static final int SUBJECTS_SHOWN = 5;

  private Findings() {}

  /** One line for each text, with its first subjects. */
  static List<String> lines(List<Finding> findings) {
    Map<String, List<String>> subjects =
        findings.stream()
            .collect(
                Collectors.groupingBy(
                    Finding::text,
                    LinkedHashMap::new,
                    Collectors.mapping(Finding::subject, Collectors.toList())));
    return subjects.entrySet().stream()
        .map(one -> "  %s: %s".formatted(shown(one.getValue()), one.getKey()))
        .toList();
  }

  static List<JsonObject> json(List<Finding> findings) {
    return findings.stream()
        .map(one ->
            new JsonObject()
                .with("subject", one.subject())
                .with("text", one.text())
                .with("blocking", one.prevents()))
        .toList();
  }

  private static String shown(List<String> subjects) {
    int more = subjects.size() - SUBJECTS_SHOWN;
    return more <= 0
        ? String.join(", ", subjects)
        : String.join(", ", subjects.subList(0, SUBJECTS_SHOWN)) + " and " + more + " more";
  }
}
