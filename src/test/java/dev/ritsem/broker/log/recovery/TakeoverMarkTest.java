package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.DamageDiscard;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.wire.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mark excuses the gaps of Kafka's compaction, and no loss that a recovery can notice. */
class TakeoverMarkTest extends LogFixture {
  @Test
  void aSegmentThatRitsemHasContinuedMustNotEndEarly() throws IOException {
    writeAsKafka(0, 10);
    log = open(OpenState.UNKNOWN);

    assertThatALostEndCutsTheLog(11);
  }

  @Test
  void aTruncationLowersTheMark() throws IOException {
    writeAsKafka(0, 10, 20);
    log = open(OpenState.UNKNOWN);

    log.truncateTo(11);

    assertThatALostEndCutsTheLog(11);
  }

  @Test
  void aRecoveryThatCutsTheLogLowersTheMark() throws IOException {
    writeAsKafka(0, 10, 20);
    tear(10);
    log = open(OpenState.UNKNOWN);

    assertThatALostEndCutsTheLog(11);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostChecksumOfTheTopicIdDoesNotRaiseTheMark(boolean hasGap) throws IOException {
    writeAsKafka(hasGap ? new long[] {0, 10} : new long[] {10});
    log = open(OpenState.UNKNOWN);

    writeTopicIdAsKafka();

    assertThatALostEndCutsTheLog(11);
  }

  @Test
  void aTornSegmentEndsTheLogWhereverTheFirstStartIsKilled() throws IOException {
    for (int changes = 0, left = -1; left < 0; changes++) {
      writeAsKafka(0, 10, 20, 30);
      tear(10);
      AtomicInteger changesLeft = new AtomicInteger(changes);
      disk.beforeChange(() -> {
        if (changesLeft.decrementAndGet() < 0) {
          throw new CancellationException();
        }
      });
      try {
        log = open(OpenState.UNKNOWN);
      } catch (CancellationException killed) {
        assertThat(changesLeft.get()).isNegative();
      }
      left = changesLeft.get();
      disk.beforeChange(() -> {});
      disk.killProcess();

      log = open(OpenState.UNKNOWN);

      assertThat(log.view().logEndOffset()).as("killed after %d changes", changes).isEqualTo(11);
    }
  }

  @Test
  void theRecoveryPointExcusesGapsFromAnEarlierPolicy() {
    writeAsKafka(0, 10, 20);
    stopCompacting();

    log = open(new OpenState(false, 20, 0, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(21);
    assertThat(log.integrity().damage()).isEmpty();
  }

  /** A power loss can leave the same files in a log that Kafka has never compacted. */
  @ParameterizedTest
  @ValueSource(longs = {0, 10, 21})
  void otherGapsFromAnEarlierPolicyAreDamageUntilTheLossIsAccepted(long highWatermark) {
    writeAsKafka(0, 10, 20);
    stopCompacting();
    OpenState checkpoints = new OpenState(false, 0, 0, highWatermark);

    for (int start = 0; start < 3; start++) {
      log = open(start < 2 ? checkpoints : checkpoints.with(log.integrity().manifest(), 0));
      assertThat(log.view().logEndOffset()).isEqualTo(21);
      assertThat(log.integrity().damage())
          .containsExactly(new OffsetRange(1, 10), new OffsetRange(11, 20));
      disk.killProcess();
    }
    log = open(checkpoints);
    apply(new DamageDiscard(log).of(SegmentPatch.forDamageOf(log)));

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(new CommittedLogReader(log.view()).read(1_000).committed)
        .extracting(LogRecord::offset)
        .containsExactly(0L, 10L, 20L);
  }

  @Test
  void withoutATopicIdTheGapsOfACompactedLogAreDamage() {
    writeAsKafka(0, 10, 20);
    disk.put(DIRECTORY.resolve(LogFileNames.PARTITION_METADATA), new byte[0]);

    log = open(OpenState.UNKNOWN);

    assertThat(log.view().logEndOffset()).isEqualTo(21);
    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(1, 10), new OffsetRange(11, 20));
  }

  @Test
  void aGapEndsANewLogOfRitsemThatHasLostItsTopicId() {
    writeAsKafka(0, 10);
    stopCompacting();
    disk.put(DIRECTORY.resolve(LogFileNames.PARTITION_METADATA), new byte[0]);

    log = open(OpenState.UNKNOWN.with(LogManifest.EMPTY, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(1);
    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void anotherReplicaRepairsWhatAPowerLossHasTakenFromKafka() {
    writeAsKafka(0, 2, 3);
    stopCompacting();
    log = open(OpenState.UNKNOWN);

    List<SegmentPatch> patches = SegmentPatch.forDamageOf(log);
    assertThat(patches).hasSize(1);
    patches.get(0).add(TestBatches.placed(1, 0, NOW_MS, "lost"));
    assertThat(patches).allMatch(SegmentPatch::isComplete).allMatch(SegmentPatch::fits);
    apply(patches);

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(values(0)).containsExactly("a", "lost", "a", "a");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 5})
  void aFollowerDropsAGapThatItsLeaderHasNotPassed(long leaderEnd) throws IOException {
    writeAsKafka(0, 10, 20);
    stopCompacting();
    log = open(OpenState.UNKNOWN);

    log.truncateTo(leaderEnd);

    assertThat(log.integrity().damage()).isEmpty();
    assertThatALostEndCutsTheLog(1);
  }

  @Test
  void aGapOfRitsemStillEndsALogThatKafkaHasNotCompacted() throws IOException {
    writeAsKafka(0, 10);
    stopCompacting();
    log = open(OpenState.UNKNOWN);

    assertThatALostEndCutsTheLog(11);
  }

  @Test
  void aRollbackForgetsTheKeptGaps() throws IOException {
    writeAsKafka(0, 10, 20);
    stopCompacting();
    open(OpenState.UNKNOWN).close();
    assertThat(disk.files()).filteredOn(file -> file.toString().endsWith(".kept")).hasSize(1);

    TakeoverMark.release(disk, DIRECTORY);

    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".kept"));
  }

  @Test
  void theTornEndOfASegmentLeavesItsFile() throws IOException {
    writeAsKafka(0, 10, 20);
    Path file = LogFileNames.file(DIRECTORY, 10, LogFileNames.LOG);
    byte[] intact = disk.content(file);
    tear(10);

    log = open(OpenState.UNKNOWN);

    assertThat(disk.content(file)).isEqualTo(intact);
  }

  @Test
  void aDoubtfulGapGetsASegmentOfItsOwn() {
    writeAsKafka(0, 10);
    stopCompacting();

    log = open(OpenState.UNKNOWN);

    assertThat(disk.files()).contains(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG));
  }

  @Test
  void theMarkExcusesTheLastGapOfKafkaAfterTheJournalIsLost() {
    writeAsKafka(0, 10);
    open(OpenState.UNKNOWN).close();

    log = open(new OpenState(true, 11, 0, 11).with(LogManifest.lost(0), 0));

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void theMarkDoesNotExcuseASegmentThatWasFoundMissingBeforeTheJournalWasLost() {
    writeAsKafka(0, 10, 20);
    log = open(OpenState.UNKNOWN);
    log.close();
    disk.lose(LogFileNames.file(DIRECTORY, 10, LogFileNames.LOG));
    OpenState closed = new OpenState(true, 21, 0, 21);
    open(closed.with(log.integrity().manifest(), 0)).close();

    log = open(closed.with(LogManifest.lost(0), 0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(10, 20));
  }

  private void stopCompacting() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("delete"));
  }

  private void apply(List<SegmentPatch> patches) {
    new LogRepair.Patch(patches).run(log);
    log = open(new OpenState(true, log.recoveryPoint(), 0, 0).with(log.integrity().manifest(), 0));
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  /** Appends to the active segment and the next, and loses what the first one has got. */
  private void assertThatALostEndCutsTheLog(long endOffset) throws IOException {
    assertThat(log.view().logEndOffset()).isEqualTo(endOffset);
    Path active = log.published().segments().get(log.published().segmentCount() - 1).file().path();
    byte[] before = disk.content(active);
    append("lost");
    log.roll();
    append("after the loss");
    disk.killProcess();
    disk.put(active, before);

    log = open(OpenState.UNKNOWN);

    assertThat(log.view().logEndOffset()).isEqualTo(endOffset);
  }

  /** Each segment has one record. */
  private void writeAsKafka(long... baseOffsets) {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    disk.killProcess();
    disk.loseDirectory(Path.of("/data"));
    disk.createDirectories(DIRECTORY);
    writeTopicIdAsKafka();
    for (long baseOffset : baseOffsets) {
      ByteBuffer batch = TestBatches.placed(baseOffset, 0, NOW_MS, "a");
      byte[] bytes = new byte[batch.remaining()];
      batch.get(bytes);
      disk.put(LogFileNames.file(DIRECTORY, baseOffset, LogFileNames.LOG), bytes);
    }
  }

  private void writeTopicIdAsKafka() {
    disk.put(
        DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
        ("version: 0\ntopic_id: " + ID.topicId()).getBytes(StandardCharsets.UTF_8));
  }

  private void tear(long baseOffset) throws IOException {
    Path file = LogFileNames.file(DIRECTORY, baseOffset, LogFileNames.LOG);
    disk.put(file, Arrays.copyOf(disk.content(file), disk.content(file).length + 20));
  }
}
