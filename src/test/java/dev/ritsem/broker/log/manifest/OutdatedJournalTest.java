package dev.ritsem.broker.log.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.repair.LogVerification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log is opened with a manifest from an old copy of the journal. */
class OutdatedJournalTest extends LogFixture {
  private static final int RECORDS = 60;

  private List<String> values = List.of();
  private LogManifest old = LogManifest.EMPTY;

  @BeforeEach
  void backUpTheJournal() {
    values = fill(RECORDS);
    log.flush();
    old = journal();
  }

  @Test
  void segmentsThatRetentionHasDeletedAreNotMissed() {
    log.deleteRecordsBefore(50);
    log.applyRetention();
    journal();
    assertThat(log.applyRetention()).isPositive();

    reopenWith(old);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.logStartOffset()).isEqualTo(50);
    assertThat(values(50)).isEqualTo(values.subList(50, RECORDS));
  }

  @Test
  void deletedRecordsDoNotReturnEvenWithoutAJournal() {
    log.deleteRecordsBefore(3);
    journal();

    reopenWith(LogManifest.EMPTY);

    assertThat(log.logStartOffset()).isEqualTo(3);
  }

  @Test
  void recordsThatHaveReplacedTruncatedOnesStay() {
    log.setAsideFrom(10);
    journal();
    log.appendAsLeader(TestBatches.of(NOW_MS, "newer"), 1);

    reopenWith(old);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.integrity().lostEnd()).isNull();
    assertThat(values(10)).containsExactly("newer");
  }

  @Test
  void theLogIsInDoubtUntilItHasJournaledANewerManifestThanAnyBackupHas() {
    append("more");
    log.flush();
    LogManifest lessOld = journal();
    log.deleteRecordsBefore(1);
    journal();

    reopenWith(old);
    assertThat(log.integrity().isShort()).isTrue();
    log.integrity().acceptEnd();
    LogManifest rebuilt = journal();

    reopenWith(rebuilt);
    assertThat(log.integrity().isSuspect()).isFalse();
    reopenWith(lessOld);
    assertThat(log.integrity().isShort()).isTrue();
  }

  @Test
  void aMarkThatIsOldOrLostRaisesNoDoubt() {
    Path oldMark = marks().get(0);
    log.deleteRecordsBefore(1);
    LogManifest current = journal();
    disk.put(oldMark, new byte[0]);
    reopenWith(current);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(marks()).hasSize(1).doesNotContain(oldMark);

    disk.lose(marks().get(0));
    reopenWith(current);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(marks()).hasSize(1);
  }

  @Test
  void theMarkNamesTheTopicWhenItsMetadataFileIsDamaged() throws IOException {
    disk.put(DIRECTORY.resolve(LogFileNames.PARTITION_METADATA), new byte[64]);
    assertThat(StoredTopicId.read(disk, DIRECTORY))
        .contains(new StoredTopicId(ID.topicId(), StoredTopicId.Checksum.CONFIRMED));

    disk.put(DIRECTORY.resolve("99-0-" + new TopicId(7, 7) + ManifestMark.SUFFIX), new byte[0]);
    assertThat(StoredTopicId.read(disk, DIRECTORY)).as("with a mark of another topic").isEmpty();
    reopenWith(log.integrity().journaled());
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(marks()).hasSize(1);
  }

  @Test
  void theMarkOverrulesTheMetadataFileOfAnotherTopic() throws IOException {
    Path other = Path.of("/data/other-0");
    TopicIdPartition otherId = new TopicIdPartition(new TopicId(7, 7), "other", 0);
    Log.open(disk, other, otherId, config, clock, OpenState.UNKNOWN);
    disk.put(
        DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
        disk.content(other.resolve(LogFileNames.PARTITION_METADATA)));

    assertThat(StoredTopicId.identify(disk, DIRECTORY).map(StoredTopicId::id))
        .contains(ID.topicId());
    reopenWith(log.integrity().journaled());
    assertThat(StoredTopicId.read(disk, DIRECTORY).map(StoredTopicId::id)).contains(ID.topicId());
  }

  private List<Path> marks() {
    return disk.files().stream()
        .filter(file -> file.toString().endsWith(ManifestMark.SUFFIX))
        .toList();
  }

  private LogManifest journal() {
    LogManifest manifest = log.integrity().manifest();
    log.integrity().journaled(manifest);
    return manifest;
  }

  private void reopenWith(LogManifest manifest) {
    disk.killProcess();
    log = open(OpenState.UNKNOWN.with(manifest, 0));
    log.integrity().journaled(manifest);
    LogVerification verification = LogVerification.of(log, /* suspectOnly= */ true);
    while (verification.step() != LogWork.End.DONE) {
      assertThat(log.isOpen()).isTrue();
    }
  }
}
