package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.IncompleteVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Rejection;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.RepairResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a voter that is far behind, damaged or on an old copy gets entries from other voters. */
class VoterCatchUpTest extends VoterFixture {
  @Test
  void committedEntriesAreFetchedUntilTheTargetIsReached() {
    fill(1, 1);
    assertThat(receive(catchUp(OTHER, 4))).containsExactly(new CommittedEntriesRequest(SELF, 2));

    assertThat(receive(fetched(1, 3))).containsExactly(new CommittedEntriesRequest(SELF, 4));
    assertThat(receive(fetched(5, 5))).as("after a gap").isEmpty();
    assertThat(answer(fetched(4, 4), AppendResponse.class).committed()).isEqualTo(4);

    assertThat(receive(fetched(4, 4))).as("a late copy").isEmpty();
    assertThat(answer(catchUp(OTHER, 4), AppendResponse.class).committed()).isEqualTo(4);
  }

  @Test
  void aFetchIsRepeatedAfterAWhileOrAtAnotherSource() {
    assertThat(receive(catchUp(OTHER, 4))).hasSize(1);
    nowMs += 499;
    assertThat(receive(catchUp(OTHER, 4))).isEmpty();
    nowMs++;
    assertThat(receive(catchUp(OTHER, 4))).hasSize(1);
    assertThat(receive(catchUp(RIVAL.node(), 4))).hasSize(1);
  }

  @Test
  void fetchedEntriesNeverReplaceCommittedOnes() {
    fill(2, 2);

    receive(new CommittedEntriesResponse(OTHER, null, 1, entries(2, 2, 3)));

    assertThat(log.epochAt(2)).isOne();
    assertThat(voter.committed()).isEqualTo(3);
  }

  @Test
  void onlyCommittedEntriesAreServed() {
    fill(1, 0);
    append(2, new LogEnd(1, 1), 3, 2);

    assertThat(
            answer(new CommittedEntriesRequest(OTHER, 1), CommittedEntriesResponse.class).start())
        .isNull();
    assertThat(receive(new CommittedEntriesRequest(OTHER, 2)))
        .containsExactly(new CommittedEntriesResponse(SELF, null, 1, entries(2, 2, 2)));
    assertThat(receive(new CommittedEntriesRequest(OTHER, 3))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 4, 1", "5, 1, 4, 1", "3, 2, 2, 3", "6, 1, 5, 6"})
  void aLogIsReplacedOnlyIfItLacksTheEntryBeforeTheStartOfTheSource(
      long start, int previousEpoch, long lastIndex, long ownStart) {
    fill(4, 1);

    receive(new CommittedEntriesResponse(OTHER, start(start, previousEpoch), 0, List.of()));

    assertThat(voter.committed()).isEqualTo(start - 1);
    assertThat(voter.lastIndex()).isEqualTo(lastIndex);
    assertThat(log.start().index()).isEqualTo(ownStart);
  }

  @Test
  void aStartWithinTheCommittedEntriesChangesNothing() {
    fill(4, 2);

    receive(new CommittedEntriesResponse(OTHER, start(3, 2), 0, List.of()));

    assertThat(voter.lastIndex()).isEqualTo(4);
  }

  @Test
  void aDamagedVoterGetsTheEntriesAfterItsEndOrElseCommittedOnes() {
    startAt(3);
    append(1, new LogEnd(1, 2), 5, 4);

    assertThat(receive(new RepairRequest(OTHER, new LogEnd(1, 2), 2)))
        .containsExactly(new RepairResponse(new LogEnd(1, 2), entries(1, 3, 5)));
    assertThat(receive(new RepairRequest(OTHER, new LogEnd(1, 5), 2))).isEmpty();
    assertThat(receive(new RepairRequest(OTHER, new LogEnd(7, 4), 3)))
        .containsExactly(new CommittedEntriesResponse(SELF, null, 1, entries(1, 4, 4)));
    assertThat(
            answer(new RepairRequest(OTHER, new LogEnd(1, 1), 0), CommittedEntriesResponse.class)
                .start())
        .isNotNull();
  }

  @Test
  void aDamagedVoterReportsItsFormerEndUntilItHasThoseEntriesAgain() throws IOException {
    fill(3, 3);
    Path segment = disk.files().stream().filter(this::isSegment).findFirst().orElseThrow();
    disk.corrupt(segment, 12);
    assertThatThrownBy(voter::verify).isInstanceOf(DamagedJournalException.class);

    voter.repair();
    assertThat(voter.committed()).isZero();
    assertThat(voter.isReadableAt(0)).as("readers have seen more").isFalse();
    assertThat(answer(new VoteRequest(RIVAL, 2), IncompleteVoteResponse.class).flushed())
        .isEqualTo(new LogEnd(1, 3));

    receive(new RepairResponse(new LogEnd(0, 0), entries(1, 1, 1)));
    assertThat(log.end()).as("with its own intact entries").isEqualTo(new LogEnd(1, 3));
    answer(new VoteRequest(RIVAL, 2), VoteResponse.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVoterThatLacksWhatItHadConfirmedBecomesANewIncarnation(boolean catchingUp) {
    fill(2, 2);
    VoterId before = voter.id();
    tell(catchingUp, new StoredIndex(before, 2));
    assertThat(voter.id()).isEqualTo(before);

    tell(catchingUp, new StoredIndex(before, 3));

    assertThat(voter.id()).isNotEqualTo(before);
  }

  @Test
  void aVoteCarriesWhatTheOtherVotersHaveStoredWithTheMembersFirst() {
    VoterId member = new VoterId(OTHER, new UUID(2, 1));
    VoterId outside = new VoterId(new BrokerId(4), new UUID(4, 1));
    VoterId replaced = new VoterId(OTHER, new UUID(2, 0));
    VoterSet voters =
        VoterSet.of(
            new TreeMap<>(Map.of(SELF, voter.id().incarnation(), OTHER, member.incarnation())));
    List<QuorumEntry> entries = List.of(new QuorumEntry(1, 1, Kind.VOTER_SET, voters.encode()));
    receive(new AppendRequest(WRITER, 1, 0, 0, entries, 1, 0, List.of()));

    for (VoterId id : List.of(outside, replaced, voter.id(), member)) {
      tell(false, new StoredIndex(id, 1));
    }

    assertThat(answer(new VoteRequest(RIVAL, 2), VoteResponse.class).stored())
        .containsExactly(new StoredIndex(member, 1), new StoredIndex(outside, 1));
  }

  @Test
  void aRepairKeepsTheIntactCommittedEntriesAndTheEpochOfTheLostOnes() throws IOException {
    fill(1, 0);
    append(1, new LogEnd(1, 1), 2, 2);
    receive(new CommittedEntriesResponse(OTHER, null, 1, entries(3, 3, 3)));
    Path segment = disk.files().stream().filter(this::isSegment).findFirst().orElseThrow();
    disk.corrupt(segment, disk.content(segment).length - 1);

    voter.repair();

    assertThat(voter.committed()).isOne();
    answer(new VoteRequest(RIVAL, 2), Rejection.class);
  }

  private boolean isSegment(Path file) {
    return file.getFileName().toString().endsWith(".entries");
  }

  private void tell(boolean catchingUp, StoredIndex stored) {
    receive(
        catchingUp
            ? new CatchUpRequest(WRITER, 1, OTHER, 0, List.of(stored))
            : new AppendRequest(WRITER, 1, 0, 0, List.of(), 0, 0, List.of(stored)));
  }

  private static CatchUpRequest catchUp(BrokerId source, long target) {
    return new CatchUpRequest(WRITER, 1, source, target, List.of());
  }

  private static CommittedEntriesResponse fetched(long first, long last) {
    return new CommittedEntriesResponse(OTHER, null, 1, entries(1, first, last));
  }
}
