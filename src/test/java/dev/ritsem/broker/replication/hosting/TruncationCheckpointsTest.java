package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TruncationCheckpointsTest {
  private final List<List<Log>> writes = new ArrayList<>();
  private final List<CompletionStage<Void>> during = new ArrayList<>();

  @Test
  void truncationsThatEndDuringAWriteShareTheNextOne() {
    List<Log> logs = new ArrayList<>();
    for (int partition = 0; partition < 1_000; partition++) {
      logs.add(log(partition));
    }
    List<TruncationCheckpoints> self = new ArrayList<>();
    TruncationCheckpoints checkpoints =
        new TruncationCheckpoints(truncated -> {
          writes.add(List.copyOf(truncated));
          if (writes.size() == 1) {
            logs.stream().skip(1).forEach(log -> during.add(self.get(0).write(log)));
            assertThat(during).noneMatch(TruncationCheckpointsTest::isDone);
          }
        });
    self.add(checkpoints);
    assertThat(isDone(checkpoints.write(logs.get(0)))).isTrue();
    assertThat(writes).containsExactly(logs.subList(0, 1), logs.subList(1, 1_000));
    assertThat(during).hasSize(999).allMatch(TruncationCheckpointsTest::isDone);
  }

  @Test
  void aFailedWriteFailsItsTruncationsAndNoLaterOnes() {
    List<RuntimeException> failures = new ArrayList<>(List.of(new IllegalStateException("full")));
    TruncationCheckpoints checkpoints =
        new TruncationCheckpoints(truncated -> {
          if (!failures.isEmpty()) {
            throw failures.remove(0);
          }
        });
    assertThat(checkpoints.write(log(0)).toCompletableFuture()).isCompletedExceptionally();
    assertThat(checkpoints.write(log(1)).toCompletableFuture()).isCompletedWithValue(null);
  }

  private static boolean isDone(CompletionStage<Void> written) {
    return written.toCompletableFuture().isDone();
  }

  private static Log log(int partition) {
    return Log.open(
        new SimulatedDisk(),
        Path.of("/data/topic-" + partition),
        new TopicIdPartition(new TopicId(7, 7), "topic", partition),
        LogConfig.defaults(),
        new ManualClock(1_700_000_000_000L),
        OpenState.UNKNOWN);
  }
}
