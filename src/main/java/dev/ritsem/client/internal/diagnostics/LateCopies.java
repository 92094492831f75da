package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Tiered topics of which nothing was copied to the remote storage for minutes, or whose nodes have
 * none.
 */
final class LateCopies {
  static final String KIND = "late-copies";

  private LateCopies() {}

  /** One problem for each remedy. */
  static List<Problem> problems(Map<TopicPartition, RemoteCopy> copies) {
    Map<String, Map<TopicPartition, RemoteCopy>> byRemedy = new TreeMap<>();
    copies.forEach((partition, copy) -> {
      if (copy.isLate()) {
        byRemedy
            .computeIfAbsent(copy.next(), first -> PartitionOrder.newMap())
            .put(partition, copy);
      }
    });
    List<Problem> problems = new ArrayList<>();
    copies.values().stream()
        .filter(RemoteCopy::lacksStorage)
        .distinct()
        .sorted(Comparator.comparing(RemoteCopy::reason))
        .forEach(ofNode -> problems.add(withoutStorage(ofNode, copies)));
    byRemedy.forEach((next, late) -> problems.add(problem(next, late)));
    return problems;
  }

  private static Problem withoutStorage(RemoteCopy ofNode, Map<TopicPartition, RemoteCopy> copies) {
    List<String> topics =
        copies.keySet().stream()
            .filter(partition -> ofNode.equals(copies.get(partition)))
            .map(TopicPartition::topic)
            .distinct()
            .sorted()
            .toList();
    return HealthRules.problem(
        Status.DEGRADED,
        "no-remote-storage",
        "%s tiered, but %s: the partitions that it leads can neither read nor upload remote segments"
            .formatted(HealthRules.count(topics.size(), "topic is", "topics are"), ofNode.reason()),
        topics,
        ofNode.next());
  }

  private static Problem problem(String next, Map<TopicPartition, RemoteCopy> late) {
    List<String> topics =
        late.keySet().stream().map(TopicPartition::topic).distinct().sorted().toList();
    RemoteCopy worst =
        late.values().stream().max(Comparator.comparingLong(RemoteCopy::delayS)).orElseThrow();
    return HealthRules.problem(
        Status.DEGRADED,
        KIND,
        "%s not been uploaded to remote storage for %s, because %s"
            .formatted(
                HealthRules.count(topics.size(), "topic has", "topics have"),
                Quantities.duration(worst.delayS()),
                worst.reason()),
        topics,
        next);
  }

  /** A sentence about the copy of a partition. */
  static String describe(RemoteCopy copy) {
    if (copy.lacksStorage()) {
      return "The topic is tiered, but %s. %s".formatted(copy.reason(), copy.next());
    }
    String sizes =
        "Remote storage holds %s, with %s waiting for upload"
            .formatted(Quantities.bytes(copy.copiedBytes()), Quantities.bytes(copy.waitingBytes()));
    return copy.reason().isEmpty()
        ? sizes
        : "%s. Nothing has been uploaded for %s, because %s. %s"
            .formatted(sizes, Quantities.duration(copy.delayS()), copy.reason(), copy.next());
  }
}
