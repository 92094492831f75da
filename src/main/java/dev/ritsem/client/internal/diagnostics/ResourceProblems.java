package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.calls.ResourceReport.MemoryShortage;
import java.util.ArrayList;
import java.util.List;

/** The health problems of a node that is short of something. */
final class ResourceProblems {
  static final String MEMORY = "short-of-memory";

  private ResourceProblems() {}

  static List<Problem> of(int node, ResourceReport resources) {
    List<Problem> problems = new ArrayList<>();
    MemoryShortage memory = resources.memory();
    if (memory != null) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              MEMORY,
              "Node %d is short of memory: %s".formatted(node, memory.effect()),
              memory.heaviest(),
              "Stop the heaviest user and delete its unused groups or topics, or increase the heap"
                  + " with RITSEM_HEAP_OPTS"));
    }
    return problems;
  }
}
