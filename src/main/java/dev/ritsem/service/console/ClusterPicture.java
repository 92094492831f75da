package dev.ritsem.service.console;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.wire.calls.ConsoleReport;
import dev.ritsem.wire.calls.NodeLoad;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes with their load, and the replication between them.
 *
 * @param racks by node, of those that have one
 * @param loads by node, of those that have responded
 * @param replication the pairs with missing replicas first
 * @param produceMs see {@link #produceMs(Map)}
 */
record ClusterPicture(
    Map<Integer, String> racks,
    Map<Integer, NodeLoad> loads,
    List<Replication> replication,
    @Nullable Double produceMs) {
  /** All pairs of twelve nodes. More lines would not be readable. */
  private static final int PAIRS_MAX = 66;

  /**
   * Two nodes, of which one follows the other.
   *
   * @param replicas of followers, in both directions
   * @param behind those of them that are not in sync
   */
  record Replication(int low, int high, int replicas, int behind) {
    private static Replication of(Partition partition, int follower) {
      return new Replication(
          Math.min(partition.leader(), follower),
          Math.max(partition.leader(), follower),
          1,
          partition.isr().contains(follower) ? 0 : 1);
    }

    private long pair() {
      return (long) low << Integer.SIZE | high;
    }

    private Replication plus(Replication other) {
      return new Replication(low, high, replicas + other.replicas, behind + other.behind);
    }
  }

  static ClusterPicture of(ClusterState state, Map<Integer, ConsoleReport> reports) {
    Map<Integer, String> racks = new TreeMap<>();
    state
        .brokers()
        .forEach((id, broker) ->
            Optional.ofNullable(broker.rack()).ifPresent(rack -> racks.put(id, rack)));
    Map<Integer, NodeLoad> loads = new TreeMap<>();
    reports.forEach((id, report) -> loads.put(id, report.load()));
    return new ClusterPicture(racks, loads, replication(state), produceMs(reports).orElse(null));
  }

  private static List<Replication> replication(ClusterState state) {
    Map<Long, Replication> pairs = new TreeMap<>();
    for (Topic topic : state.topics().values()) {
      for (Partition partition : topic.partitions()) {
        for (int replica : partition.replicas()) {
          if (partition.leader() != ClusterState.NONE && replica != partition.leader()) {
            Replication one = Replication.of(partition, replica);
            pairs.merge(one.pair(), one, Replication::plus);
          }
        }
      }
    }
    return pairs.values().stream()
        .sorted(
            Comparator.comparingInt(Replication::behind)
                .thenComparingInt(Replication::replicas)
                .reversed())
        .limit(PAIRS_MAX)
        .toList();
  }

  /** The 99th percentile of produce requests at the slowest node; empty without requests. */
  static Optional<Double> produceMs(Map<Integer, ConsoleReport> reports) {
    return reports.values().stream()
        .flatMap(report -> Stream.ofNullable(report.load().produceMs()))
        .max(Comparator.naturalOrder());
  }

  /** The records that all groups together have not read; empty if a part is unknown. */
  static Optional<Long> totalLag(GroupLags lags) {
    return lags.missing().isEmpty() && lags.groups().stream().allMatch(group -> group.lag() != null)
        ? Optional.of(
            lags.groups().stream().mapToLong(group -> Objects.requireNonNull(group.lag())).sum())
        : Optional.empty();
  }
}
