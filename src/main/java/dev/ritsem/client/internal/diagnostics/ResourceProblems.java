package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.calls.ResourceReport.MemoryShortage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The health problems of a node that is short of something. */
final class ResourceProblems {
  static final String LOST_QUORUM = "lost-quorum";
  static final String MEMORY = "short-of-memory";

  private ResourceProblems() {}

  /** The problems that the nodes report in the details of their log directories. */
  static List<Problem> of(ClusterState state, List<LogDirectory> directories) {
    // All nodes report a demotion.
    Set<Problem> problems = new LinkedHashSet<>();
    for (LogDirectory one : directories) {
      ResourceReport resources = one.details().resources();
      if (state.controller() == ClusterState.NONE && !resources.emptyVoters().isEmpty()) {
        problems.add(lostQuorum(resources.emptyVoters()));
      }
      problems.addAll(of(one.broker(), resources));
    }
    return List.copyOf(problems);
  }

  private static Problem lostQuorum(List<Integer> emptyVoters) {
    return HealthRules.problem(
        Status.FAILING,
        LOST_QUORUM,
        ResourceReport.lostQuorum(emptyVoters),
        emptyVoters.stream().map(String::valueOf).toList(),
        ResourceReport.QUORUM_REMEDY);
  }

  private static List<Problem> of(int node, ResourceReport resources) {
    List<Problem> problems = new ArrayList<>();
    if (!resources.fullDirectories().isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.FAILING,
              "disk-reserve-reached",
              "A disk of node %s is full: it refuses new records".formatted(node),
              resources.fullDirectories(),
              "Lower retention.ms or retention.bytes of the largest topics, delete topics, or add"
                  + " space. Retention runs every five minutes by default, and files go a minute later. Writes then resume by themselves"));
    }
    for (ResourceReport.Demotion demotion : resources.demoted()) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              "demoted-nodes",
              "Node %s has lost its leaderships: %s"
                  .formatted(demotion.broker(), demotion.reason()),
              List.of(Integer.toString(demotion.broker())),
              "Check the node's disks, load and network. It returns by itself when it is well"));
    }
    MemoryShortage memory = resources.memory();
    if (memory != null) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              MEMORY,
              "Node %s is short of memory: %s".formatted(node, memory.effect()),
              memory.heaviest(),
              "Stop the heaviest user and delete its unused groups or topics, or increase the heap"
                  + " with RITSEM_HEAP_OPTS"));
    }
    return problems;
  }
}
