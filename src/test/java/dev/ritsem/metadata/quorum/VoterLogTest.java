package dev.ritsem.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.metadata.quorum.LogStart.IdState;
import dev.ritsem.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.IdSource;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a voter's files keep, and when they say that they cannot. */
class VoterLogTest {
  private static final Path DIRECTORY = Path.of("/node/quorum");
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
          log.force();
          kept++;
        }
      } catch (IOException expected) {
        disk.emptied();
      }
    }
    assertThat(kept).isGreaterThan(20);
    disk.crash(Seeds.random(1));
    assertThat(open().lastIndex()).isEqualTo(kept);
  }

  @Test
  void aDirectoryWithoutAStateFileIsANewDisk() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 3);
    log.force();
    disk.lose(DIRECTORY.resolve("promise"));
    VoterLog again = open();
    assertThat(again.incarnation()).isNotEqualTo(log.incarnation());
    assertThat(again.lastIndex()).isZero();
  }

  @Test
  void damageInTheMiddleIsRefusedAndATornEndIsCut() throws IOException {
    VoterLog log = open();
    append(log, 1, 1, 30);
    log.force();
    List<Path> segments =
        disk.files().stream().filter(file -> file.toString().endsWith(".entries")).toList();
    Path last = segments.get(segments.size() - 1);
    disk.corrupt(last, disk.content(last).length - 1);
    assertThat(open().lastIndex()).isEqualTo(29);
    disk.corrupt(segments.get(0), 40);
    assertThatThrownBy(this::open)
        .isInstanceOf(BrokenLogException.class)
        .hasMessageContaining("is corrupt");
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

    assertThatThrownBy(this::open).isInstanceOf(BrokenLogException.class);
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
