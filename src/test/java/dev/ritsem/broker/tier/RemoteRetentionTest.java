package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteRetentionTest extends TieredPartitionInMemory {
  /** Replicas roll independently, so a new leader's active segment can overlap the objects. */
  @Test
  void recordsInAnObjectAndInTheActiveSegmentCountOnce(@TempDir Path directory) throws Exception {
    Log first = fill(directory.resolve("first"));
    work(lead(first, 1));
    LogConfig large = config.with(TopicSettings.SEGMENT_BYTES, 1 << 20);
    Log next =
        Log.open(NioDisk.INSTANCE, directory.resolve("next"), ID, large, clock, OpenState.UNKNOWN);
    append(next, RECORDS, 0);
    next.reconfigure(large.with(TopicSettings.RETENTION_BYTES, next.view().sizeInBytes() / 2));

    work(lead(next, 2));

    assertThat(next.logStartOffset()).isBetween(1L, RECORDS / 2L);
    first.close();
    next.close();
  }
}
