package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.ElectionRound.Outcome;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CatchUpRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Reader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The rules by which entries count, one by one: epoch 5 of a writer on node 1 that found entries 1
 * to 10, of which 8 are known to be committed and the last two are of epoch 3.
 */
class WriterEpochTest {
  private static final int EPOCH = 5;
  private static final WriterId WRITER = new WriterId(new BrokerId(1), new UUID(0, 1));
  private static final List<BrokerId> IDS =
      List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));

  private final List<QuorumMessage> sent = new ArrayList<>();
  private final Map<BrokerId, QuorumMessage> lastSent = new HashMap<>();
  private WriterEpoch writerEpoch = writerEpoch(List.of());

  @Test
  void anEntryOfAnEarlierEpochIsNotCommittedByAMajority() {
    accept(1, 10);
    accept(2, 10);
    assertThat(writerEpoch.committed()).isEqualTo(8);
    accept(1, 11);
    assertThat(writerEpoch.committed()).isEqualTo(8);
    accept(2, 11);
    assertThat(writerEpoch.committed()).as("with the first of this epoch").isEqualTo(11);
  }

  @Test
  void oneVoterTwiceIsNoMajority() {
    accept(1, 11);
    accept(1, 11);
    assertThat(writerEpoch.committed()).isEqualTo(8);
  }

  @Test
  void aDiskOutsideOfTheVoterSetDoesNotCount() {
    answer(2, incarnation(2, 7), true, 11, 5_000);
    accept(1, 11);
    assertThat(writerEpoch.committed()).isEqualTo(8);
    accept(3, 11);
    assertThat(writerEpoch.committed()).isEqualTo(11);
  }

  @Test
  void aNewDiskIsAddedAfterTheRemovalOfTheOldOneIsCommitted() {
    accept(1, 11);
    accept(3, 11);
    answer(2, incarnation(2, 7), false, 0, 5_000);
    answer(1, incarnation(1, 0), true, 11, 5_000);
    answer(3, incarnation(3, 0), true, 11, 5_000);
    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).isNull();
    answer(2, incarnation(2, 7), true, 12, 5_000);
    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).as("not yet").isNull();
    answer(1, incarnation(1, 0), true, 12, 5_000);
    answer(3, incarnation(3, 0), true, 12, 5_000);
    answer(2, incarnation(2, 7), true, 12, 5_000);
    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).isEqualTo(incarnation(2, 7));
  }

  @Test
  void aRemovedVoterDoesNotCountForItsRemoval() {
    assertThatThrownBy(() -> change(3, false)).hasMessageContaining("latest voter change");
    accept(1, 11);
    accept(3, 11);
    VoterChange removal = new VoterChange(new BrokerId(3), incarnation(3, 0), false);
    assertThatThrownBy(() -> writerEpoch.change(removal, 10_000, 60_000))
        .as("without responses")
        .hasMessageContaining("of the remaining voters [1, 2] are responding");
    accept(2, 11);
    assertThatThrownBy(() -> change(3, true)).hasMessageContaining("already part of the set");
    CompletableFuture<Long> removed = change(3, false);
    accept(1, 12);
    accept(3, 12);
    assertThat(removed).as("one of two").isNotDone();
    accept(2, 12);
    assertThat(removed).isCompletedWithValue(12L);
    assertThat(writerEpoch.voterSet().ids()).doesNotContain(new BrokerId(3));
    assertThatThrownBy(() -> change(2, false)).hasMessageContaining("one at a time");

    accept(3, 10);
    CompletableFuture<Long> added = change(3, true);
    accept(1, 13);
    assertThat(added).as("one of three").isNotDone();
    accept(3, 13);
    assertThat(added).isCompletedWithValue(13L);
  }

  /** Otherwise an old copy could fetch a part of what it had confirmed, and pass for intact. */
  @Test
  void aVoterThatIsBeingRemovedStillLearnsWhatItHadConfirmed() {
    accept(1, 11);
    accept(2, 11);
    accept(3, 11);
    var _ = change(3, false);
    accept(1, 12);
    sent.clear();

    answer(3, incarnation(3, 0), false, 11, 0);

    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            AppendRequest.class,
            request ->
                assertThat(request.stored())
                    .containsExactly(
                        new StoredIndex(new VoterId(new BrokerId(3), incarnation(3, 0)), 11)));
  }

  @Test
  void onlyThePresentDiskIsRemoved() {
    accept(1, 11);
    accept(2, 11);
    VoterChange former = new VoterChange(new BrokerId(3), incarnation(3, 7), false);
    assertThatThrownBy(() -> writerEpoch.change(former, 0, 60_000))
        .hasMessageContaining("Cannot remove voter 3");
  }

  private CompletableFuture<Long> change(int voter, boolean added) {
    return writerEpoch.change(
        new VoterChange(new BrokerId(voter), incarnation(voter, 0), added), 0, 60_000);
  }

  @Test
  void aReadWaitsForALaterRoundOfHeartbeats() {
    accept(1, 11);
    accept(2, 11);
    CompletableFuture<Confirmed> done = new CompletableFuture<>();
    writerEpoch.confirm(new Reader(Long.MAX_VALUE, done), 0);
    accept(1, 11);
    accept(2, 11);
    assertThat(done).as("answers to what was sent before").isNotDone();
    accept(1, 11, 1);
    assertThat(done).isNotDone();
    accept(3, 10, 1);
    assertThat(done).isCompletedWithValue(new Confirmed(EPOCH, 11));
  }

  @Test
  void aVoterWithoutResponsesGetsOnlyHeartbeats() {
    var _ = writerEpoch.append(ByteBuffer.allocate(1_000), 0, 60_000);
    accept(1, 12);
    accept(2, 12);
    sent.clear();
    writerEpoch.tick(10_000);
    assertThat(sent)
        .filteredOn(message -> message instanceof AppendRequest)
        .isNotEmpty()
        .allSatisfy(message -> assertThat(((AppendRequest) message).entries()).isEmpty());
  }

  @Test
  void aVoterThatHasLostConfirmedEntriesGetsThemAgain() {
    accept(2, 11);
    writerEpoch.tick(0);
    sent.clear();

    answer(2, incarnation(2, 0), false, 11, 0);

    assertThat(sent)
        .filteredOn(AppendRequest.class::isInstance)
        .anySatisfy(message ->
            assertThat(((AppendRequest) message).entries())
                .extracting(QuorumEntry::index)
                .containsExactly(9L, 10L, 11L));
    accept(1, 11);
    assertThat(writerEpoch.committed()).isEqualTo(8);
  }

  @Test
  void aCommandIsSentAtOnceAndCompletesWhenAMajorityHasIt() {
    assertThat(writerEpoch.epoch()).isEqualTo(EPOCH);
    assertThat(writerEpoch.foundIndex()).isEqualTo(10);
    settle(0);
    assertThat(writerEpoch.isQuiet()).isTrue();

    CompletableFuture<Long> done = writerEpoch.append(ByteBuffer.allocate(1), 0, 60_000);
    assertThat(writerEpoch.lastIndex()).isEqualTo(12);
    assertThat(appendTo(2).previousIndex()).isEqualTo(11);
    assertThat(appendTo(2).entries()).extracting(QuorumEntry::index).containsExactly(12L);
    accept(1, 12);
    assertThat(done).isNotDone();

    accept(2, 12);
    assertThat(done).isCompletedWithValue(12L);
    assertThat(writerEpoch.isQuiet()).as("requests are pending").isFalse();
  }

  @Test
  void aReadAndAVoterChangeAreSentAtOnce() {
    settle(0);
    writerEpoch.confirm(new Reader(60_000, new CompletableFuture<>()), 0);
    assertThat(appendTo(2).round()).isOne();
    for (int voter = 1; voter <= 3; voter++) {
      respond(voter, true, 11, 11, 1, 0);
    }
    assertThat(writerEpoch.isQuiet()).isTrue();

    var _ = change(3, false);

    assertThat(appendTo(2).entries()).extracting(QuorumEntry::kind).containsExactly(Kind.VOTER_SET);
  }

  @Test
  void onlyTheLocalVoterLearnsOfACommitBeforeTheNextHeartbeat() {
    writerEpoch.tick(0);
    accept(1, 11);
    lastSent.clear();

    accept(2, 11);

    assertThat(lastSent).containsOnlyKeys(new BrokerId(1));
    assertThat(appendTo(1).committed()).isEqualTo(11);
  }

  @Test
  void heartbeatsAndRetriesAreSentWhenTheyAreDue() {
    settle(50_000);
    writerEpoch.tick(50_000 + WriterEpoch.HEARTBEAT_MS - 1);
    assertThat(lastSent).isEmpty();

    long nowMs = 50_000 + WriterEpoch.HEARTBEAT_MS;
    writerEpoch.tick(nowMs);
    assertThat(lastSent).hasSize(3);

    lastSent.clear();
    var _ = writerEpoch.append(ByteBuffer.allocate(1), nowMs, 99_000);
    writerEpoch.tick(nowMs + WriterEpoch.RETRY_MS - 1);
    assertThat(lastSent).isEmpty();
    writerEpoch.tick(nowMs + WriterEpoch.RETRY_MS);
    assertThat(appendTo(2).entries()).hasSize(1);

    writerEpoch.tick(nowMs + 2_000);
    assertThat(appendTo(2).entries()).as("unreachable since the first request").isEmpty();
  }

  @Test
  void commandsAndReadsFailAtTheirDeadline() {
    CompletableFuture<Long> command = writerEpoch.append(ByteBuffer.allocate(1), 0, 1_000);
    CompletableFuture<Long> later = writerEpoch.append(ByteBuffer.allocate(1), 0, 9_000);
    Reader reader = new Reader(1_000, new CompletableFuture<>());
    writerEpoch.confirm(reader, 0);
    writerEpoch.tick(999);
    assertThat(command).isNotDone();
    assertThat(writerEpoch.isStalled()).isFalse();

    writerEpoch.tick(1_000);
    assertThat(command).isCompletedExceptionally();
    assertThat(reader.done()).isCompletedExceptionally();
    assertThat(writerEpoch.isStalled()).isTrue();

    accept(1, 13);
    accept(2, 13);
    assertThat(later).isCompletedWithValue(13L);
  }

  @Test
  void theEndOfTheEpochFailsCommandsAndHandsOnReads() {
    CompletableFuture<Long> command = writerEpoch.append(ByteBuffer.allocate(1), 0, 1_000);
    Reader reader = new Reader(1_000, new CompletableFuture<>());
    writerEpoch.confirm(reader, 0);

    assertThat(writerEpoch.end("replaced")).containsExactly(reader);
    assertThat(command).isCompletedExceptionally();

    for (int voter = 1; voter <= 3; voter++) {
      respond(voter, true, 12, 12, 1, 0);
    }
    assertThat(reader.done()).as("the next epoch confirms it").isNotDone();
  }

  @Test
  void aVoterThatLacksEntriesNoLongerInMemoryFetchesThemFromTheVoterWithTheMost() {
    settle(0);
    respond(3, false, 0, 2, 0, 0);
    assertThat(catchUpOf(3).source()).as("the local one among equals").isEqualTo(new BrokerId(1));
    assertThat(catchUpOf(3).target()).isEqualTo(11);

    respond(1, true, 11, 10, 0, 0);
    respond(3, false, 0, 2, 0, 0);
    assertThat(catchUpOf(3).source()).isEqualTo(new BrokerId(2));

    writerEpoch.tick(WriterEpoch.RETRY_MS);
    assertThat(catchUpOf(3).source()).as("in a retry").isEqualTo(new BrokerId(2));
  }

  @Test
  void aCatchUpIsNotRequestedAgainBeforeItsRetryIsDue() {
    settle(0);
    respond(3, false, 0, 2, 0, 0);
    sent.clear();

    writerEpoch.tick(1);

    assertThat(sent).noneMatch(CatchUpRequest.class::isInstance);
  }

  @Test
  void theOnlyVoterHasNoSourceToCatchUpFrom() {
    writerEpoch = writerEpoch(IDS.subList(0, 1), List.of());

    respond(1, false, 0, 0, 0, 0);
    writerEpoch.tick(WriterEpoch.RETRY_MS);

    assertThat(sent).noneMatch(CatchUpRequest.class::isInstance);
  }

  @Test
  void entriesLeaveTheMemoryWhenAllVotersHaveThemAndOneHasCommittedThem() {
    settle(0);

    respond(3, false, 0, 10, 0, 0);

    assertThat(lastSent.get(new BrokerId(3))).isInstanceOf(CatchUpRequest.class);
  }

  @Test
  void aVoterIsCaughtUpWhenItHasTheLastEntry() {
    respond(2, true, 10, 8, 0, 5);
    respond(3, true, 11, 8, 0, 5);

    assertThat(writerEpoch.voters())
        .filteredOn(voter -> voter.caughtUpMs == 5)
        .extracting(VoterProgress::id)
        .containsExactly(new BrokerId(3));
  }

  @Test
  void aNewlyNamedVoterGetsHeartbeats() {
    BrokerId added = new BrokerId(4);

    writerEpoch.votersAre(Stream.concat(IDS.stream(), Stream.of(added)).toList());
    writerEpoch.tick(0);

    assertThat(lastSent).containsKey(added);
  }

  @Test
  void theEvidenceOfTheElectionReachesTheVotersUnlessItIsOfAReplacedDisk() {
    StoredIndex present = new StoredIndex(new VoterId(new BrokerId(2), incarnation(2, 0)), 7);
    StoredIndex replaced = new StoredIndex(new VoterId(new BrokerId(2), incarnation(2, 9)), 7);
    writerEpoch = writerEpoch(List.of(present, replaced));

    accept(1, 10);

    assertThat(appendTo(2).stored()).contains(present).doesNotContain(replaced);
  }

  @Test
  void anotherDiskOfAVoterIsBelievedOnlyAfterASilenceAndTheFormerOneNeverAgain() {
    settle(50_000);
    answer(2, incarnation(2, 7), false, 0, 50_999);
    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).isEqualTo(incarnation(2, 0));

    answer(2, incarnation(2, 7), false, 0, 51_000);
    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).isNull();

    writerEpoch.tick(60_000);
    assertThat(appendTo(2).stored())
        .contains(new StoredIndex(new VoterId(new BrokerId(2), incarnation(2, 0)), Long.MAX_VALUE));
    answer(2, incarnation(2, 0), true, 12, 70_000);
    assertThat(writerEpoch.voters()).noneMatch(voter -> voter.matched == 12);
  }

  @Test
  void aLostDiskStaysInTheVoterSetUntilAMajorityOfTheOthersResponds() {
    settle(50_000);
    respond(1, true, 11, 11, 0, 52_000);

    answer(2, incarnation(2, 7), false, 0, 52_000);

    assertThat(writerEpoch.voterSet().incarnationOf(new BrokerId(2))).isEqualTo(incarnation(2, 0));
    writerEpoch.tick(60_000);
    assertThat(appendTo(2).stored()).noneMatch(stored -> stored.index() == Long.MAX_VALUE);
  }

  @Test
  void thoseWhoHaveVotedGetEntriesWithTheFirstRequest() {
    writerEpoch.tick(0);

    assertThat(appendTo(2).entries()).isNotEmpty();
  }

  /** All voters have all entries and know that they are committed. */
  private void settle(long nowMs) {
    writerEpoch.tick(nowMs);
    for (int voter : new int[] {1, 2, 3, 1}) {
      respond(voter, true, 11, 11, 0, nowMs);
    }
    lastSent.clear();
  }

  private AppendRequest appendTo(int voter) {
    return (AppendRequest) Objects.requireNonNull(lastSent.get(new BrokerId(voter)));
  }

  @Test
  void votersThatHaveAllLostEntriesAreSentToEachOtherInTurn() {
    for (int voter = 1; voter <= 3; voter++) {
      respond(voter, false, 0, 0, 0, 0);
    }

    writerEpoch.tick(WriterEpoch.RETRY_MS);
    BrokerId first = catchUpOf(3).source();
    writerEpoch.tick(2 * WriterEpoch.RETRY_MS);

    assertThat(List.of(first, catchUpOf(3).source()))
        .containsExactlyInAnyOrder(IDS.get(0), IDS.get(1));
  }

  @Test
  void lateResponsesToRetriesDoNotMultiplyTheNextEntries() {
    accept(2, 10);
    sent.clear();

    accept(2, 10);
    accept(2, 10);

    assertThat(sent).isEmpty();
  }

  private CatchUpRequest catchUpOf(int voter) {
    return (CatchUpRequest) Objects.requireNonNull(lastSent.get(new BrokerId(voter)));
  }

  private void respond(
      int voter, boolean accepted, long matched, long committed, long round, long nowMs) {
    VoterId id = new VoterId(new BrokerId(voter), incarnation(voter, 0));
    writerEpoch.onAppendResponse(
        new AppendResponse(id, WRITER, EPOCH, accepted, matched, committed, round), nowMs);
  }

  private WriterEpoch writerEpoch(List<StoredIndex> stored) {
    return writerEpoch(IDS, stored);
  }

  private WriterEpoch writerEpoch(List<BrokerId> ids, List<StoredIndex> stored) {
    TreeMap<BrokerId, UUID> incarnations = new TreeMap<>();
    ids.forEach(id -> incarnations.put(id, incarnation(id.value(), 0)));
    VoterSet voterSet = VoterSet.of(incarnations);
    List<VoteResponse> votes =
        ids.stream()
            .map(id ->
                new VoteResponse(
                    new VoterId(id, incarnation(id.value(), 0)),
                    WRITER,
                    EPOCH,
                    10,
                    3,
                    8,
                    voterSet,
                    List.of()))
            .toList();
    WriterLog log = new WriterLog(QuorumLimits.DEFAULT, 8, 2);
    log.add(new QuorumEntry(9, 3, Kind.WHOLE, ByteBuffer.allocate(1)));
    log.add(new QuorumEntry(10, 3, Kind.WHOLE, ByteBuffer.allocate(1)));
    return new WriterEpoch(
        WRITER,
        ids,
        EPOCH,
        (to, message) -> {
          sent.add(message);
          lastSent.put(to, message);
        },
        new Outcome(votes.get(0), 8, voterSet, votes, stored),
        log,
        0);
  }

  private void accept(int voter, long matched) {
    accept(voter, matched, 0);
  }

  private void accept(int voter, long matched, long round) {
    writerEpoch.onAppendResponse(
        new AppendResponse(
            new VoterId(new BrokerId(voter), incarnation(voter, 0)),
            WRITER,
            EPOCH,
            true,
            matched,
            8,
            round),
        0);
  }

  private void answer(int voter, UUID incarnation, boolean accepted, long matched, long nowMs) {
    writerEpoch.onAppendResponse(
        new AppendResponse(
            new VoterId(new BrokerId(voter), incarnation), WRITER, EPOCH, accepted, matched, 8, 0),
        nowMs);
  }

  private static UUID incarnation(int voter, int disk) {
    return new UUID(voter, disk + 1);
  }
}
