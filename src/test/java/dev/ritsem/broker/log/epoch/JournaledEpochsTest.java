package dev.ritsem.broker.log.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The manifest and the checkpoint file disagree about the leader epochs. The log has two flushed
 * records of epoch 0, and unflushed records of the epochs 2, 4 and 4.
 */
class JournaledEpochsTest extends LogFixture {
  private static final Path ACTIVE = LogFileNames.file(DIRECTORY, 2, LogFileNames.LOG);
  private static final int LEADER_EPOCH_MAX = 6;

  private LogManifest manifest = LogManifest.EMPTY;

  @BeforeEach
  void appendAndKill() {
    fill(2);
    log.roll();
    log.flush();
    log.appendAsLeader(TestBatches.of(NOW_MS, "a"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "b"), 4);
    log.appendAsLeader(TestBatches.of(NOW_MS, "c"), 4);
    manifest = log.integrity().manifest();
    disk.killProcess();
  }

  @ParameterizedTest
  @CsvSource({"5, 1", "1, 2", "9, 2", "4, 3"})
  void aCheckpointThatShowsNoNewRecordsDoesNotExcuseDamagedEpochs(int epoch, long startOffset)
      throws IOException {
    setEpochOfBatch(1, 5);
    setEpochOfBatch(2, 5);

    openWithCheckpoint(epoch, startOffset);

    assertThat(log.integrity().isSuspect()).isTrue();
  }

  @Test
  void theLatestEpochMayHaveTakenTheOffsetsOfLostRecords() throws IOException {
    setEpochOfBatch(0, 4);

    openWithCheckpoint(4, 2);

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.view().epochAt(2)).isEqualTo(4);
  }

  private void setEpochOfBatch(int index, int epoch) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(ACTIVE));
    bytes.putInt(index * bytes.limit() / 3 + RecordBatch.PARTITION_LEADER_EPOCH_AT, epoch);
    disk.put(ACTIVE, bytes.array());
  }

  private void openWithCheckpoint(int epoch, long startOffset) throws IOException {
    AtomicFile.replace(
        disk,
        DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS),
        LeaderEpochFile.text(LeaderEpochs.NONE.with(0, 0).with(epoch, startOffset)));
    log = open(new OpenState(false, 2, 0, 5).with(manifest, LEADER_EPOCH_MAX));
  }
}
