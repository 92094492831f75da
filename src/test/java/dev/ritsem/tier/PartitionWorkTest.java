package dev.ritsem.tier;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.config.Settings;
import dev.ritsem.log.Log;
import dev.ritsem.model.Sources;
import dev.ritsem.node.NodeSettings;
import dev.ritsem.testing.Seeds;
import dev.ritsem.tier.config.TierSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionWorkTest extends TieredPartitionInMemory {
  private final Settings settings = NodeSettings.of(Map.of());

  @Test
  void copiesGoOnWhileTheStorageRefusesToDelete(@TempDir Path directory) throws Exception {
    TierThreads threads = new TierThreads(() -> settings);
    Log log = fill(directory);
    try {
      TieredPartition partition = lead(log, 1);
      assertThat(partition.refresh()).isTrue();
      assertThat(partition.copy(partition.nextToCopy(clock.nowMs()).orElseThrow())).isTrue();
      log.deleteRecordsBefore(log.view().remote().endOffset());
      remote.refuseDeletions();
      PartitionWork work =
          new PartitionWork(
              partition,
              threads,
              new TransferLimit(clock, () -> settings, TierSettings.COPY_MAX_BYTES_PER_SECOND),
              () -> settings,
              Sources.of(clock, Seeds.random(1)));
      assertThat(work.changedTo(partition.partition().view())).isTrue();

      await(
          () -> {
            clock.advanceMs(100);
            CompletableFuture.runAsync(work::runDue, threads.timer()).join();
            return work.state().toCopy().segments() == 0;
          });

      assertThat(work.state().toDelete().segments()).isOne();
    } finally {
      threads.close();
      log.close();
    }
  }
}
