package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A voter whose files are removed or replaced while it runs recovers without a restart. */
class RunningVoterDamageTest extends VoterFixture {
  @Test
  void entriesInARemovedSegmentAreNotConfirmed() throws IOException {
    fill(2, 0);
    disk.lose(segment());

    assertRepairedByTheNextAppend();
  }

  @Test
  void entriesInAReplacedSegmentAreNotConfirmed() throws IOException {
    fill(2, 0);
    SimulatedDisk backup = disk.copy();
    disk.restore(backup, DIRECTORY);

    assertRepairedByTheNextAppend();
  }

  @Test
  void aRemovedDirectoryIsCreatedAgainWithTheVotes() throws IOException {
    fill(2, 0);
    UUID incarnation = log.incarnation();
    disk.loseDirectory(DIRECTORY);

    assertRepairedByTheNextAppend();

    assertThat(log.incarnation()).isEqualTo(incarnation);
    assertThat(log.votedFor()).isEqualTo(WRITER);
  }

  @Test
  void aVoteIsStoredAlthoughTheDirectoryWasRemoved() {
    fill(2, 0);
    disk.loseDirectory(DIRECTORY);

    answer(new VoteRequest(RIVAL, 2), VoteResponse.class);

    restartAfterPowerCut();
    assertThat(log.votedFor()).isEqualTo(RIVAL);
    assertThat(log.isIncomplete()).isTrue();
  }

  @Test
  void aRepairThatFailsIsContinuedBeforeTheNextMessage() throws IOException {
    fill(2, 2);
    disk.corrupt(segment(), 0);
    // The process runs out of file handles once the segment is set aside.
    disk.beforeChange(() -> disk.refuseOpen(!disk.exists(segment())));
    assertThatThrownBy(voter::repair).isInstanceOf(IOException.class);
    assertThat(voter.isReadableAt(1)).isFalse();
    disk.beforeChange(() -> {});
    disk.refuseOpen(false);

    fill(3, 3);

    restartAfterPowerCut();
    assertThat(log.end()).isEqualTo(new LogEnd(1, 3));
  }

  /** The other voters may have committed it, and lost their copies since. */
  @Test
  void aRepairKeepsAnEntryThatTheVoterHadNotConfirmedYet() throws IOException {
    fill(2, 0);
    log.append(entries(1, 3, 3), 0);
    disk.corrupt(segment(), 0);
    voter.repair();

    receive(new RepairResponse(LogEnd.EMPTY, entries(1, 1, 1)));

    assertThat(log.end()).isEqualTo(new LogEnd(1, 3));
  }

  @Test
  void thatEntryIsAlsoKeptIfTheVoterCrashesOnceItHasTheConfirmedOnes() throws IOException {
    fill(2, 0);
    log.append(entries(1, 3, 3), 0);
    disk.corrupt(segment(), 0);
    voter.repair();
    log.append(entries(1, 1, 2), 0);
    log.force();

    restartAfterPowerCut();

    assertThat(log.end()).isEqualTo(new LogEnd(1, 3));
  }

  /** The source may be damaged too, and no longer know that its entries are committed. */
  @Test
  void aDamagedVoterThatCatchesUpAsksForAnyEntriesAfterItsEnd() throws IOException {
    fill(2, 2);
    disk.corrupt(segment(), 0);
    voter.repair();

    assertThat(receive(new CatchUpRequest(WRITER, 1, OTHER, 2, List.of())))
        .contains(new RepairRequest(SELF, LogEnd.EMPTY, 0));
  }

  private void assertRepairedByTheNextAppend() throws IOException {
    assertThatThrownBy(() -> append(1, new LogEnd(1, 2), 3, 0))
        .isInstanceOf(DamagedJournalException.class);
    voter.repair();
    assertThat(log.flushedEnd()).as("what it has confirmed").isEqualTo(new LogEnd(1, 2));

    fill(3, 0);

    restartAfterPowerCut();
    assertThat(log.end()).isEqualTo(new LogEnd(1, 3));
  }

  private static Path segment() {
    return DIRECTORY.resolve(new VoterSegment.Name(0, 1).toString());
  }
}
