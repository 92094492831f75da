package dev.ritsem.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * A follower that copies a log which was compacted once has gaps in its active segment, whatever
 * the topic's policy is now. A crash must not turn them into damage.
 */
class RecoveryOfGapsTest extends LogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);

  @Test
  void aKillCutsAtMostTheLastBatch() {
    copy(0, 0, 5, 10, 20, 30, 40);

    killAndOpen(21);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(31);
  }

  @Test
  void aTornWriteCutsOnlyItsBatch() throws IOException {
    copy(0, 0, 5, 10, 20, 21, 22, 23, 24);
    byte[] bytes = disk.content(SEGMENT);
    disk.put(SEGMENT, Arrays.copyOf(bytes, bytes.length - 5));

    killAndOpen(24);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(24);
  }

  @Test
  void recordsAfterATruncationIntoAGapStay() {
    copy(0, 0, 1, 10);
    log.truncateTo(5);
    copy(1, 5, 6, 7);

    killAndOpen(5);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(8);
  }

  private void copy(int epoch, long... offsets) {
    for (long offset : offsets) {
      log.appendAsFollower(TestBatches.placed(offset, epoch, NOW_MS, "a"));
    }
  }

  private void killAndOpen(long highWatermark) {
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();
    log = open(new OpenState(false, 0, 0, highWatermark).with(manifest, 1));
  }
}
