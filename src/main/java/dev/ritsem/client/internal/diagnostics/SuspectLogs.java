package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.LastCopy;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.wire.calls.IntegrityReport.Difference;
import dev.ritsem.wire.calls.IntegrityReport.ReplicaLog;
import dev.ritsem.wire.calls.IntegrityReport.SuspectPartition;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A partition with short, damaged or diverged logs, and what follows from them for its records. */
public final class SuspectLogs {
  private static final Comparator<SuspectPartition> ORDER =
      Comparator.comparing(SuspectPartition::topic)
          .thenComparingInt(SuspectPartition::partition)
          .thenComparingInt(SuspectPartition::partitionEpoch)
          .thenComparingLong(SuspectPartition::tieredEnd);

  private final ClusterState state;
  private final Partition partition;
  private final SuspectPartition known;

  /** The offsets that have an intact copy in the remote storage. */
  private final List<OffsetRange> tiered;

  private SuspectLogs(
      ClusterState state, Partition partition, SuspectPartition known, List<OffsetRange> tiered) {
    this.state = state;
    this.partition = partition;
    this.known = known;
    this.tiered = tiered;
  }

  /** The newest report about each suspect partition of a state, in the order of their names. */
  public static Map<TopicPartition, SuspectLogs> of(
      ClusterState state, LogDirectories directories) {
    List<SuspectPartition> reports =
        directories.known().stream()
            .flatMap(one -> one.details().integrity().suspects().stream())
            .sorted(ORDER)
            .toList();
    Map<TopicPartition, SuspectLogs> found = PartitionOrder.newMap();
    Map<TopicPartition, RemoteCopy> copies = reports.isEmpty() ? Map.of() : directories.copies();
    for (SuspectPartition report : reports) {
      Topic topic = state.topics().get(report.topic());
      Partition partition = topic == null ? null : topic.partition(report.partition());
      if (partition != null) {
        TopicPartition id = new TopicPartition(report.topic(), report.partition());
        RemoteCopy copy = copies.get(id);
        List<OffsetRange> tiered =
            without(
                List.of(new OffsetRange(0, report.tieredEnd())),
                copy == null ? List.of() : copy.damaged());
        found.put(id, new SuspectLogs(state, partition, report, tiered));
      }
    }
    return found;
  }

  List<ReplicaLog> logs() {
    return known.logs();
  }

  /** Offsets at the end of the log that no replica had at the last election; null if none. */
  @Nullable OffsetRange lost() {
    return known.lost();
  }

  /** For example {@code node 2 differs within offsets 0-99}, for each such replica. */
  List<String> differences(boolean outvoted) {
    Difference difference = known.difference();
    return difference == null || difference.outvoted() != outvoted
        ? List.of()
        : difference.differing().stream()
            .map(node ->
                "node %s differs within %s".formatted(node, offsets(List.of(difference.offsets()))))
            .toList();
  }

  /** For example {@code waits for the logs of nodes 2, 3}; null unless it compares logs. */
  @Nullable String comparison() {
    if (!known.comparing()) {
      return null;
    }
    List<Integer> awaited = known.awaited();
    return awaited.isEmpty()
        ? "waiting for the controller"
        : (awaited.size() == 1 ? "waiting for the log of node " : "waiting for the logs of nodes ")
            + awaited.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  /** The damaged offsets of which no available replica is known to have an intact copy. */
  List<OffsetRange> unreadable() {
    List<OffsetRange> all = new ArrayList<>();
    for (ReplicaLog log : logs()) {
      all.addAll(without(withoutCopy(log), all));
    }
    all.sort(Comparator.comparingLong(OffsetRange::from));
    return all;
  }

  /** The damaged offsets of a replica that it can copy from another one, or from the tier. */
  List<OffsetRange> repairable(ReplicaLog log) {
    return without(log.damaged(), withoutCopy(log));
  }

  private List<OffsetRange> withoutCopy(ReplicaLog log) {
    List<OffsetRange> left = without(log.damaged(), tiered);
    for (int replica : partition.replicas()) {
      if (isAvailable(replica)) {
        left = without(left, intactOffsets(replica));
      }
    }
    return left;
  }

  /** Nothing is known of a replica that is not in sync and has not reported its log. */
  private List<OffsetRange> intactOffsets(int replica) {
    ReplicaLog log = logOf(replica);
    if (log == null) {
      return isInSync(replica) ? List.of(new OffsetRange(0, Long.MAX_VALUE)) : List.of();
    }
    long end = log.diverged() == null ? log.endOffset() : log.diverged().from();
    return without(
        List.of(new OffsetRange(0, isInSync(replica) ? Long.MAX_VALUE : end)), log.damaged());
  }

  private boolean isInSync(int replica) {
    return !known.comparing() && partition.isr().contains(replica);
  }

  boolean isAvailable(int replica) {
    return state.isUp(replica) && !partition.offline().contains(replica);
  }

  private @Nullable ReplicaLog logOf(int replica) {
    return logs().stream().filter(log -> log.broker() == replica).findFirst().orElse(null);
  }

  boolean isReplicated() {
    return partition.replicas().size() > 1;
  }

  /** Present if a node may have the last good copy of some records. */
  Optional<LastCopy> lastCopyOn(int node) {
    return Optional.ofNullable(whyNeeded(node))
        .map(reason -> new LastCopy(new TopicPartition(known.topic(), known.partition()), reason));
  }

  private @Nullable String whyNeeded(int node) {
    if (!partition.replicas().contains(node)) {
      return null;
    }
    if (known.comparing()) {
      return "replica logs are being compared to elect a leader";
    }
    ReplicaLog own = logOf(node);
    if (own != null && own.diverged() != null) {
      return "the leader is missing " + offsets(List.of(own.diverged()));
    }
    boolean otherIntact =
        partition.isr().stream()
            .anyMatch(other -> other != node && isAvailable(other) && logOf(other) == null);
    return logs().isEmpty() || otherIntact ? null : "no other replica is complete and undamaged";
  }

  /** The records that consumers cannot get now; accepting the loss gives them up. */
  public List<String> losses() {
    List<String> losses = new ArrayList<>();
    List<OffsetRange> unreadable = unreadable();
    if (!unreadable.isEmpty()) {
      losses.add("no available replica has an intact copy of " + offsets(unreadable));
    }
    for (ReplicaLog log : logs()) {
      if (log.diverged() != null) {
        losses.add(
            "the leader is missing committed %s, which node %s still has"
                .formatted(offsets(List.of(log.diverged())), log.broker()));
      }
    }
    differences(/* outvoted= */ false)
        .forEach(one -> losses.add("there is no majority, and " + one));
    OffsetRange lost = lost();
    if (lost != null) {
      losses.add("the records at %s are lost on all replicas".formatted(offsets(List.of(lost))));
    }
    return losses;
  }

  /** What is wrong with a replica's log, as the predicates of a sentence about its node. */
  List<String> defectsOf(int replica) {
    List<String> defects = new ArrayList<>();
    ReplicaLog log = logOf(replica);
    if (log != null && !withoutCopy(log).isEmpty()) {
      defects.add(
          "has damaged records at %s with no intact copy available"
              .formatted(offsets(withoutCopy(log))));
    }
    if (log != null && !repairable(log).isEmpty()) {
      defects.add(
          (isAvailable(replica)
                  ? "is repairing %s from an intact copy"
                  : "will repair %s from an intact copy")
              .formatted(offsets(repairable(log))));
    }
    OffsetRange missingEnd = log == null ? null : log.missingEnd();
    if (missingEnd != null) {
      defects.add("has lost %s at the end of its log".formatted(offsets(List.of(missingEnd))));
    }
    if (log != null && log.diverged() != null) {
      defects.add(
          "still has committed %s, which the leader is missing"
              .formatted(offsets(List.of(log.diverged()))));
    }
    Difference difference = known.difference();
    if (difference != null && difference.differing().contains(replica)) {
      defects.add(
          (difference.outvoted()
                  ? "has other records than the majority within %s, and copies the log again"
                  : "has other records than the leader within %s")
              .formatted(offsets(List.of(difference.offsets()))));
    }
    if (known.awaited().contains(replica)) {
      defects.add("has not reported its log yet");
    } else if (known.comparing() && log != null) {
      defects.add("has reported log end offset " + log.endOffset());
    }
    return defects;
  }

  /** For example {@code offsets 20-39, 60}. */
  public static String offsets(List<OffsetRange> ranges) {
    return ranges.stream()
        .map(OffsetRange::toString)
        .collect(
            Collectors.joining(
                ", ",
                ranges.size() == 1 && ranges.get(0).size() <= 1 ? "offset " : "offsets ",
                ""));
  }

  private static List<OffsetRange> without(List<OffsetRange> ranges, List<OffsetRange> removed) {
    List<OffsetRange> left = ranges;
    for (OffsetRange cut : removed) {
      List<OffsetRange> next = new ArrayList<>();
      for (OffsetRange range : left) {
        if (range.from() < cut.from()) {
          next.add(new OffsetRange(range.from(), Math.min(range.to(), cut.from())));
        }
        if (range.to() > cut.to()) {
          next.add(new OffsetRange(Math.max(range.from(), cut.to()), range.to()));
        }
      }
      left = next;
    }
    return left;
  }
}
