package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.PartitionView;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WritePacingTest {
  private static final int MB = 1 << 20;
  private static final PartitionView BEHIND = log("compact", 49);

  private long stateBytes;
  private final WritePacing pacing = new WritePacing(() -> stateBytes);

  @Test
  void anAccountHasOneQuotaForAllLogsThatAreBehind() {
    assertThat(write("greedy", 30, BEHIND)).isZero();
    assertThat(write("greedy", 1, BEHIND)).isEqualTo(1_000);
    assertThat(write("greedy", 1, log("compact", 500))).isEqualTo(2_000);
    assertThat(write("modest", 1, BEHIND)).isZero();
  }

  @Test
  void writesToOtherLogsAreNeitherCountedNorDelayed() {
    assertThat(write("busy", 100, log("compact", 48))).isZero();
    assertThat(write("busy", 100, log("delete", 500))).isZero();
    assertThat(write("busy", 31, BEHIND)).isEqualTo(1_000);
    assertThat(write("busy", 1, log("compact", 48))).isZero();
  }

  @Test
  void aLogOfMuchStateMayBeLarger() {
    stateBytes = 100 * MB;

    assertThat(write("busy", 31, log("compact", 448))).isZero();
    assertThat(write("busy", 31, log("compact", 449))).isEqualTo(1_000);
  }

  @Test
  void theNodeNeverPauses() {
    assertThat(write(MemoryBudget.NODE, 100, BEHIND)).isZero();
  }

  private long write(String account, int megabytes, PartitionView partition) {
    PendingWrite write =
        new PendingWrite(
            "entity",
            account,
            1,
            CoordinatorStateMachine.NO_PRODUCER,
            (short) 0,
            null,
            Collections.nCopies(megabytes, new PendingWrite.Entry(new byte[MB], null)),
            ErrorCode.NONE);
    return pacing.pauseMsAfter(write, partition, 0);
  }

  private static PartitionView log(String policy, long megabytes) {
    FakePartition partition = new FakePartition(new TopicIdPartition(new TopicId(1, 2), "t", 0));
    partition.configure(
        LogConfig.of(
            Map.of("cleanup.policy", policy, "segment.bytes", "16777216"), Settings.defaults()));
    partition.reportSize(megabytes * MB);
    partition.lead(1);
    return partition.view();
  }
}
