package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.wire.calls.RemoteCopy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The health problem of partitions whose records are damaged or missing in the remote storage. */
final class DamagedRemoteSegments {
  static final String KIND = "damaged-remote-segments";

  private static final String NEXT =
      "The leader uploads the records again if it still has them. Otherwise restore"
          + " the objects listed in the leader's log from a backup";

  private DamagedRemoteSegments() {}

  static List<Problem> problems(Map<TopicPartition, RemoteCopy> copies) {
    List<String> partitions =
        copies.entrySet().stream()
            .filter(one -> !one.getValue().damaged().isEmpty())
            .map(one -> "%s offsets %s".formatted(one.getKey(), offsets(one.getValue())))
            .sorted()
            .toList();
    if (partitions.isEmpty()) {
      return List.of();
    }
    String text =
        "%s records that are damaged or missing in remote storage"
            .formatted(HealthRules.count(partitions.size(), "partition has", "partitions have"));
    return List.of(HealthRules.problem(Status.DEGRADED, KIND, text, partitions, NEXT));
  }

  /** Sentences to append to the description of a partition's copy; empty without damage. */
  static String describe(RemoteCopy copy) {
    return copy.damaged().isEmpty()
        ? ""
        : ". Offsets %s are damaged or missing in remote storage. %s"
            .formatted(offsets(copy), NEXT);
  }

  private static String offsets(RemoteCopy copy) {
    return HealthRules.list(copy.damaged().stream().map(OffsetRange::toString).toList());
  }
}
