package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.ElectionRound.Outcome;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The outcome of an election: the newest log, the voter set, and the required majority. */
class ElectionRoundTest {
  private static final WriterId WRITER = new WriterId(new BrokerId(1), new UUID(0, 1));
  private static final List<BrokerId> IDS =
      List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
  private static final VoterSet ALL = voterSet();

  private final ElectionRound round = new ElectionRound(IDS);

  @Test
  void theLogOfTheNewestEpochWinsOverALongerOne() {
    round.add(vote(1, 0, 50, 3, 10, ALL));
    assertThat(round.outcome()).as("one of three").isNull();
    round.add(vote(2, 0, 40, 4, 12, ALL));
    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.newest().voter().node()).isEqualTo(new BrokerId(2));
    assertThat(outcome.committed()).isEqualTo(12);
  }

  @Test
  void theLongerLogOfTheSameEpochWins() {
    round.add(vote(1, 0, 50, 4, 10, ALL));
    round.add(vote(2, 0, 40, 4, 12, ALL));
    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.newest().voter().node()).isEqualTo(new BrokerId(1));
  }

  @Test
  void emptyLogsAreAFirstStartOnlyIfAllAreEmpty() {
    round.add(vote(1, 0, 0, 0, 0, VoterSet.NONE));
    round.add(vote(2, 0, 0, 0, 0, VoterSet.NONE));
    assertThat(round.outcome()).as("the third may have a history").isNull();
    round.add(vote(3, 0, 0, 0, 0, VoterSet.NONE));
    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.voterSet()).isEqualTo(ALL);
  }

  @Test
  void aVoterWithAnotherDiskDoesNotCount() {
    round.add(vote(1, 0, 50, 4, 10, ALL));
    round.add(vote(2, 9, 0, 0, 0, VoterSet.NONE));
    assertThat(round.outcome()).isNull();
    round.add(vote(3, 0, 20, 4, 10, ALL));
    assertThat(round.outcome()).isNotNull();
  }

  @Test
  void anotherSetOfVotersIsRefusedByName() {
    VoterSet other = new VoterSet(ALL.members().subList(0, 1));
    round.add(vote(1, 0, 50, 4, 10, other));
    assertThatThrownBy(round::outcome)
        .isInstanceOf(DifferentVotersException.class)
        .hasMessageContaining("[1]")
        .hasMessageContaining("[1, 2, 3]");
  }

  @Test
  void aVoterOutsideOfTheSetDoesNotCount() {
    VoterSet withoutThree = ALL.without(new BrokerId(3));
    round.add(vote(1, 0, 50, 4, 10, withoutThree));
    round.add(vote(3, 0, 50, 4, 10, ALL));
    assertThat(round.outcome()).as("one of two").isNull();
    round.add(vote(2, 0, 50, 4, 10, withoutThree));
    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.voterSet()).isEqualTo(withoutThree);
  }

  @Test
  void aDamagedVoterCountsOnlyWithALogThatCoversItsLoss() {
    round.add(vote(1, 0, 20, 4, 10, ALL), new LogEnd(4, 50));
    round.add(vote(2, 0, 49, 4, 10, ALL));
    assertThat(round.outcome()).as("entry 50 may be committed").isNull();
    round.add(vote(3, 0, 30, 4, 10, ALL), new LogEnd(4, 50));
    assertThat(round.outcome()).as("also if all have voted").isNull();
    assertThat(round.incompleteVoters()).containsExactly(IDS.get(0), IDS.get(2));

    round.add(vote(2, 0, 50, 4, 10, ALL));
    assertThat(round.outcome()).isNotNull();
  }

  @Test
  void logsThatDamageHasEmptiedAreNoFirstStart() {
    round.add(vote(1, 0, 0, 0, 0, VoterSet.NONE), LogEnd.NOT_EMPTY);
    round.add(vote(2, 0, 0, 0, 0, VoterSet.NONE));
    round.add(vote(3, 0, 0, 0, 0, VoterSet.NONE));

    assertThat(round.outcome()).isNull();
  }

  @Test
  void anOldCopyDoesNotCount() {
    round.add(vote(1, 0, 20, 4, 10, ALL));
    round.add(knowing(vote(2, 0, 40, 4, 10, ALL), stored(1, 21)));
    assertThat(round.outcome()).as("1 and 3 may have committed more").isNull();

    round.add(vote(3, 0, 50, 4, 10, ALL));
    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.stored()).containsExactly(stored(1, 21));
  }

  @Test
  void aClusterThatIsRestoredFromBackupsOfDifferentAgesStartsWithTheNewest() {
    round.add(vote(1, 0, 20, 4, 10, ALL));
    round.add(knowing(vote(2, 0, 40, 4, 10, ALL), stored(1, 39), stored(3, 39)));
    round.add(vote(3, 0, 30, 4, 10, ALL));

    Outcome outcome = round.outcome();
    assertThat(outcome).isNotNull();
    assertThat(outcome.newest().lastIndex()).isEqualTo(40);
    assertThat(outcome.stored()).as("no voter gives up its incarnation").isEmpty();
  }

  @Test
  void anotherSetOfVotersIsNotRefusedWhileAVoteMayBringANewerLog() {
    TreeMap<BrokerId, UUID> others = new TreeMap<>();
    List.of(1, 4, 5).forEach(id -> others.put(new BrokerId(id), new UUID(id, 1)));
    round.add(vote(1, 0, 50, 4, 10, VoterSet.of(others)));

    assertThat(round.outcome()).isNull();
  }

  private static StoredIndex stored(int voter, long index) {
    return new StoredIndex(new VoterId(new BrokerId(voter), new UUID(voter, 1)), index);
  }

  private static VoteResponse knowing(VoteResponse vote, StoredIndex... stored) {
    return new VoteResponse(
        vote.voter(),
        vote.writer(),
        vote.epoch(),
        vote.lastIndex(),
        vote.lastEpoch(),
        vote.committed(),
        vote.voterSet(),
        List.of(stored));
  }

  private static VoterSet voterSet() {
    TreeMap<BrokerId, UUID> incarnations = new TreeMap<>();
    IDS.forEach(id -> incarnations.put(id, new UUID(id.value(), 1)));
    return VoterSet.of(incarnations);
  }

  private static VoteResponse vote(
      int voter, int disk, long lastIndex, int lastEpoch, long committed, VoterSet voterSet) {
    return new VoteResponse(
        new VoterId(new BrokerId(voter), new UUID(voter, disk + 1)),
        WRITER,
        5,
        lastIndex,
        lastEpoch,
        committed,
        voterSet,
        List.of());
  }
}
