package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.Intact;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.OnDamage;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a voter's files keep, and when they say that they cannot. */
class VoterLogTest {
  private static final Path DIRECTORY = Path.of("/node/quorum");
  private static final Path STATE = DIRECTORY.resolve("promise");
  private static final int SEGMENT_BYTES = 500;
  private static final WriterId WRITER = new WriterId(new BrokerId(1), new UUID(1, 2));

  private final SimulatedDisk disk = new SimulatedDisk();
  private final IdSource ids = IdSource.from(Seeds.random(1));

  @Test
  void voteAndEntriesSurviveACrash() throws IOException {
    VoterLog log = open();
    UUID incarnation = log.incarnation();
    log.vote(4, WRITER);
    append(log, 3, 1, 20);
    append(log, 4, 21, 30);
    log.force();
    disk.crash(Seeds.random(1));
    VoterLog again = open();
    assertThat(again.incarnation()).isEqualTo(incarnation);
    assertThat(again.currentEpoch()).isEqualTo(4);
    assertThat(again.votedFor()).isEqualTo(WRITER);
    assertThat(again.lastIndex()).isEqualTo(30);
    assertThat(again.epochAt(20)).isEqualTo(3);
    assertThat(again.epochAt(21)).isEqualTo(4);
    assertThat(again.segmentCount()).isGreaterThan(2);
    assertThat(again.read(7, 7, 1).get(0).payload().get(0)).isEqualTo((byte) 7);
  }

  @Test
  void theRecoveryDoesNotKeepTheEntriesInMemory() throws IOException {
    int entryBytes = 100_000;
    try (VoterLog log = open()) {
      for (long index = 1; index <= 20; index++) {
        log.append(
            List.of(new QuorumEntry(index, 1, Kind.WHOLE, ByteBuffer.allocate(entryBytes))), 0);
      }
    }

    VoterDirectory.Recovered recovered =
        new VoterDirectory(disk, DIRECTORY, new VoterStateFile(disk, DIRECTORY), OnDamage.FAIL)
            .recover(ids);

    assertThat(HeapSize.of(recovered.segments().stream().map(Intact::entries).toList()))
        .isLessThan(entryBytes);
  }

  @Test
  void theRecoveryDoesNotKeepEntriesThatAreSetAsideInMemory() throws IOException {
    int entryBytes = 100_000;
    try (VoterLog log = open()) {
      for (long index = 1; index <= 20; index++) {
        log.append(
            List.of(new QuorumEntry(index, 1, Kind.WHOLE, ByteBuffer.allocate(entryBytes))), index);
      }
      log.force();
    }
    disk.corrupt(DIRECTORY.resolve(new VoterSegment.Name(0, 1).toString()), 30);

    VoterDirectory.Recovered recovered =
        new VoterDirectory(disk, DIRECTORY, new VoterStateFile(disk, DIRECTORY), OnDamage.REPAIR)
            .recover(ids);

    assertThat(HeapSize.of(recovered.setAside())).isBetween(1_000L, (long) entryBytes);
  }

  @Test
  void entriesThatAreSetAsideSurviveAPowerLoss() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    disk.killProcess();
    disk.corrupt(DIRECTORY.resolve(new VoterSegment.Name(0, 1).toString()), 30);

    openForRepair();

    assertThat(disk.filesBelow(DIRECTORY.resolve(SetAsideFiles.DIRECTORY_NAME)))
        .hasSizeGreaterThan(1)
        .allSatisfy(
            file -> assertThat(disk.durableCopy().content(file)).isEqualTo(disk.content(file)));
  }

  @Test
  void truncatedEntriesDoNotReappear() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    log.truncateFrom(5);
    append(log, 2, 5, 5);
    log.force();
    disk.crash(Seeds.random(3));
    VoterLog again = open();
    assertThat(again.lastIndex()).isEqualTo(5);
    assertThat(again.lastEpoch()).isEqualTo(2);
  }

  @Test
  void aCutRetainsNeededEntriesAndTheSummary() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    log.force();
    log.cut(25, 30, VoterSet.NONE, List.of(new IdState("id", 3, 9)));
    disk.crash(Seeds.random(1));
    VoterLog again = open();
    assertThat(again.start().index()).isBetween(2L, 25L);
    assertThat(again.start().ids()).containsExactly(new IdState("id", 3, 9));
    assertThat(again.start().asOf()).isEqualTo(30);
    assertThat(again.lastIndex()).isEqualTo(30);
    assertThat(again.epochAt(again.start().index() - 1)).isEqualTo(1);
  }

  @Test
  void aRestartedLogHasNoOldEntries() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    log.force();
    LogStart start = new LogStart(100, 5, 120, VoterSet.NONE, List.of());
    log.restartAt(start);
    append(log, 6, 100, 101);
    log.force();
    disk.crash(Seeds.random(1));
    VoterLog again = open();
    assertThat(again.start()).isEqualTo(start);
    assertThat(again.lastIndex()).isEqualTo(101);
    assertThat(disk.files()).noneMatch(file -> file.toString().contains("/00000000-"));
  }

  @Test
  void aFullDiskRejectsAnEntryAndKeepsTheOthers() throws IOException {
    VoterLog log = open();
    long kept = 0;
    for (int round = 0; round < 40; round++) {
      disk.fullAfter(60 + 7L * round);
      try {
        for (int i = 0; i < 20; i++) {
          append(log, 1, kept + 1, kept + 1);
          kept++;
        }
      } catch (IOException expected) {
        disk.emptied();
      }
      log.force();
    }
    assertThat(kept).isGreaterThan(20);
    disk.crash(Seeds.random(1));
    assertThat(open().lastIndex()).isEqualTo(kept);
  }

  @Test
  void aForceFailsUntilTheEndOfTheLogIsRecorded() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 1);
    disk.fullAfter(20);
    assertThatThrownBy(log::force).isInstanceOf(IOException.class);

    disk.emptied();
    log.force();
    disk.crash(Seeds.random(1));

    assertThat(new VoterStateFile(disk, DIRECTORY).read())
        .extracting("flushed")
        .isEqualTo(new LogEnd(1, 1));
  }

  @Test
  void anIncompleteLastWriteIsRemoved() throws IOException {
    VoterLog log = filled();
    append(log, 1, 31, 31);
    disk.corrupt(lastSegment(), disk.content(lastSegment()).length - 1);

    VoterLog again = open();
    assertThat(again.lastIndex()).isEqualTo(30);
    assertThat(again.isIncomplete()).isFalse();
  }

  /** Damage to a log of 30 flushed entries. */
  enum Damage {
    FIRST_ENTRY_CORRUPT,
    LAST_ENTRY_CORRUPT,
    LAST_SEGMENT_EMPTY,
    LAST_SEGMENT_MISSING,
    FIRST_SEGMENT_MISSING,
    STATE_ZEROED,
    STATE_MISSING
  }

  @ParameterizedTest
  @EnumSource
  void theOnlyCopyIsRefusedAndNotChanged(Damage damage) throws IOException {
    filled();
    inflict(damage);
    Map<Path, ByteBuffer> before = contents();

    assertThatThrownBy(this::open).isInstanceOf(DamagedJournalException.class);
    assertThat(contents()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void aRepairKeepsAllSegmentsAndKnowsWhatIsMissing(Damage damage) throws IOException {
    UUID incarnation = filled().incarnation();
    inflict(damage);
    Map<Path, ByteBuffer> before = contents();
    before.remove(STATE);

    openForRepair();
    disk.crash(Seeds.random(1));
    VoterLog again = openForRepair();

    assertThat(contents().values()).containsAll(before.values());
    assertThat(again.flushedEnd()).isEqualTo(new LogEnd(1, 30));
    boolean knowsItsVotes = damage != Damage.STATE_ZEROED && damage != Damage.STATE_MISSING;
    assertThat(again.incarnation().equals(incarnation)).isEqualTo(knowsItsVotes);
    assertThat(again.isIncomplete()).isEqualTo(knowsItsVotes);
  }

  @Test
  void onlyTheDamagedEntryIsNeededFromAnotherVoter() throws IOException {
    QuorumEntry first = filled().read(1, 1, 1).get(0);
    inflict(Damage.FIRST_ENTRY_CORRUPT);
    VoterLog again = openForRepair();

    again.refill(Map.of(LogEnd.EMPTY, first));

    assertThat(again.isIncomplete()).isFalse();
    assertThat(open().lastIndex()).isEqualTo(30);
  }

  @Test
  void aVoterThatLostStateAndEntriesDoesNotLookNew() throws IOException {
    filled();
    segments().forEach(segment -> disk.put(segment, new byte[0]));
    disk.lose(STATE);

    assertThat(openForRepair().isIncomplete()).isTrue();
  }

  @Test
  void aMissingDirectoryIsDamageIfAJournalIsExpected() throws IOException {
    StoppedVoter.expectJournal(disk, DIRECTORY);

    assertThatThrownBy(this::open).isInstanceOf(DamagedJournalException.class);
    assertThat(openForRepair().isIncomplete()).isTrue();
  }

  @Test
  void oneIntactCopyOfTheStateIsSufficient() throws IOException {
    UUID incarnation = filled().incarnation();
    for (int position : List.of(20, 4_096 + 20)) {
      disk.corrupt(STATE, position);
      assertThat(open().incarnation()).isEqualTo(incarnation);
    }
  }

  @Test
  void aStateFileOfVersion1IsRead() throws IOException {
    UUID incarnation = filled().incarnation();
    putVersion1(incarnation);

    VoterLog again = open();
    assertThat(again.incarnation()).isEqualTo(incarnation);
    assertThat(again.currentEpoch()).isEqualTo(4);
    assertThat(again.votedFor()).isEqualTo(WRITER);
    assertThat(again.flushedEnd()).isEqualTo(new LogEnd(1, 30));
  }

  @Test
  void damageBesideAStateFileOfVersion1EndsTheIncarnation() throws IOException {
    UUID incarnation = filled().incarnation();
    putVersion1(incarnation);
    inflict(Damage.FIRST_ENTRY_CORRUPT);

    assertThat(openForRepair().incarnation()).isNotEqualTo(incarnation);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "STATE.*")
  void theBackgroundCheckFindsDamagedSegments(Damage damage) throws IOException {
    VoterLog log = filled();
    inflict(damage);

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < log.segmentCount(); i++) {
                log.verifyNextSegment();
              }
            })
        .isInstanceOf(DamagedJournalException.class);
  }

  @Test
  void theBackgroundCheckRewritesLostStateAndStartFiles() throws IOException {
    VoterLog log = filled();
    log.cut(25, 30, VoterSet.NONE, List.of());
    disk.lose(STATE);
    disk.corrupt(DIRECTORY.resolve("log-start"), 9);

    log.verifyNextSegment();

    VoterLog again = open();
    assertThat(again.incarnation()).isEqualTo(log.incarnation());
    assertThat(again.start()).isEqualTo(log.start());
  }

  @Test
  void aFailedForceEndsIt() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 1);
    disk.refuseForce(true);
    assertThatThrownBy(log::force).isInstanceOf(BrokenLogException.class);
    disk.refuseForce(false);
    assertThatThrownBy(() -> append(log, 1, 2, 2)).isInstanceOf(BrokenLogException.class);
    assertThatThrownBy(() -> log.vote(2, WRITER)).isInstanceOf(BrokenLogException.class);
  }

  @Test
  void damageToACommittedEntryOfTheLastSegmentIsNoTornEnd() throws IOException {
    VoterLog log = open();
    for (long index = 1; index <= 2; index++) {
      log.append(
          List.of(new QuorumEntry(index, 1, Kind.WHOLE, ByteBuffer.allocate(20))), index - 1);
      log.force();
    }
    disk.corrupt(
        disk.files().stream()
            .filter(file -> file.toString().endsWith(".entries"))
            .findFirst()
            .orElseThrow(),
        40);

    assertThatThrownBy(this::open).isInstanceOf(DamagedJournalException.class);
  }

  private VoterLog filled() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    log.force();
    return log;
  }

  private void inflict(Damage damage) throws IOException {
    switch (damage) {
      case FIRST_ENTRY_CORRUPT -> disk.corrupt(segments().get(0), 40);
      case LAST_ENTRY_CORRUPT ->
          disk.corrupt(lastSegment(), disk.content(lastSegment()).length - 1);
      case LAST_SEGMENT_EMPTY -> disk.put(lastSegment(), new byte[0]);
      case LAST_SEGMENT_MISSING -> disk.lose(lastSegment());
      case FIRST_SEGMENT_MISSING -> disk.lose(segments().get(0));
      case STATE_ZEROED -> disk.put(STATE, new byte[disk.content(STATE).length]);
      case STATE_MISSING -> disk.lose(STATE);
    }
  }

  private void putVersion1(UUID incarnation) {
    String text = "1\n" + incarnation + "\n4\n1 " + WRITER.life() + "\n";
    disk.put(STATE, text.getBytes(StandardCharsets.UTF_8));
  }

  private List<Path> segments() {
    return disk.files().stream().filter(file -> file.toString().endsWith(".entries")).toList();
  }

  private Path lastSegment() {
    return segments().getLast();
  }

  private Map<Path, ByteBuffer> contents() throws IOException {
    Map<Path, ByteBuffer> contents = new HashMap<>();
    for (Path file : disk.files()) {
      contents.put(file, ByteBuffer.wrap(disk.content(file)));
    }
    return contents;
  }

  private VoterLog openForRepair() throws IOException {
    return VoterLog.open(disk, DIRECTORY, ids, SEGMENT_BYTES, OnDamage.REPAIR);
  }

  private VoterLog open() throws IOException {
    return VoterLog.open(disk, DIRECTORY, ids, SEGMENT_BYTES);
  }

  private static void append(VoterLog log, int epoch, long from, long to) throws IOException {
    for (long index = from; index <= to; index++) {
      ByteBuffer payload = ByteBuffer.allocate(20).put(0, (byte) index);
      log.append(List.of(new QuorumEntry(index, epoch, Kind.WHOLE, payload)), 0);
    }
  }
}
