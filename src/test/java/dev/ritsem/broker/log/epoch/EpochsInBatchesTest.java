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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cleanly closed log has lost its journal and its checkpoint of the leader epochs. */
class EpochsInBatchesTest extends LogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
  private static final int[] EPOCHS = {0, 0, 0, 2, 2, 2, 2, 2, 2, 2};

  /** The wrong length leads into the next batch, or past three of them to a header. */
  @ParameterizedTest
  @CsvSource({"1, 0.5", "1, 3", "3, 0.5"})
  void aDamagedLengthHidesNoEpoch(int batch, double batchesTooLong) throws IOException {
    for (int epoch : EPOCHS) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "a"), epoch);
    }
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "a"), 2);
    log.close();
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(SEGMENT));
    int batchBytes = bytes.limit() / EPOCHS.length;
    int lengthAt = batch * batchBytes + RecordBatch.LENGTH_AT;
    bytes.putInt(lengthAt, bytes.getInt(lengthAt) + (int) (batchesTooLong * batchBytes));
    disk.put(SEGMENT, bytes.array());
    disk.put(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS), new byte[] {'?'});

    log = open(new OpenState(true, EPOCHS.length + 1, 0, 0).with(LogManifest.lost(0), 2));

    assertThat(log.view().epochAt(2)).isZero();
    assertThat(log.view().epochAt(3)).isEqualTo(2);
  }

  @Test
  void damageAtTheEndOfTheLogConfirmsNoStaleCheckpoint() throws IOException {
    for (int epoch : EPOCHS) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "a"), epoch);
    }
    for (int segment = 0; segment < 2; segment++) {
      log.roll();
      log.appendAsLeader(TestBatches.of(NOW_MS, "a"), 2);
    }
    disk.killProcess();
    for (int offset = EPOCHS.length; offset < EPOCHS.length + 2; offset++) {
      disk.put(LogFileNames.file(DIRECTORY, offset, LogFileNames.LOG), new byte[7]);
    }
    AtomicFile.replace(
        disk,
        DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS),
        LeaderEpochFile.text(LeaderEpochs.NONE.with(0, 0)));

    log = open(new OpenState(false, 3, 0, EPOCHS.length + 2));

    assertThat(log.integrity().damage()).isNotEmpty();
    assertThat(log.view().epochAt(3)).isEqualTo(2);
  }

  @Test
  void theBatchesCorrectACheckpointThatLetsAnEpochBeginTooLate() throws IOException {
    for (int epoch : EPOCHS) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "a"), epoch);
    }
    log.close();
    AtomicFile.replace(
        disk,
        DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS),
        LeaderEpochFile.text(LeaderEpochs.NONE.with(0, 0).with(2, 5)));

    log = open(new OpenState(true, EPOCHS.length, 0, 0).with(LogManifest.lost(0), 2));

    assertThat(log.view().epochAt(3)).isEqualTo(2);
  }
}
