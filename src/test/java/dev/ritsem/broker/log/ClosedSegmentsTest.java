package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Up to twenty threads of tiered storage list closed segments at once, before each upload. */
class ClosedSegmentsTest extends LogFixture {
  @Test
  void onlyTheSegmentsThatAreAskedForAreRead() {
    fill(60);
    log.flush();
    long thirdBase = log.published().segments().get(2).baseOffset();
    Path snapshot = LogFileNames.file(DIRECTORY, thirdBase, LogFileNames.PRODUCER_SNAPSHOT);
    disk.lose(snapshot);

    List<ClosedSegment> closed = log.tiering().closedSegments(0);

    assertThat(closed.get(0).baseOffset()).isZero();
    assertThat(disk.exists(snapshot)).isFalse();
    assertThat(closed.get(1).producerSnapshot()).isEqualTo(snapshot);
    assertThat(disk.exists(snapshot)).isTrue();
  }

  @Test
  void aSnapshotIsCheckedWithoutHoldingItsProducers(@TempDir Path directory) throws Exception {
    Log large =
        Log.open(NioDisk.INSTANCE, directory, ID, LogConfig.defaults(), clock, OpenState.UNKNOWN);
    for (int id = 0; id < 20_000; id++) {
      large.appendAsLeader(TestBatches.idempotent(id, 0, 0, NOW_MS, 1), 0);
    }
    large.advanceHighWatermark(Long.MAX_VALUE);
    large.roll();
    large.flush();

    long bytes = Allocations.bytesOf(() -> large.tiering().closedSegments(0).get(0));

    large.abandon();
    assertThat(bytes).isLessThan(300_000);
  }
}
