package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.wire.calls.RemoteCopy;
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
 * @param lacksRecords whether consumers cannot get some committed records, although it may have a
 *     leader
 * @param next what to do about suspect logs; null if there are none
 */
public record PartitionReport(
    String topic,
    int partition,
    @Nullable Integer leader,
    @Nullable Integer minIsr,
    String verdict,
    @Nullable String remote,
    boolean lacksRecords,
    @Nullable String next,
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
   * The reports of a partition, or of those partitions of a topic that lack replicas, have suspect
   * logs, or are not copied to the remote storage.
   *
   * @param name for example {@code orders-3} or {@code orders}; empty for all topics
   */
  public static List<PartitionReport> of(
      ClusterState state, String name, LogDirectories directories) {
    Map<TopicPartition, SuspectLogs> suspects = SuspectLogs.of(state, directories);
    Map<TopicPartition, RemoteCopy> copies = directories.copies();
    return named(state, name, copies, suspects.keySet()).stream()
        .map(one ->
            of(
                state,
                one.topic(),
                one.partition(),
                directories,
                suspects.get(one.id()),
                copies.get(one.id())))
        .toList();
  }

  /** The same with the log directories that the reader reads, if there is something to report. */
  static CompletionStage<List<PartitionReport>> read(
      ClusterReader reader, ClusterState state, String name) {
    Topic named = state.topics().get(name);
    Set<Topic> topics =
        named == null
            ? named(state, name, Map.of(), Set.of()).stream()
                .map(Located::topic)
                .collect(Collectors.toSet())
            : Set.of(named);
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : reader
            .logDirectories(state, topics)
            .thenApply(directories -> of(state, name, directories));
  }

  private static List<Located> named(
      ClusterState state,
      String name,
      Map<TopicPartition, RemoteCopy> copies,
      Set<TopicPartition> suspects) {
    return state
        .partitions()
        .filter(one ->
            // The name of each partition would be made only for the comparison.
            (name.startsWith(one.topic().name()) && one.name().equals(name))
                || ((one.partition().isImpaired()
                        || suspects.contains(one.id())
                        || hasProblem(copies.get(one.id())))
                    && (name.isEmpty() || one.topic().name().equals(name))))
        .sorted(Comparator.comparingInt(one -> order(state, one)))
        .toList();
  }

  private static boolean hasProblem(@Nullable RemoteCopy copy) {
    return copy != null && (copy.isLate() || !copy.damaged().isEmpty());
  }

  /** Partitions that cannot be used come first, then those that cannot be written to. */
  private static int order(ClusterState state, Located one) {
    return !one.partition().hasLeader() ? 0 : state.refusesWrites(one) ? 1 : 2;
  }

  /** Checks a partition by what its brokers have on disk. */
  static PartitionReport of(
      ClusterState state,
      Topic topic,
      Partition partition,
      LogDirectories directories,
      @Nullable SuspectLogs suspect,
      @Nullable RemoteCopy copy) {
    TopicPartition name = new TopicPartition(topic.name(), partition.index());
    Map<Integer, Long> bytes = new TreeMap<>();
    directories
        .known()
        .forEach(directory -> {
          Long size = directory.partitions().get(name);
          if (size != null) {
            bytes.put(directory.broker(), size);
          }
        });
    List<Replica> replicas =
        partition.replicas().stream()
            .map(broker ->
                new Replica(
                    broker,
                    broker == partition.leader(),
                    partition.isr().contains(broker),
                    bytes.get(broker),
                    withDefects(
                        describe(state, partition, broker, bytes, directories),
                        partition,
                        broker,
                        suspect)))
            .toList();
    return new PartitionReport(
        topic.name(),
        partition.index(),
        partition.hasLeader() ? partition.leader() : null,
        topic.minIsr(),
        losses(suspect, copy) + replication(state, topic, partition, replicas, suspect),
        copy == null ? null : LateCopies.describe(copy) + DamagedRemoteSegments.describe(copy),
        suspect != null && !suspect.losses().isEmpty(),
        suspect == null ? null : DamageProblems.next(name, suspect),
        replicas);
  }

  /** The size of a suspect log says nothing about its progress, so its defects replace that. */
  private static String withDefects(
      String state, Partition partition, int broker, @Nullable SuspectLogs suspect) {
    if (suspect == null || suspect.defectsOf(broker).isEmpty()) {
      return state;
    }
    String defects = String.join(", and ", suspect.defectsOf(broker));
    return broker == partition.leader() || !suspect.isAvailable(broker)
        ? state + ", and " + defects
        : defects;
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
        return "has not reported its replicas: " + unknown;
      }
      return directories.known().stream().anyMatch(one -> one.broker() == broker && one.failed())
          ? "has a failed disk"
          : "has no log yet";
    }
    if (partition.offline().contains(broker)) {
      return "has an offline log: check that node's output for the cause, then restart it";
    }
    if (partition.isr().contains(broker)) {
      return broker == partition.leader() ? "leads" : "is in sync";
    }
    if (!partition.hasLeader()) {
      return "may be missing acknowledged records and is waiting for node "
          + partition.isr().stream().map(String::valueOf).collect(Collectors.joining(" or "));
    }
    String demotion = directories.whyDemoted(broker);
    if (demotion != null) {
      return "is demoted: " + demotion;
    }
    Long leaders = bytes.get(partition.leader());
    if (leaders != null && own < leaders) {
      return "is catching up: it has %s%% of the leader's %s"
          .formatted(own * 100 / leaders, Quantities.bytes(leaders));
    }
    return "has caught up and is about to join the in-sync replicas";
  }

  /** The sentences that precede the state of the replicas; empty if all records are intact. */
  private static String losses(@Nullable SuspectLogs suspect, @Nullable RemoteCopy copy) {
    String local =
        suspect == null || suspect.losses().isEmpty()
            ? ""
            : "Committed records are missing: %s. ".formatted(String.join("; ", suspect.losses()));
    return copy == null || copy.damaged().isEmpty()
        ? local
        : local + "Remote storage lacks committed records. ";
  }

  private static String replication(
      ClusterState state,
      Topic topic,
      Partition partition,
      List<Replica> replicas,
      @Nullable SuspectLogs suspect) {
    List<String> causes =
        replicas.stream()
            .filter(one ->
                !one.inSync()
                    || !partition.hasLeader()
                    || (suspect != null && !suspect.defectsOf(one.broker()).isEmpty()))
            .map(one -> "node %s %s".formatted(one.broker(), one.state()))
            .toList();
    String why = causes.isEmpty() ? "" : ": " + String.join("; ", causes);
    if (!partition.hasLeader()) {
      String comparison = suspect == null ? null : suspect.comparison();
      return (comparison == null
              ? "Offline"
              : "Offline while replica logs are compared to elect a leader, " + comparison)
          + why;
    }
    int needed = topic.minIsr() == null ? 0 : Math.min(topic.minIsr(), replicas.size());
    if (partition.isr().size() < needed) {
      return "Writes with acks=all fail: %s of %s required replicas are in sync%s"
          .formatted(partition.isr().size(), needed, why);
    }
    if (state.lackRacks(new Located(topic, partition), partition.isr())) {
      return "Writes with acks=all fail: the in-sync replicas are in fewer than %s racks%s"
          .formatted(topic.minRacks(), why);
    }
    return causes.isEmpty()
        ? "All replicas are in sync"
        : "%s of %s replicas are in sync%s".formatted(partition.isr().size(), replicas.size(), why);
  }
}
