package dev.ritsem.insight;

import dev.ritsem.insight.ClusterState.Broker;
import dev.ritsem.insight.ClusterState.Located;
import dev.ritsem.insight.ClusterState.Partition;
import dev.ritsem.insight.ClusterState.Topic;
import dev.ritsem.insight.LogDirectoryReader.LogDirectories;
import dev.ritsem.server.RemoteCopy;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Why a partition is as it is: the state of each replica, with its cause in words.
 *
 * @param leader a broker, or null
 * @param verdict one sentence
 * @param remote how far it is copied to the remote storage; null if it is not tiered
 */
public record PartitionReport(
    String topic,
    int partition,
    @Nullable Integer leader,
    @Nullable Integer minIsr,
    String verdict,
    @Nullable String remote,
    List<Replica> replicas) {
  /**
   * One replica.
   *
   * @param bytes in its log; null if its broker does not respond
   * @param state what its broker is or does, for example {@code is down}
   */
  public record Replica(
      int broker, boolean leads, boolean inSync, @Nullable Long bytes, String state) {}

  /**
   * The reports of a partition, or of those partitions of a topic that lack replicas, or are not
   * copied to the remote storage.
   *
   * @param name for example {@code orders-3} or {@code orders}; empty for all topics
   */
  public static List<PartitionReport> of(
      ClusterState state, String name, LogDirectories directories) {
    return of(state, named(state, name, directories), directories);
  }

  /** The same with the log directories that the reader reads, if there is something to report. */
  public static CompletionStage<List<PartitionReport>> read(
      ClusterReader reader, ClusterState state, String name) {
    Topic named = state.topics().get(name);
    Set<Topic> topics =
        named == null
            ? named(state, name, LogDirectories.NONE).stream()
                .map(Located::topic)
                .collect(Collectors.toSet())
            : Set.of(named);
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : reader
            .logDirectories(state, topics)
            .thenApply(directories -> of(state, name, directories));
  }

  private static List<Located> named(ClusterState state, String name, LogDirectories directories) {
    return state
        .partitions()
        .filter(
            one ->
                // The name of each partition would be made only for the comparison.
                (name.startsWith(one.topic().name()) && one.name().equals(name))
                    || ((one.partition().isImpaired() || hasRemoteProblem(one, directories))
                        && (name.isEmpty() || one.topic().name().equals(name))))
        .sorted(Comparator.comparing(PartitionReport::order))
        .toList();
  }

  private static boolean hasRemoteProblem(Located partition, LogDirectories directories) {
    RemoteCopy copy = directories.copyOf(partition.id());
    return copy != null && (copy.isLate() || !copy.damaged().isEmpty());
  }

  private static List<PartitionReport> of(
      ClusterState state, List<Located> partitions, LogDirectories directories) {
    return partitions.stream()
        .map(one -> of(state, one.topic(), one.partition(), directories))
        .toList();
  }

  /** Those that cannot be used come first, then those that cannot be written to. */
  private static int order(Located one) {
    return !one.partition().hasLeader() ? 0 : one.isUnderMinIsr() ? 1 : 2;
  }

  /** Judges a partition by what its brokers have on disk. */
  static PartitionReport of(
      ClusterState state, Topic topic, Partition partition, LogDirectories directories) {
    TopicPartition name = new TopicPartition(topic.name(), partition.index());
    Map<Integer, Long> bytes = new TreeMap<>();
    directories
        .known()
        .forEach(
            directory -> {
              Long size = directory.partitions().get(name);
              if (size != null) {
                bytes.put(directory.broker(), size);
              }
            });
    List<Replica> replicas =
        partition.replicas().stream()
            .map(
                broker ->
                    new Replica(
                        broker,
                        broker == partition.leader(),
                        partition.isr().contains(broker),
                        bytes.get(broker),
                        describe(state, partition, broker, bytes, directories)))
            .toList();
    RemoteCopy copy = directories.copyOf(name);
    return new PartitionReport(
        topic.name(),
        partition.index(),
        partition.hasLeader() ? partition.leader() : null,
        topic.minIsr(),
        verdict(topic, partition, replicas),
        copy == null ? null : LateCopies.describe(copy) + DamagedRemoteSegments.describe(copy),
        replicas);
  }

  private static String describe(
      ClusterState state,
      Partition partition,
      int broker,
      Map<Integer, Long> bytes,
      LogDirectories directories) {
    Broker found = state.brokers().get(broker);
    if (found == null) {
      return "has left the cluster";
    }
    if (!found.up()) {
      return "is down";
    }
    Long own = bytes.get(broker);
    if (own == null) {
      String unknown = directories.missing().get(broker);
      if (unknown != null) {
        return "has not said what it has: " + unknown;
      }
      return directories.known().stream().anyMatch(one -> one.broker() == broker && one.failed())
          ? "has a failed disk"
          : "has no log yet";
    }
    if (partition.offline().contains(broker)) {
      return "cannot use its log: look for the cause in that node's output, and restart it";
    }
    if (partition.isr().contains(broker)) {
      return broker == partition.leader() ? "leads" : "is in sync";
    }
    if (!partition.hasLeader()) {
      return "may lack acknowledged records, and waits for node "
          + partition.isr().stream().map(String::valueOf).collect(Collectors.joining(" or "));
    }
    Long leaders = bytes.get(partition.leader());
    if (leaders != null && own < leaders) {
      return "copies: it has %d %% of the leader's %s"
          .formatted(own * 100 / leaders, Quantities.bytes(leaders));
    }
    return "has the bytes and is about to join the in-sync replicas";
  }

  private static String verdict(Topic topic, Partition partition, List<Replica> replicas) {
    List<String> causes =
        replicas.stream()
            .filter(one -> !one.inSync() || !partition.hasLeader())
            .map(one -> "node %d %s".formatted(one.broker(), one.state()))
            .toList();
    String why = causes.isEmpty() ? "" : ": " + String.join("; ", causes);
    if (!partition.hasLeader()) {
      return "Offline" + why;
    }
    int needed = topic.minIsr() == null ? 0 : Math.min(topic.minIsr(), replicas.size());
    if (partition.isr().size() < needed) {
      return "Writes with acks=all fail: %d of %d needed replicas are in sync%s"
          .formatted(partition.isr().size(), needed, why);
    }
    return causes.isEmpty()
        ? "All replicas are in sync"
        : "%d of %d replicas are in sync%s".formatted(partition.isr().size(), replicas.size(), why);
  }
}
