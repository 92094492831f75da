package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.IntegrityReport;
import dev.ritsem.wire.calls.IntegrityReport.Offsets;
import dev.ritsem.wire.calls.IntegrityReport.ReplicaLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The health problems of {@link SuspectLogs}, and a note on recent repairs. */
final class DamageProblems {
  static final String UNREADABLE_REMOTE = "unreadable-remote-partitions";
  static final String UNCOMPARED = "uncompared-partitions";

  private static final String ANY_PARTITION = "TOPIC:PARTITION";
  private static final String ACCEPT = "'ritsem elect " + ANY_PARTITION + " --accept-data-loss'";

  /** The kinds of problems, the worst first. Their texts follow a number of partitions. */
  private enum Kind {
    UNREADABLE(
        Status.FAILING,
        "unreadable-partitions",
        "with damaged records and no intact copy on any available replica: consumers"
            + " cannot read past them",
        "Start any replica that is down. Otherwise stop one node, even though"
            + " can-restart advises against it, restore its segment file from a backup and"
            + " start it again. As a last resort, "
            + ACCEPT
            + " discards these records"),
    COMPARING(
        Status.FAILING,
        "partitions-comparing-logs",
        "waiting to compare replica logs, because no replica is known to have all"
            + " committed records",
        "Start the nodes whose logs are missing. As a last resort, "
            + ACCEPT
            + " elects the best available log"),
    DIVERGED(
        Status.FAILING,
        "diverged-partitions",
        "with committed records missing from the leader: a follower still has them,"
            + " but consumers cannot read them",
        "Save the records with 'ritsem log dump' on that node. Then "
            + ACCEPT
            + " lets the follower set them aside and catch up"),
    LOST(
        Status.FAILING,
        "partitions-with-lost-records",
        "with records lost from the end of the log on all replicas: new records reuse"
            + " their offsets",
        "Produce the records again if you can, and check the offsets of consumer groups. Then "
            + ACCEPT
            + " clears this problem"),
    DISPUTED(
        Status.FAILING,
        "partitions-with-different-replicas",
        "whose replicas have different records and no majority: what consumers get depends on the leader",
        "Start any replica that is down. Otherwise compare the logs with 'ritsem log dump', and make the node with the right records the leader. Then "
            + ACCEPT
            + " lets the other replicas set their logs aside and copy the leader's"),
    OUTVOTED(
        Status.DEGRADED,
        "partitions-with-outvoted-replicas",
        "with a replica whose records differ from those of the majority",
        "A running node sets its log aside and copies it again automatically. Check its disk"),
    DAMAGED(
        Status.DEGRADED,
        "damaged-partitions",
        "with damaged records that are being repaired from an intact copy",
        "A running node repairs them automatically. Check its disk"),
    SHORT(
        Status.DEGRADED,
        "partitions-with-short-logs",
        "with a replica that has lost the end of its log, or cannot rule that out",
        "The replica fetches the records from the leader automatically. Check that node's disk");

    private final Status severity;
    private final String id;
    private final String text;
    private final String next;

    Kind(Status severity, String id, String text, String next) {
      this.severity = severity;
      this.id = id;
      this.text = text;
      this.next = next;
    }
  }

  private DamageProblems() {}

  static List<Problem> of(
      ClusterState state, LogDirectories directories, Map<TopicPartition, SuspectLogs> suspects) {
    List<Problem> problems = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      List<String> examples = new ArrayList<>();
      suspects.forEach((partition, logs) -> {
        List<String> details = details(kind, logs);
        if (!details.isEmpty()) {
          examples.add(partition + ": " + String.join("; ", details));
        }
      });
      if (!examples.isEmpty()) {
        problems.add(
            HealthRules.problem(
                kind.severity,
                kind.id,
                HealthRules.count(examples.size(), "partition") + " " + kind.text,
                examples,
                kind.next));
      }
    }
    addUnreadableRemote(problems, state, directories);
    addUncompared(problems, state, directories);
    directories.known().forEach(directory -> addRepairs(problems, state, directory));
    return problems;
  }

  /** The next step for the worst problem of a partition; null if it has none. */
  static @Nullable String next(TopicPartition partition, SuspectLogs logs) {
    return Stream.of(Kind.values())
        .filter(kind -> !details(kind, logs).isEmpty())
        .findFirst()
        .map(kind ->
            kind.next.replace(ANY_PARTITION, partition.topic() + ":" + partition.partition()))
        .orElse(null);
  }

  private static List<String> details(Kind kind, SuspectLogs logs) {
    return switch (kind) {
      case UNREADABLE -> offsets(logs.unreadable());
      case COMPARING -> Stream.ofNullable(logs.comparison()).toList();
      case DIVERGED -> byReplica(logs, log -> listOf(log.diverged()));
      case LOST -> offsets(listOf(logs.lost()));
      case DISPUTED -> logs.differences(/* outvoted= */ false);
      case OUTVOTED -> logs.differences(/* outvoted= */ true);
      case DAMAGED -> byReplica(logs, logs::repairable);
      case SHORT -> byReplica(logs, log -> listOf(log.missingEnd()));
    };
  }

  private static List<String> byReplica(
      SuspectLogs logs, Function<ReplicaLog, List<OffsetRange>> affected) {
    return logs.logs().stream()
        .flatMap(log ->
            offsets(affected.apply(log)).stream().map(text -> text + " on node " + log.broker()))
        .toList();
  }

  private static List<String> offsets(List<OffsetRange> ranges) {
    return ranges.isEmpty() ? List.of() : List.of(SuspectLogs.offsets(ranges));
  }

  private static List<OffsetRange> listOf(@Nullable OffsetRange range) {
    return range == null ? List.of() : List.of(range);
  }

  private static List<String> visible(ClusterState state, Stream<Offsets> all) {
    return all.filter(one -> state.topics().containsKey(one.topic()))
        .map(one ->
            "%s-%s: %s"
                .formatted(
                    one.topic(), one.partition(), SuspectLogs.offsets(List.of(one.offsets()))))
        .toList();
  }

  private static void addUnreadableRemote(
      List<Problem> problems, ClusterState state, LogDirectories directories) {
    List<String> ranges =
        visible(
            state,
            directories.known().stream()
                .flatMap(one -> one.details().integrity().unreadableRemote().stream()));
    if (!ranges.isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.FAILING,
              UNREADABLE_REMOTE,
              HealthRules.count(ranges.size(), "offset range is", "offset ranges are")
                  + " damaged in remote storage, and the leader has no local copy: consumers"
                  + " cannot read past the damage",
              ranges,
              "Restore the objects listed in the leader's log from a backup. Then run"
                  + " 'ritsem verify TOPIC'"));
    }
  }

  private static void addUncompared(
      List<Problem> problems, ClusterState state, LogDirectories directories) {
    Map<String, String> reasons = new TreeMap<>();
    directories.known().stream()
        .flatMap(one -> one.details().integrity().uncompared().stream())
        .filter(one -> state.topics().containsKey(one.topic()))
        .forEach(one -> reasons.put(one.topic() + "-" + one.partition(), one.reason()));
    if (!reasons.isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.UNKNOWN,
              UNCOMPARED,
              HealthRules.count(reasons.size(), "partition")
                  + " whose replicas could not be compared: they may differ unnoticed",
              reasons.entrySet().stream().map(one -> one.getKey() + ": " + one.getValue()).toList(),
              "Run 'ritsem verify TOPIC', and check the server logs of the replicas. The nodes keep"
                  + " retrying"));
    }
  }

  private static void addRepairs(
      List<Problem> problems, ClusterState state, LogDirectory directory) {
    IntegrityReport report = directory.details().integrity();
    List<String> repairs = new ArrayList<>(visible(state, report.repairs().stream()));
    if (report.journalRepaired()) {
      repairs.add("the replica journal");
    }
    if (!repairs.isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.HEALTHY,
              "recent-repairs",
              "Node %s has repaired damaged records in the last %s hours"
                  .formatted(directory.broker(), IntegrityReport.RECENT.toHours()),
              repairs,
              "Check its disks: one has lost a file or returned corrupt data. Run 'ritsem"
                  + " verify' to look for more damage"));
    }
  }
}
