package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backup has the records 0 to 3 of leader epoch 0, in segments of two. The log was then truncated
 * to offset 1, and files of the backup return.
 */
class RestoredFilesTest extends LogFixture {

  private SimulatedDisk backup = disk;

  @BeforeEach
  void backUpAndTruncate() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    appendAt(0, 0, "kept");
    appendAt(1, 0, "lost");
    log.roll();
    appendAt(2, 0, "lost");
    appendAt(3, 0, "lost");
    log.flush();
    journal();
    backup = disk.copy();
    log.truncateTo(1);
    journal();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSegmentThatWasTruncatedAwayIsSetAside(boolean cleanShutdown) {
    continueInEpoch1();
    log.close();
    LogManifest manifest = journal();
    for (Path file : backup.filesBelow(DIRECTORY)) {
      if (file.getFileName().toString().startsWith(LogFileNames.of(2, "."))) {
        restore(file);
      }
    }

    log = open(new OpenState(cleanShutdown, 4, 0, 4).with(manifest, 1));

    assertThat(values(0)).containsExactly("kept", "next", "next", "next");
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
  }

  @Test
  void aSegmentThatAppearsBeforeTheFirstOneIsSetAside() {
    log.truncateFullyAndStartAt(10);
    Path old = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    restore(old);

    log.integrity().setAsideUnknownSegments();

    assertThat(disk.files()).doesNotContain(old);
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
  }

  @Test
  void theOldContentOfASegmentIsDamage() {
    appendAt(1, 1, "next");
    log.close();
    LogManifest manifest = journal();
    restore(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG));

    log = open(new OpenState(true, 2, 0, 2).with(manifest, 1));
    LogVerification verification = LogVerification.of(log, /* suspectOnly= */ false);
    while (verification.step() != LogWork.End.DONE) {
      assertThat(log.isOpen()).isTrue();
    }

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 2));
  }

  @Test
  void aNewerCheckpointDoesNotCommitTheRecordsOfAnOldDirectory() {
    // The leader has compacted the first records of its epoch away.
    appendAt(10, 1, "next");
    log.flush();
    LogManifest manifest = journal();
    disk.killProcess();
    disk.restore(backup, DIRECTORY);

    log = open(new OpenState(false, 1, 0, 11).with(manifest, 1));

    assertThat(log.integrity().lostEnd()).isEqualTo(new OffsetRange(4, 11));
    assertThat(log.highWatermark()).isZero();
  }

  @Test
  void theCheckpointCountsForALogThatHasOnlyLostItsLastEpoch() {
    log.roll();
    appendAt(10, 1, "next");
    log.flush();
    LogManifest manifest = journal();
    disk.killProcess();
    disk.lose(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG));

    log = open(new OpenState(false, 1, 0, 11).with(manifest, 1));

    assertThat(log.highWatermark()).isEqualTo(1);
  }

  @Test
  void theCheckpointCountsForAnOldDirectoryOfTheSameEpoch() {
    log.flush();
    SimulatedDisk later = disk.copy();
    appendAt(1, 0, "next");
    log.flush();
    LogManifest manifest = journal();
    disk.killProcess();
    disk.restore(later, DIRECTORY);

    log = open(new OpenState(false, 1, 0, 2).with(manifest, 0));

    assertThat(log.highWatermark()).isEqualTo(1);
  }

  @Test
  void copiesStayMarkedWithoutTheirFile() {
    log.copyMark().add(new OffsetRange(1, 4));
    continueInEpoch1();
    LogManifest manifest = journal();
    disk.killProcess();
    disk.lose(LogFileNames.file(DIRECTORY, 1, CopyMark.SUFFIX));

    log = open(OpenState.UNKNOWN.with(manifest, 1));

    assertThat(log.copyMark().from()).isEqualTo(1);
    assertThat(disk.files()).contains(LogFileNames.file(DIRECTORY, 1, CopyMark.SUFFIX));
    assertThat(log.copyMark().confirm(new OffsetRange(1, 3))).isFalse();
    assertThat(log.copyMark().confirm(new OffsetRange(1, 4))).isTrue();
    manifest = journal();
    disk.killProcess();
    assertThat(open(OpenState.UNKNOWN.with(manifest, 1)).copyMark().exists()).isFalse();
  }

  private void continueInEpoch1() {
    for (long offset = 1; offset < 4; offset++) {
      appendAt(offset, 1, "next");
    }
  }

  private void appendAt(long offset, int epoch, String value) {
    ByteBuffer bytes = TestBatches.of(NOW_MS, value).buffer();
    bytes.putLong(bytes.position(), offset);
    bytes.putInt(bytes.position() + RecordBatch.PARTITION_LEADER_EPOCH_AT, epoch);
    log.appendAsFollower(bytes);
  }

  private void restore(Path file) {
    try {
      disk.put(file, backup.content(file));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private LogManifest journal() {
    LogManifest manifest = log.integrity().manifest();
    log.integrity().journaled(manifest);
    return manifest;
  }
}
