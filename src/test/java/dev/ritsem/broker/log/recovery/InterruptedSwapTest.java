package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process dies while the first of three segments, with four offsets each, is replaced. */
class InterruptedSwapTest extends CompactedLogFixture {
  private static final Path SWAP =
      LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG + LogFileNames.SWAP);

  private final List<SimulatedDisk> moments = new ArrayList<>();

  @BeforeEach
  void compactTheFirstSegment() {
    segment("a", "a", "b", "c");
    segment("d", "e", "f", "g");
    segment("h", "i", "j", "k");
    configure(config.with(TopicSettings.SEGMENT_BYTES, 400));
    disk.beforeChange(() -> {
      if (disk.exists(SWAP)) {
        moments.add(disk.copy());
      }
    });
    compact(0);
    disk.beforeChange(() -> {});
    assertThat(moments).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 10, 11})
  void aDamagedOffsetDoesNotRemoveTheLaterSegments(long lastBaseOffset) throws IOException {
    for (SimulatedDisk moment : moments) {
      returnTo(moment);
      ByteBuffer batches = ByteBuffer.wrap(disk.content(SWAP));
      int lastBatch = batches.limit() - RecordBatch.at(batches, 0).sizeInBytes();
      disk.put(SWAP, batches.putLong(lastBatch, lastBaseOffset).array());

      log = open(OpenState.UNKNOWN);

      assertThat(values(4)).hasSize(8);
    }
  }

  @Test
  void aSwapOfApacheKafkaEndsWithItsLastBatch() {
    for (SimulatedDisk moment : moments) {
      returnTo(moment);
      disk.lose(InterruptedSwap.endMark(DIRECTORY, 0, 4));

      log = open(OpenState.UNKNOWN);

      assertThat(values(1)).hasSize(11);
      assertThat(disk.exists(SWAP)).isFalse();
    }
  }

  private void returnTo(SimulatedDisk moment) {
    disk.killProcess();
    disk.restore(moment);
  }
}
