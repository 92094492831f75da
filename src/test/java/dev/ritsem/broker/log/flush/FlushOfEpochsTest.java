package dev.ritsem.broker.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** A flush also keeps the leader epochs of its records, without which recovery doubts them. */
class FlushOfEpochsTest extends LogFixture {
  @Test
  void theFirstRecordOfAnEpochSurvivesBesideATornOne() throws IOException {
    log.appendAsLeader(TestBatches.of(NOW_MS, "a", "b"), 1);
    log.flush();
    log.advanceHighWatermark(2);
    // The first entry changes, so the file is replaced instead of extended.
    log.deleteRecordsBefore(1);
    log.appendAsLeader(TestBatches.of(NOW_MS, "flushed"), 2);
    log.flush();

    disk.undoUnforcedNames();
    disk.killProcess();
    Path segment = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    disk.put(segment, Arrays.copyOf(disk.content(segment), disk.content(segment).length + 600));
    log = open(OpenState.UNKNOWN);

    assertThat(log.view().logEndOffset()).isEqualTo(3);
    assertThat(log.view().epochAt(2)).isEqualTo(2);
  }
}
