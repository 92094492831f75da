package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Looks for what will cause faults: settings, disks, clocks, ports and versions. */
public final class ClusterChecks {
  /** Shares of a disk that are full, in percent. */
  private static final int FULL = 95;

  private static final int NEARLY_FULL = 80;

  /** Clocks that differ more make times of records and certificates wrong. */
  private static final long CLOCK_MS_MAX = 5_000;

  private static final int SAFE_REPLICAS = 3;

  /** Settings that should be the same on all nodes. */
  static final List<String> SHARED =
      List.of(
          "default.replication.factor",
          "min.insync.replicas",
          "num.partitions",
          "unclean.leader.election.enable",
          "auto.create.topics.enable",
          "log.retention.ms",
          "message.max.bytes",
          "offsets.topic.replication.factor",
          "transaction.state.log.replication.factor",
          "transaction.state.log.min.isr",
          "ritsem.tier");

  private final List<Finding> findings = new ArrayList<>();

  /** How bad a finding is. */
  public enum Level {
    OK,
    WARNING,
    ERROR
  }

  /**
   * The result of one check.
   *
   * @param area settings, disks, clocks, ports or versions
   */
  public record Finding(Level level, String area, String text) {}

  /**
   * What one node has reported.
   *
   * @param answerMs how long it took; null if it has not responded
   * @param versions the highest version of each API
   * @param settings those that should be the same
   */
  public record NodeFacts(
      @Nullable Long answerMs, Map<Short, Short> versions, Map<String, String> settings) {}

  private ClusterChecks() {}

  /**
   * Checks a cluster.
   *
   * @param clockMs how far the clock of the controller is ahead of the one here; null if not known
   */
  public static List<Finding> of(
      ClusterState state,
      Map<Integer, NodeFacts> nodes,
      LogDirectories directories,
      @Nullable Long clockMs) {
    ClusterChecks checks = new ClusterChecks();
    boolean hasController = state.controller() != ClusterState.NONE;
    if (!hasController) {
      checks.add(
          Level.ERROR,
          "ports",
          "no active controller: a majority of the voters must be running and able to"
              + " reach each other");
    }
    state
        .brokers()
        .values()
        .forEach(broker -> checks.port(broker, nodes.get(broker.id()), hasController));
    directories.known().forEach(checks::disk);
    directories
        .missing()
        .forEach((node, reason) ->
            checks.add(
                Level.WARNING,
                "disks",
                "the disk status of node %s is unknown: %s".formatted(node, reason)));
    List<Integer> silent =
        state.brokers().keySet().stream()
            .filter(id -> !nodes.containsKey(id) || nodes.get(id).answerMs() == null)
            .toList();
    checks.settings(nodes, state.brokers().size(), silent);
    checks.versions(nodes, silent);
    checks.clock(clockMs);
    return List.copyOf(checks.findings);
  }

  private void add(Level level, String area, String text) {
    findings.add(new Finding(level, area, text));
  }

  /**
   * @param hasController without one, a node that was up last is not known to be so now
   */
  private void port(Broker broker, @Nullable NodeFacts facts, boolean hasController) {
    String address = broker.host() + ":" + broker.port();
    if (facts != null && facts.answerMs() != null) {
      add(
          Level.OK,
          "ports",
          "node %s responds at %s in %s ms".formatted(broker.id(), address, facts.answerMs()));
    } else {
      add(
          Level.ERROR,
          "ports",
          "node %s does not respond at %s%s"
              .formatted(
                  broker.id(),
                  address,
                  broker.up() && hasController
                      ? ", although the controller receives its heartbeats: check advertised.listeners"
                      : ""));
    }
  }

  private void disk(LogDirectory directory) {
    String name = "%s on node %s".formatted(directory.path(), directory.broker());
    if (directory.failed()) {
      add(Level.ERROR, "disks", "%s has failed".formatted(name));
      return;
    }
    add(
        fullness(directory),
        "disks",
        "%s: %s of records, %s free"
            .formatted(
                name,
                Quantities.bytes(directory.usedBytes()),
                Quantities.bytes(directory.usableBytes())));
    directory
        .strays()
        .forEach(stray ->
            add(
                Level.WARNING,
                "disks",
                "%s holds %s of records that were set aside as a stray partition: %s"
                    .formatted(name, Quantities.bytes(stray.sizeInBytes()), stray.name())));
    if (directory.path().startsWith("/tmp/")) {
      add(
          Level.WARNING,
          "disks",
          "%s loses its data when the machine restarts: set log.dirs".formatted(name));
    }
  }

  /** A disk can also be full of what is not Ritsem's. */
  private static Level fullness(LogDirectory directory) {
    long used = directory.usedBytes();
    long share = used * 100 / Math.max(1, used + directory.usableBytes());
    if (share >= FULL || directory.usableBytes() == 0) {
      return Level.ERROR;
    }
    return share >= NEARLY_FULL || directory.isNearlyFull() ? Level.WARNING : Level.OK;
  }

  private void settings(Map<Integer, NodeFacts> nodes, int size, List<Integer> silent) {
    int before = findings.size();
    for (String name : SHARED) {
      Map<String, List<Integer>> byValue = new TreeMap<>();
      nodes.forEach((node, facts) -> {
        String value = facts.settings().get(name);
        if (value != null) {
          byValue.computeIfAbsent(value, key -> new ArrayList<>()).add(node);
        }
      });
      if (byValue.size() > 1) {
        add(Level.WARNING, "settings", "%s differs between nodes: %s".formatted(name, byValue));
      }
    }
    Set<String> factors = values(nodes, "default.replication.factor");
    if (size >= SAFE_REPLICAS && factors.contains("1")) {
      add(
          Level.WARNING,
          "settings",
          "default.replication.factor is 1: new topics are not replicated, so losing a"
              + " node loses data");
    }
    if (values(nodes, "unclean.leader.election.enable").contains("true")) {
      add(
          Level.WARNING,
          "settings",
          "unclean.leader.election.enable is true: acknowledged records can be lost");
    }
    if (!silent.isEmpty()) {
      add(Level.WARNING, "settings", "the settings of nodes %s are unknown".formatted(silent));
    }
    List<Integer> secret =
        nodes.entrySet().stream()
            .filter(one -> one.getValue().settings().isEmpty())
            .map(Map.Entry::getKey)
            .filter(node -> !silent.contains(node))
            .sorted()
            .toList();
    if (!secret.isEmpty()) {
      add(
          Level.WARNING,
          "settings",
          "the settings of nodes %s are unknown: reading them requires the DescribeConfigs permission on the cluster"
              .formatted(secret));
    }
    if (findings.size() == before) {
      add(Level.OK, "settings", "cluster-wide settings match on all nodes");
    }
  }

  private static Set<String> values(Map<Integer, NodeFacts> nodes, String setting) {
    Set<String> values = new HashSet<>();
    nodes.values().forEach(facts -> values.add(facts.settings().getOrDefault(setting, "")));
    return values;
  }

  private void versions(Map<Integer, NodeFacts> nodes, List<Integer> silent) {
    Map<Map<Short, Short>, List<Integer>> byVersions =
        nodes.entrySet().stream()
            .filter(entry -> entry.getValue().answerMs() != null)
            .collect(
                Collectors.groupingBy(
                    entry -> entry.getValue().versions(),
                    Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
    if (byVersions.size() > 1) {
      add(
          Level.WARNING,
          "versions",
          "the nodes run different versions: %s".formatted(byVersions.values()));
    } else if (!silent.isEmpty()) {
      add(Level.WARNING, "versions", "the versions of nodes %s are unknown".formatted(silent));
    } else {
      add(Level.OK, "versions", "all nodes support the same protocol versions");
    }
  }

  private void clock(@Nullable Long aheadMs) {
    if (aheadMs == null) {
      add(Level.WARNING, "clocks", "the controller's clock could not be read");
    } else {
      add(
          Math.abs(aheadMs) > CLOCK_MS_MAX ? Level.WARNING : Level.OK,
          "clocks",
          "the controller's clock and the local clock differ by "
              + (Math.abs(aheadMs) > CLOCK_MS_MAX
                  ? Quantities.duration(Math.abs(aheadMs) / 1_000)
                      + ": synchronize both with NTP, or records and certificates will expire at the wrong time"
                  : Math.abs(aheadMs) + " ms"));
    }
  }
}
