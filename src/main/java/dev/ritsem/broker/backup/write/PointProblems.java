package dev.ritsem.broker.backup.write;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Why a restore point is partial. Each kind of problem names its first few subjects. */
final class PointProblems {
  private static final int SUBJECTS_MAX = 5;
  private static final int KINDS_MAX = 20;

  private final Map<String, SortedSet<String>> subjects = new LinkedHashMap<>();

  /** Adds a problem of the whole point. */
  void add(String problem) {
    subjects.putIfAbsent(problem, new TreeSet<>());
  }

  /** Adds a problem of one topic or partition. */
  void add(String problem, Object subject) {
    subjects.computeIfAbsent(problem, first -> new TreeSet<>()).add(subject.toString());
  }

  List<String> texts() {
    return subjects.entrySet().stream()
        .limit(KINDS_MAX)
        .map(one -> one.getKey() + list(one.getValue()))
        .toList();
  }

  private static String list(SortedSet<String> all) {
    String more =
        all.size() > SUBJECTS_MAX ? " and %s more".formatted(all.size() - SUBJECTS_MAX) : "";
    return all.isEmpty()
        ? ""
        : all.stream().limit(SUBJECTS_MAX).collect(Collectors.joining(", ", ": ", more));
  }
}
