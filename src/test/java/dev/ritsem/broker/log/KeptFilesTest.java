package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeptFilesTest extends LogFixture {
  private static final int DESCRIPTORS = 32;
  private static final int KEPT = DESCRIPTORS / 8;
  private static final int LOGS = 10;

  private final List<Log> logs = new ArrayList<>();

  @BeforeEach
  void limitDescriptors() {
    log.close();
    disk.limitDescriptors(DESCRIPTORS);
    config = config.with(TopicSettings.SEGMENT_MS, 1L);
  }

  @Test
  void closedSegmentsKeepAnEighthOfTheDescriptorsAndAllAreRead() {
    useLogs(LOGS);

    assertThat(disk.openFiles()).isEqualTo(LOGS + KEPT);
  }

  @Test
  void idleAndClosedLogsMakeRoomForOthers() {
    useLogs(LOGS);
    for (Log idle : logs) {
      idle.footprint().closeIdleFiles();
      idle.footprint().closeIdleFiles();
    }
    assertThat(disk.openFiles()).isZero();

    useLogs(LOGS);
    assertThat(disk.openFiles()).isEqualTo(LOGS + KEPT);
    logs.forEach(Log::close);

    useLogs(LOGS);
    assertThat(disk.openFiles()).isEqualTo(LOGS + KEPT);
  }

  /** Opens more logs, and writes and reads four segments in each. */
  private void useLogs(int count) {
    for (int i = 0; i < count; i++) {
      TopicIdPartition id = new TopicIdPartition(new TopicId(3, 4), "many", logs.size());
      log =
          Log.open(
              disk, Path.of("/data/many-" + logs.size()), id, config, clock, OpenState.UNKNOWN);
      logs.add(log);
      for (String value : List.of("a", "b", "c", "d")) {
        append(value);
        clock.advanceMs(2);
      }
      assertThat(log.published().segmentCount()).isEqualTo(4);
      assertThat(values(0)).containsExactly("a", "b", "c", "d");
    }
  }
}
