package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.wire.calls.Restart;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The health problems of a node whose actors have failed. A single failure is only a note. */
final class RestartProblems {
  static final String REPEATED = "repeated-restarts";

  private static final int REPEATED_MIN = 3;
  private static final Duration REPEATED_WITHIN = Duration.ofMinutes(10);

  private RestartProblems() {}

  static List<Problem> of(int node, List<Restart> restarts) {
    if (restarts.isEmpty()) {
      return List.of();
    }
    boolean isRepeated =
        counts(restarts.stream().filter(one -> one.ageMs() < REPEATED_WITHIN.toMillis()).toList())
            .values()
            .stream()
            .anyMatch(count -> count >= REPEATED_MIN);
    return List.of(
        HealthRules.problem(
            isRepeated ? Status.DEGRADED : Status.HEALTHY,
            isRepeated ? REPEATED : "recent-restarts",
            isRepeated
                ? "An actor of node %s keeps failing".formatted(node)
                : "Node %s has recovered from failed actors in the last %s hours"
                    .formatted(node, Restart.RECENT.toHours()),
            counts(restarts).entrySet().stream()
                .map(one -> one.getKey() + " " + HealthRules.count(one.getValue(), "time"))
                .toList(),
            "Read the errors in the node's log. Unless they name a limit, this is a bug: please report it"));
  }

  private static Map<String, Integer> counts(List<Restart> restarts) {
    return restarts.stream()
        .collect(
            Collectors.toMap(
                one -> one.actor() + (one.ofNode() ? ": restarted the node" : ": failed"),
                one -> 1,
                Integer::sum,
                TreeMap::new));
  }
}
