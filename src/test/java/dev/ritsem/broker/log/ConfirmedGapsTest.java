package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower's copy of a compacted log, with large batches at the offsets 0, 4 and 8. */
class ConfirmedGapsTest extends CompactedLogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
  private static final int VALUE_BYTES = 200_000;

  @BeforeEach
  void copyBatchesWithGaps() {
    configure(config.with(TopicSettings.SEGMENT_BYTES, 10 * VALUE_BYTES));
    copy(0, 4, 8);
  }

  @Test
  void aGapIsVerifiedOnlyOnce() {
    assertThat(bytesVerifiedAt(1)).isGreaterThan(VALUE_BYTES);

    assertThat(bytesVerifiedAt(1)).isLessThan(VALUE_BYTES);
    assertThat(bytesVerifiedAt(3)).isLessThan(VALUE_BYTES);
    assertThat(bytesVerifiedAt(5)).isGreaterThan(VALUE_BYTES);
  }

  @Test
  void aGapThatHasGrownIsVerifiedAgain() throws IOException {
    bytesVerifiedAt(1);
    byte[] bytes = disk.content(SEGMENT);
    bytes[bytes.length / 3 + Long.BYTES - 1] = 8;
    disk.put(SEGMENT, bytes);

    assertThatThrownBy(() -> bytesVerifiedAt(1)).isInstanceOf(WireException.class);
  }

  @Test
  void aTruncationForgetsTheGaps() {
    bytesVerifiedAt(5);
    log.truncateTo(8);
    copy(8);

    assertThat(bytesVerifiedAt(5)).isGreaterThan(VALUE_BYTES);
  }

  private void copy(long... offsets) {
    for (long offset : offsets) {
      log.appendAsFollower(TestBatches.placed(offset, 0, NOW_MS, "v".repeat(VALUE_BYTES)));
    }
  }

  /** The read itself sends its records without copying them. */
  private long bytesVerifiedAt(long offset) {
    long before = disk.bytesRead();
    log.view().read(offset, 1, true, Long.MAX_VALUE).records().release();
    return disk.bytesRead() - before;
  }
}
