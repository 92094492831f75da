package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.BackupProblems.Reply;
import dev.ritsem.wire.calls.BackupMessages.BackupsReport;
import dev.ritsem.wire.calls.BackupStatus;
import java.util.List;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

class BackupProblemsTest {
  private static final long NOW_MS = 1_000_000_000;

  private static Problem problemOf(long pointMs, String problem) {
    return BackupProblems.of(
            new BackupsReport(
                NOW_MS, List.of(new BackupStatus("/b", 30_000, pointMs, problem)), List.of()))
        .getFirst();
  }

  @Test
  void aPointIsLateAfterTwoIntervalsAndAMinute() {
    assertThat(problemOf(NOW_MS - 120_000, "").severity()).isEqualTo(Status.HEALTHY);

    Problem late = problemOf(NOW_MS - 120_001, "topics are left out: t");
    assertThat(late.severity()).isEqualTo(Status.DEGRADED);
    assertThat(late.text()).contains("/b is 2 min old", "topics are left out: t");
  }

  @Test
  void aBackupWithoutAPointIsNotHealthy() {
    assertThat(problemOf(0, "").severity()).isEqualTo(Status.DEGRADED);
  }

  @Test
  void backupsAreUnknownIfNoBrokerReportsThem() {
    Reply silent = new Reply(null, new TimeoutException("No response"));
    Reply none = new Reply(new BackupsReport(NOW_MS, List.of(), List.of()), null);
    Reply kafka = new Reply(null, new UnsupportedVersionException("Not Ritsem"));

    assertThat(BackupProblems.of(List.of(silent, silent)))
        .map(Problem::severity)
        .containsExactly(Status.UNKNOWN);
    assertThat(BackupProblems.of(List.of(silent, none))).isEmpty();
    assertThat(BackupProblems.of(List.of(kafka))).isEmpty();
  }
}
