package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.LogTailResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.PreVoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Rejection;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.Resignation;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules by which a voter votes, appends and commits. */
class VoterCoreTest extends VoterFixture {
  /** Else the new voter would miss events whose sequence numbers it knows. */
  @Test
  void aNewVoterWaitsForAllEntriesThatTheSummaryCovers() throws IOException {
    log.restartAt(new LogStart(5, 1, 9, VoterSet.NONE, List.of(new IdState("id", 0, 3))));
    log.append(entries(1, 5, 6), 5);
    voter = newVoter();

    CommittedEntriesResponse response =
        answer(new CommittedEntriesRequest(OTHER, 1), CommittedEntriesResponse.class);

    assertThat(response.entries()).hasSize(1);
    assertThat(response.start()).isNotNull();
    assertThat(response.start().asOf()).isEqualTo(9);
  }

  @Test
  void oneWriterGetsTheVoteOfAnEpochAlsoAcrossAPowerCut() {
    fill(3, 2);
    VoteResponse vote = answer(new VoteRequest(WRITER, 2), VoteResponse.class);
    assertThat(vote.end()).isEqualTo(new LogEnd(1, 3));
    assertThat(vote.committed()).isEqualTo(2);

    restartAfterPowerCut();

    assertThat(answer(new VoteRequest(RIVAL, 2), Rejection.class).currentEpoch()).isEqualTo(2);
    answer(new VoteRequest(WRITER, 1), Rejection.class);
    answer(new VoteRequest(WRITER, 2), VoteResponse.class);
    answer(new VoteRequest(RIVAL, 3), VoteResponse.class);
  }

  @Test
  void aFetchedEntryOfANewerEpochOverridesTheVote() {
    answer(new VoteRequest(WRITER, 2), VoteResponse.class);

    receive(new CommittedEntriesResponse(OTHER, null, 0, entries(3, 1, 1)));

    answer(new VoteRequest(WRITER, 2), Rejection.class);
    answer(new VoteRequest(WRITER, 3), Rejection.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherWriterGetsAPreVoteOnlyAfterTheTimeout(boolean contactByVote) {
    answer(new PreVoteRequest(RIVAL, 1), PreVoteResponse.class);
    if (contactByVote) {
      receive(new VoteRequest(WRITER, 1));
    } else {
      fill(1, 0);
    }

    nowMs += VoterCore.WRITER_TIMEOUT_MS - 1;
    answer(new PreVoteRequest(RIVAL, 2), Rejection.class);
    answer(new PreVoteRequest(WRITER, 2), PreVoteResponse.class);

    nowMs++;
    answer(new PreVoteRequest(RIVAL, 2), PreVoteResponse.class);
    answer(new PreVoteRequest(RIVAL, 1), Rejection.class);
  }

  @Test
  void anotherWriterGetsAPreVoteAtOnceAfterAResignation() {
    fill(1, 0);
    receive(new Resignation(RIVAL));
    answer(new PreVoteRequest(RIVAL, 2), Rejection.class);

    receive(new Resignation(WRITER));

    answer(new PreVoteRequest(RIVAL, 2), PreVoteResponse.class);
  }

  @Test
  void aHeartbeatOfANewerEpochFencesTheOlderWriter() {
    fill(2, 0);
    append(2, new LogEnd(1, 2), 2, 0);

    answer(new AppendRequest(RIVAL, 1, 2, 1, entries(1, 3, 3), 0, 0, List.of()), Rejection.class);
    answer(new CatchUpRequest(RIVAL, 1, OTHER, 9, List.of()), Rejection.class);
    assertThat(voter.lastIndex()).isEqualTo(2);
  }

  @Test
  void entriesAreAppendedOnlyAfterAnEqualEntry() {
    fill(2, 0);

    assertThat(append(2, new LogEnd(1, 3), 4, 0).accepted()).as("a gap").isFalse();
    assertThat(append(2, new LogEnd(2, 2), 3, 3).accepted()).as("another epoch").isFalse();
    assertThat(voter.committed()).isZero();
    assertThat(append(2, new LogEnd(1, 2), 4, 0).matched()).isEqualTo(4);
  }

  @Test
  void confirmedEntriesSurviveAPowerCutAndAreNotTakenForCommitted() {
    fill(2, 0);
    append(1, new LogEnd(1, 2), 4, 4);

    restartAfterPowerCut();

    assertThat(voter.lastIndex()).isEqualTo(4);
    assertThat(voter.committed()).as("those before the last write").isEqualTo(2);
  }

  @Test
  void entriesAfterTheComparedOnesAreNotCommitted() {
    fill(4, 0);

    assertThat(append(2, new LogEnd(1, 2), 2, 4).committed()).isEqualTo(2);
    assertThat(voter.isReadableAt(2)).isTrue();
    assertThat(voter.isReadableAt(3)).isFalse();
  }

  @Test
  void aRepeatedRequestRemovesNothingAndAConflictRemovesTheRest() {
    fill(4, 1);
    append(1, new LogEnd(0, 0), 2, 1);
    append(1, new LogEnd(1, 3), 4, 1);
    assertThat(log.end()).isEqualTo(new LogEnd(1, 4));

    append(2, new LogEnd(1, 1), 2, 1);

    assertThat(log.end()).isEqualTo(new LogEnd(2, 2));
  }

  @Test
  void aRepeatedRequestForTheLastCommittedEntryIsAccepted() {
    fill(2, 2);

    assertThat(append(1, new LogEnd(1, 1), 2, 2).accepted()).isTrue();
  }

  @Test
  void aCommittedEntryIsNeverReplaced() {
    fill(2, 2);

    assertThatThrownBy(() -> append(2, new LogEnd(1, 1), 2, 2))
        .hasMessageContaining("would replace a committed one");
    assertThat(log.end()).isEqualTo(new LogEnd(1, 2));
  }

  @Test
  void deletedEntriesMatchAndTheOneBeforeTheStartIsCompared() {
    startAt(5);

    assertThat(append(2, new LogEnd(2, 4), 5, 0).accepted()).isFalse();
    answer(
        new AppendRequest(WRITER, 2, 2, 1, entries(1, 3, 5), 0, 0, List.of()),
        AppendResponse.class);
    assertThat(log.end()).isEqualTo(new LogEnd(1, 5));
  }

  @Test
  void onlyTheWriterWithTheVoteReadsTheTail() {
    fill(1, 0);
    append(2, new LogEnd(1, 1), 3, 0);
    receive(new VoteRequest(RIVAL, 3));

    answer(new LogTailRequest(WRITER, 3, 1), Rejection.class);
    answer(new LogTailRequest(RIVAL, 2, 1), Rejection.class);
    assertThat(receive(new LogTailRequest(RIVAL, 3, 4))).isEmpty();
    assertThat(answer(new LogTailRequest(RIVAL, 3, 1), LogTailResponse.class).entries()).hasSize(3);
    assertThat(answer(new LogTailRequest(RIVAL, 3, 2), LogTailResponse.class).previousEpoch())
        .isOne();
    assertThat(answer(new LogTailRequest(RIVAL, 3, 3), LogTailResponse.class).entries()).hasSize(1);
  }

  @Test
  void committedEventsAreReadable() throws IOException {
    ByteBuffer command =
        new WriteEvents("id", List.of(new Event(1, ByteBuffer.allocate(3)))).encode();
    List<QuorumEntry> entries = List.of(new QuorumEntry(1, 1, Kind.WHOLE, command));

    receive(new AppendRequest(WRITER, 1, 0, 0, entries, 0, 0, List.of()));
    assertThat(voter.events("id", 1, 1, 10, 1_000)).isEmpty();

    append(1, new LogEnd(1, 1), 1, 1);
    assertThat(voter.events("id", 1, 1, 10, 1_000)).hasSize(1);
  }

  @Test
  void onlyCommittedEntriesAreDeleted() throws IOException {
    log.close();
    log = openLog(1);
    voter = newVoter();
    fill(1, 0);
    append(1, new LogEnd(1, 1), 2, 0);
    append(1, new LogEnd(1, 2), 3, 0);
    assertThat(log.start().index()).isOne();

    append(1, new LogEnd(1, 3), 3, 3);

    assertThat(log.start().index()).isGreaterThan(1);
  }

  @Test
  void aHeartbeatWritesNothing() {
    fill(1, 1);
    disk.beforeChange(() -> fail("the disk was changed"));

    assertThat(append(1, new LogEnd(1, 1), 1, 1).accepted()).isTrue();
  }
}
