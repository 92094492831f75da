package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A compacted segment of 8 MB, with a batch at every tenth offset. */
class OffsetsBetweenGapsTest extends CompactedLogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
  private static final int BATCHES = 80;
  private static final int LAST = BATCHES - 1;

  private int batchBytes;

  @BeforeEach
  void copyACompactedSegment() {
    configure(
        config
            .with(TopicSettings.SEGMENT_BYTES, 1 << 24)
            .with(TopicSettings.INDEX_INTERVAL_BYTES, 1 << 24));
    for (int i = 0; i < BATCHES; i++) {
      ByteBuffer batch = TestBatches.of(NOW_MS, "x".repeat(100_000)).buffer();
      batchBytes = batch.remaining();
      log.appendAsFollower(
          batch.putLong(0, 10L * i).putInt(RecordBatch.PARTITION_LEADER_EPOCH_AT, 0));
    }
    closeSegment();
    clock.advanceMs(2_000);
  }

  @Test
  void aBatchThatHasMovedWithinAGapIsNotServed() throws IOException {
    move(1);

    assertThatThrownBy(() -> read(1)).hasMessageContaining("damaged");
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 10 * LAST + 1));
  }

  /** It closes one of its gaps, and the other may lie beyond what the read verifies. */
  @ParameterizedTest
  @ValueSource(longs = {1, 19})
  void aBatchThatHasMovedUpToItsNeighborIsNotServed(long baseOffset) throws IOException {
    disk.put(
        SEGMENT, ByteBuffer.wrap(disk.content(SEGMENT)).putLong(batchBytes, baseOffset).array());

    assertThatThrownBy(() -> read(1)).hasMessageContaining("damaged");
  }

  @Test
  void otherDamageDoesNotHideTheMove() throws IOException {
    move(1);
    disk.corrupt(SEGMENT, 3 * batchBytes - 1);

    assertThatThrownBy(() -> read(1)).hasMessageContaining("damaged");
    assertThat(log.integrity().readForRepair(0, 1, bytes -> true).remaining())
        .isEqualTo(batchBytes);
  }

  @Test
  void damagedValuesLeaveTheOtherBatchesReadable() throws IOException {
    disk.corrupt(SEGMENT, 3 * batchBytes - 1);

    assertThat(read(1)).containsExactly(10L);
  }

  @Test
  void aTruncatedFileDoesNotHideTheMove() throws IOException {
    move(1);
    disk.put(SEGMENT, Arrays.copyOf(disk.content(SEGMENT), 40 * batchBytes));

    assertThatThrownBy(() -> read(1)).hasMessageContaining("damaged");
  }

  @Test
  void laterReadsCheckOnlyTheirPartOfTheSegment() throws IOException {
    assertThat(read(1)).containsExactly(10L);
    move(LAST - 1);
    clock.advanceMs(60_000);

    assertThat(read(1)).containsExactly(10L);
    assertThatThrownBy(() -> read(10 * LAST - 15)).hasMessageContaining("damaged");
  }

  @Test
  void aScrubKeepsTheRememberedChecksums() throws IOException {
    read(1);
    TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false));
    move(LAST - 1);
    clock.advanceMs(60_000);

    assertThat(read(1)).containsExactly(10L);
  }

  @Test
  void aNewChecksumReplacesTheRememberedOnes() throws IOException {
    Segment segment = log.published().segments().get(0);
    long right = segment.checksum();
    try (DiskFile file = disk.open(SEGMENT)) {
      segment.setChecksum(right + 1);
      assertThat(segment.mayHaveHeaders(file, 0, batchBytes)).isFalse();

      segment.setChecksum(right);
      assertThat(segment.mayHaveHeaders(file, 0, batchBytes)).isTrue();
    }
  }

  @Test
  void appendedBytesDoNotHideAMoveFromTheScrubber() throws IOException {
    move(1);
    disk.put(SEGMENT, Arrays.copyOf(disk.content(SEGMENT), BATCHES * batchBytes + 1));

    TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 10 * LAST + 1));
  }

  @Test
  void aSealedSegmentDoesNotStandInForTheLostActiveOne() {
    ByteBuffer lone = TestBatches.of(NOW_MS, "after a gap").buffer();
    log.appendAsFollower(lone.putLong(0, 900).putInt(RecordBatch.PARTITION_LEADER_EPOCH_AT, 0));
    closeSegment();
    append("active");
    log.flush();
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();
    disk.lose(LogFileNames.file(DIRECTORY, 901, LogFileNames.LOG));

    for (int start = 0; start < 2; start++) {
      log = open(new OpenState(false, 0, 0, 0).with(manifest, 0));
      manifest = log.integrity().manifest();
      disk.killProcess();
    }

    assertThat(log.integrity().lostEnd()).isEqualTo(new OffsetRange(901, 902));
  }

  private void move(int batch) throws IOException {
    disk.put(
        SEGMENT,
        ByteBuffer.wrap(disk.content(SEGMENT))
            .putLong(batch * batchBytes, 10L * batch + 1)
            .array());
  }

  private List<Long> read(long offset) {
    log.view().readAhead(offset, 1);
    return records(log.view().read(offset, 1, true, Long.MAX_VALUE).records()).stream()
        .map(record -> record.offset())
        .toList();
  }
}
