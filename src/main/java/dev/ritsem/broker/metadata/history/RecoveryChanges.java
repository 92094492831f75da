package dev.ritsem.broker.metadata.history;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.topic.ContentDifference;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The differences between two states of a partition's suspect logs, in words. */
final class RecoveryChanges {
  /**
   * One difference.
   *
   * @param text the same for all partitions, so that many can share an entry of the history
   * @param offsets may be empty
   */
  record Change(String text, List<OffsetRange> offsets) {
    String withOffsets() {
      return offsets.isEmpty()
          ? text
          : offsets.stream()
              .map(OffsetRange::toString)
              .collect(Collectors.joining(", ", text + ": offsets ", ""));
    }
  }

  private RecoveryChanges() {}

  /** What a replica's report or an operator's decision has changed. */
  static List<Change> requested(PartitionRecovery before, PartitionRecovery after) {
    List<Change> changes = new ArrayList<>();
    for (LogReport report : after.reports()) {
      found(before.reportOf(report.broker()), report, changes);
    }
    for (LogReport old : before.reports()) {
      LogReport report = after.reportOf(old.broker());
      if (old.isSuspect() && (report == null || !report.isSuspect())) {
        changes.add(resolved(old));
      }
    }
    if (before.lost() != null && after.lost() == null) {
      changes.add(new Change("loss of records accepted", List.of(before.lost())));
    }
    compared(before.difference(), after.difference(), changes);
    return changes;
  }

  private static void compared(
      @Nullable ContentDifference old, @Nullable ContentDifference now, List<Change> changes) {
    if (now == null) {
      if (old != null) {
        changes.add(new Change("replicas no longer differ", List.of()));
      }
      return;
    }
    for (BrokerId replica : now.differing()) {
      if (old == null || !old.differing().contains(replica) || old.outvoted() != now.outvoted()) {
        String text =
            now.outvoted() ? "different records to be replaced" : "different records found";
        changes.add(new Change(text + " on node " + replica, List.of(now.offsets())));
      }
    }
  }

  /** The records that a comparison of logs has found to be lost; it ends for many reasons. */
  static List<Change> lost(PartitionRecovery before, PartitionRecovery after) {
    OffsetRange lost = after.lost();
    return lost == null || lost.equals(before.lost())
        ? List.of()
        : List.of(new Change("records lost on all replicas", List.of(lost)));
  }

  private static void found(@Nullable LogReport old, LogReport report, List<Change> changes) {
    String node = " on node " + report.broker();
    List<OffsetRange> damaged =
        report.damaged().stream()
            .filter(range -> old == null || !old.damaged().contains(range))
            .toList();
    if (!damaged.isEmpty()) {
      changes.add(new Change("damaged records found" + node, damaged));
    }
    if (report.isShort() && (old == null || !old.isShort())) {
      OffsetRange lost = report.lostEnd();
      changes.add(
          lost == null
              ? new Change("end of the log in doubt" + node, List.of())
              : new Change("end of the log missing" + node, List.of(lost)));
    }
    if (report.diverged() != null && (old == null || old.diverged() == null)) {
      changes.add(
          new Change("records that the leader lacks found" + node, List.of(report.diverged())));
    }
    if (report.lossAccepted() && (old == null || !old.lossAccepted())) {
      changes.add(new Change("loss of records without another copy accepted" + node, List.of()));
    }
  }

  private static Change resolved(LogReport old) {
    // Without an intact copy, records also cease to be damaged when they expire or are given up.
    return old.isDamaged() && !old.lossAccepted()
        ? new Change("damaged records repaired or deleted on node " + old.broker(), old.damaged())
        : new Change("log no longer suspect on node " + old.broker(), List.of());
  }
}
