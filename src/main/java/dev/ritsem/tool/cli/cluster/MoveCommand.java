package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.client.internal.diagnostics.MovePlan;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves replicas between nodes and between the disks of a node. */
@Command(
    name = "move",
    description = {
      "Reassign replicas to other nodes or to another disk on the same node.",
      "Clients are not interrupted. To change the replication factor, use topics --alter.",
      "Without arguments, show the reassignments in progress."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem move                             show reassignments and their progress",
      "  ritsem move rides --to 2,3,4            spread a topic over these nodes",
      "  ritsem move rides:0 --to 3,1,2          use these replicas, with node 3 as preferred leader",
      "  ritsem move rides:0,2 --disk 2:/disk-2  move to another log directory on node 2",
      "  ritsem move rides --cancel              revert to the original replicas",
      "  ritsem move rides --to 2,3,4 --throttle 50000000",
      "                                          copy at most 50 MB/s per node",
      "  ritsem move rides --throttle 0          remove the throttle",
      "",
      "Exit codes: 0 started or nothing to do; 1 rejected for some partitions."
    })
public final class MoveCommand extends DiagnosticCommand {
  private static final int PERCENT = 100;

  @Parameters(
      paramLabel = "TOPIC[:P,P]",
      arity = "0..*",
      description = "Topics or individual partitions.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--to", paramLabel = "NODE", split = ",", description = "The target nodes.")
  private List<Integer> nodes = new ArrayList<>();

  @Option(
      names = "--disk",
      paramLabel = "NODE:PATH",
      description = "A node and the target log directory for its replicas.")
  private @Nullable String disk;

  @Option(
      names = "--cancel",
      description = "Cancel reassignments between nodes that are in progress.")
  private boolean cancel;

  @Option(
      names = "--throttle",
      paramLabel = "BYTES",
      description =
          "Limit replication of these topics to this many bytes per second and node; 0 "
              + "removes the limit. In-sync replicas are not throttled.")
  private @Nullable Long throttle;

  @Option(names = "--dry-run", description = "Only show what would move.")
  private boolean dryRun;

  /**
   * A partition that moves.
   *
   * @param copied share of the bytes that its new replicas have, in percent; null if nothing is
   *     copied yet
   * @param error why it does not move; null if it does
   */
  record Moving(
      String partition,
      List<Integer> from,
      List<Integer> to,
      @Nullable Long copied,
      @Nullable String error) {}

  @Override
  protected int run(ClusterSession cluster) {
    int ways = (nodes.isEmpty() ? 0 : 1) + (disk == null ? 0 : 1) + (cancel ? 1 : 0);
    boolean asksNothing = ways == 0 && throttle == null;
    if (ways > 1 || names.isEmpty() != asksNothing || (throttle != null && throttle < 0)) {
      throw new ToolException(
          ExitCode.USAGE,
          "specify partitions and one of --to, --disk, --cancel and --throttle, or no "
              + "arguments to list reassignments");
    }
    ClusterState state = cluster.state();
    if (names.isEmpty()) {
      return show(underWay(cluster, state), "No reassignments are in progress.");
    }
    Set<TopicPartition> partitions = PartitionNames.find(state, names);
    if (disk != null) {
      return toDisk(cluster, state, partitions, disk);
    }
    if (!nodes.isEmpty()) {
      return toNodes(cluster, state, partitions);
    }
    limit(cluster, partitions);
    if (cancel) {
      return cancel(cluster, partitions);
    }
    if (!printsTable()) {
      print(new JsonObject().with("throttle", throttle).with("dryRun", dryRun));
    }
    return ExitCode.OK;
  }

  /**
   * Applies {@code --throttle}; called when the move is known to be valid, and before it begins.
   */
  private void limit(ClusterSession cluster, Set<TopicPartition> partitions) {
    if (throttle == null || dryRun) {
      return;
    }
    long bytesPerSecond = throttle;
    Set<String> topics =
        partitions.stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toCollection(TreeSet::new));
    cluster.await(cluster.admin().throttleReplication(topics, bytesPerSecond));
    if (printsTable()) {
      out()
          .println(
              bytesPerSecond == 0
                  ? "Removed the replication throttle."
                  : "Each node copies at most %s per second. Remove the throttle with 'ritsem move %s --throttle 0'."
                      .formatted(Quantities.bytes(bytesPerSecond), String.join(" ", topics)));
      out().flush();
    }
  }

  private List<Moving> underWay(ClusterSession cluster, ClusterState state) {
    List<LogDirectory> directories = cluster.await(cluster.monitor().logDirectories(state)).known();
    return cluster.await(cluster.admin().listReassignments()).stream()
        .map(one ->
            new Moving(
                one.partition().toString(),
                one.before(),
                one.after(),
                copied(state, one, directories),
                null))
        .toList();
  }

  /** The slowest new replica counts. */
  private static @Nullable Long copied(
      ClusterState state, OngoingReassignment one, List<LogDirectory> directories) {
    long whole = bytes(one.partition(), state.leaderOf(one.partition()), directories);
    return whole == 0
        ? null
        : one.adding().stream()
            .map(node -> bytes(one.partition(), node, directories) * PERCENT / whole)
            .min(Long::compare)
            .map(percent -> Math.min(PERCENT, percent))
            .orElse(null);
  }

  private static long bytes(TopicPartition partition, int node, List<LogDirectory> directories) {
    return directories.stream()
        .filter(one -> one.broker() == node)
        .mapToLong(one -> one.partitions().getOrDefault(partition, 0L))
        .sum();
  }

  private int toNodes(ClusterSession cluster, ClusterState state, Set<TopicPartition> partitions) {
    requireSteady(partitions, cluster.await(cluster.monitor().reassignedSince(state)));
    List<Reassignment> moves;
    try {
      boolean namesOnePartition = partitions.size() == 1 && names.get(0).contains(":");
      moves =
          namesOnePartition
              ? MovePlan.exactly(state, partitions.iterator().next(), nodes)
              : MovePlan.to(state, partitions, nodes);
    } catch (IllegalArgumentException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    }
    limit(cluster, partitions);
    Map<TopicPartition, String> refused =
        dryRun || moves.isEmpty()
            ? Map.of()
            : cluster.await(cluster.admin().reassignPartitions(moves));
    return show(
        moves.stream()
            .map(move ->
                new Moving(
                    move.partition().toString(),
                    replicas(state, move.partition()),
                    move.replicas(),
                    null,
                    refused.get(move.partition())))
            .toList(),
        "The replicas are already on these nodes. To change their number, run '%s'."
            .formatted(
                Launcher.commandLine(
                    "topics",
                    "--alter",
                    "--topic",
                    partitions.iterator().next().topic(),
                    "--replication-factor",
                    "N")));
  }

  /** A partition that moves has its old and its new replicas, and a plan would keep that number. */
  private static void requireSteady(Set<TopicPartition> partitions, Set<TopicPartition> moving) {
    for (TopicPartition one : partitions) {
      if (moving.contains(one)) {
        throw new ToolException(
            ExitCode.FAILED,
            "%s is already being reassigned. Wait until '%s' no longer lists it, or cancel with '%s'"
                .formatted(
                    one,
                    Launcher.commandLine("move"),
                    Launcher.commandLine("move", one.topic(), "--cancel")));
      }
    }
  }

  private int cancel(ClusterSession cluster, Set<TopicPartition> partitions) {
    List<OngoingReassignment> ended =
        cluster.await(cluster.admin().listReassignments()).stream()
            .filter(one -> partitions.contains(one.partition()))
            .toList();
    Map<TopicPartition, String> refused =
        dryRun || ended.isEmpty()
            ? Map.of()
            : cluster.await(
                cluster
                    .admin()
                    .cancelReassignments(
                        ended.stream().map(OngoingReassignment::partition).toList()));
    return show(
        ended.stream()
            .map(one ->
                new Moving(
                    one.partition().toString(),
                    one.after(),
                    one.before(),
                    null,
                    refused.get(one.partition())))
            .toList(),
        "None of these partitions is being reassigned.");
  }

  private int toDisk(
      ClusterSession cluster, ClusterState state, Set<TopicPartition> partitions, String target) {
    int colon = target.indexOf(':');
    if (colon < 1 || !target.substring(0, colon).chars().allMatch(Character::isDigit)) {
      throw new ToolException(ExitCode.USAGE, "--disk must have the form 2:/disk-2, not " + target);
    }
    int node = Integer.parseInt(target.substring(0, colon));
    String path = target.substring(colon + 1);
    List<TopicPartition> here =
        partitions.stream().filter(one -> replicas(state, one).contains(node)).toList();
    if (here.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED, "node %s has no replica of these partitions".formatted(node));
    }
    limit(cluster, partitions);
    Map<TopicPartition, String> refused =
        dryRun ? Map.of() : cluster.await(cluster.admin().alterReplicaLogDirs(node, path, here));
    Map<String, String> results = new LinkedHashMap<>();
    here.forEach(one -> results.put(one.toString(), refused.getOrDefault(one, "")));
    if (printsTable()) {
      results.forEach((partition, error) ->
          out()
              .println(
                  error.isEmpty()
                      ? "%s %s to %s of node %s"
                          .formatted(partition, dryRun ? "would move" : "is moving", path, node)
                      : "%s cannot be moved: %s".formatted(partition, error)));
      out().flush();
    } else {
      print(results);
    }
    return refused.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static List<Integer> replicas(ClusterState state, TopicPartition id) {
    return Objects.requireNonNull(
            Objects.requireNonNull(state.topics().get(id.topic())).partition(id.partition()))
        .replicas();
  }

  private int show(List<Moving> moving, String nothing) {
    if (!printsTable()) {
      print(moving);
    } else if (moving.isEmpty()) {
      out().println(nothing);
    } else {
      TextTable table = new TextTable(List.of("PARTITION", "FROM", "TO", "COPIED", "STATE"));
      for (Moving one : moving) {
        table.add(
            List.of(
                one.partition(),
                nodes(one.from()),
                nodes(one.to()),
                one.copied() == null ? "-" : one.copied() + " %",
                one.error() != null ? one.error() : dryRun ? "would move" : "moves"));
      }
      table.print(out());
    }
    out().flush();
    return moving.stream().allMatch(one -> one.error() == null) ? ExitCode.OK : ExitCode.FAILED;
  }

  private static String nodes(List<Integer> ids) {
    return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
