package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.wire.calls.BackupMessages.BackupsReport;
import dev.ritsem.wire.calls.BackupStatus;
import dev.ritsem.wire.calls.RitsemCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** The age of each backup's last restore point, and unfinished restores. */
final class BackupProblems {
  static final String KIND = "backup-behind";
  static final String CURRENT = "backup-current";
  static final String RESTORING = "restore-unfinished";

  /** A point may be so much older than two intervals. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  private BackupProblems() {}

  /** Every broker knows them, so the newest report will do. Apache Kafka has none. */
  static CompletionStage<List<Problem>> read(ClusterReader reader, ClusterState state) {
    return ClusterReader.merged(
            state.brokers().keySet().stream()
                .filter(state::isUp)
                .map(broker ->
                    reader
                        .callOne(broker, RitsemCalls.DESCRIBE_BACKUPS, new RitsemCalls.Empty())
                        .handle((report, failure) -> Map.of(broker, new Reply(report, failure))))
                .toList())
        .thenApply(replies -> of(replies.values()));
  }

  /** A broker's report, or why there is none. */
  record Reply(@Nullable BackupsReport report, @Nullable Throwable failure) {}

  static List<Problem> of(Collection<Reply> replies) {
    return replies.stream()
        .flatMap(reply -> Stream.ofNullable(reply.report()))
        .max(Comparator.comparingLong(BackupProblems::newestPointMs))
        .map(BackupProblems::of)
        .orElseGet(() -> unknown(replies));
  }

  private static long newestPointMs(BackupsReport report) {
    return report.backups().stream().mapToLong(BackupStatus::pointMs).max().orElse(-1);
  }

  /** A missing permission is reported with the disks, which need the same. */
  private static List<Problem> unknown(Collection<Reply> replies) {
    return replies.stream()
        .flatMap(reply -> Stream.ofNullable(reply.failure()))
        .map(CompletionCause::of)
        .filter(cause ->
            !(cause instanceof UnsupportedVersionException
                || cause instanceof ClusterAuthorizationException))
        .limit(1)
        .map(cause ->
            HealthRules.unknown(
                List.of("backups: " + ClusterReader.reason(cause)), /* exceedsHeap= */ false))
        .toList();
  }

  static List<Problem> of(BackupsReport report) {
    List<Problem> problems = new ArrayList<>();
    report.backups().forEach(backup -> problems.add(of(backup, report.nowMs())));
    if (!report.restoring().isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              RESTORING,
              "A restore has not finished, so %s cannot be written"
                  .formatted(HealthRules.count(report.restoring().size(), "topic")),
              report.restoring(),
              "If 'ritsem restore' no longer runs, run it again, or delete the topics"));
    }
    return problems;
  }

  private static Problem of(BackupStatus backup, long nowMs) {
    // A point from the future must not hide that the backup has stopped.
    long ageMs = Math.abs(nowMs - backup.pointMs());
    String text =
        backup.pointMs() == 0
            ? "The backup to %s has no complete restore point yet".formatted(backup.location())
            : "The last complete restore point in %s is %s old"
                .formatted(backup.location(), Quantities.duration(ageMs / 1000));
    List<String> names = List.of(backup.location());
    if (ageMs - GRACE.toMillis() <= 2 * backup.intervalMs()) {
      return HealthRules.problem(
          Status.HEALTHY,
          CURRENT,
          text,
          names,
          "'ritsem backup list --from %s' shows all".formatted(backup.location()));
    }
    return HealthRules.problem(
        Status.DEGRADED,
        KIND,
        backup.problem().isEmpty()
            ? text
            : "%s; in a later one, %s".formatted(text, backup.problem()),
        names,
        "Check the log of 'ritsem backup run'. If the backup has ended for good, run 'ritsem backup forget %s'"
            .formatted(backup.location()));
  }
}
