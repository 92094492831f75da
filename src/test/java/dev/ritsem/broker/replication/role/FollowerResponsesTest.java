package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.RemoteStarts;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a follower in leader epoch 3 does with each kind of response. */
class FollowerResponsesTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final int EPOCH = 3;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final Log log = open(disk, OpenState.UNKNOWN);
  private final RecordingOwner owner = new RecordingOwner();
  private final FollowerLink link = new FollowerLink();
  private FollowerRole following = follow(log);

  @Test
  void thePauseAfterRefusalsGrows() {
    for (int i = 0; i < 2; i++) {
      respond(
          new FollowerFetchResponse.Refused(ID.topicId(), 0, EPOCH, ErrorCode.FENCED_LEADER_EPOCH));
      following.flushed();
      assertThat(link.take()).isNull();
      following.timeReached();
    }

    assertThat(owner.wakeUps()).containsExactly(20L, 40L);
    assertThat(owner.takeFlush()).isFalse();
  }

  @Test
  void aDamagedRemoteStartIsRequestedAgainAfterAPause() {
    respond(restart(new RemoteStart(0, 9, ByteBuffer.allocate(3))));

    assertThat(owner.takeTruncation()).isNull();
    assertThat(owner.wakeUps()).hasSize(1);
  }

  @Test
  void anEmptyLogContinuesAfterTheRemoteRecords() {
    respond(restart(RemoteStarts.of(0, 9)));
    truncate();

    assertThat(link.take()).extracting(FollowerFetchRequest::fetchOffset).isEqualTo(9L);
  }

  @Test
  void localRecordsAreGivenUpBeforeARestartRemovesThem() {
    log.appendAsLeader(Batches.of("a"), 1);
    log.flush();
    respond(restart(RemoteStarts.of(0, 9)));

    truncate();
    assertThat(log.view().logEndOffset()).isOne();
    assertThat(log.integrity().manifest().flushedOffset())
        .as("so that an interruption does not look like a loss")
        .isZero();

    truncate();
    assertThat(link.take()).extracting(FollowerFetchRequest::fetchOffset).isEqualTo(9L);
  }

  @Test
  void theJournalHasTheLeadersLogStartOffsetBeforeALogIsReplaced() {
    log.appendAsLeader(Batches.of("a"), 1);
    log.flush();
    respond(diverging(LeaderEpoch.NONE.value(), 1));

    truncate();
    assertThat(log.view().sizeInBytes()).isPositive();
    assertThat(log.integrity().manifest().logStartOffset())
        .as("so that an interruption does not look like a loss")
        .isOne();

    truncate();
    assertThat(log.view().sizeInBytes()).isZero();
    assertThat(link.take()).extracting(FollowerFetchRequest::fetchOffset).isEqualTo(1L);
  }

  @Test
  void aRestartPausesWhileLocalRecordsHaveNoVerifiedCopy() {
    commit(0);

    respond(restart(RemoteStarts.of(0, 9)));

    assertThat(link.take()).isNull();
    assertThat(owner.wakeUps()).hasSize(1);
  }

  @Test
  void recordsThatOverlapTheLogEndTheRole() {
    commit(1, 1);
    RecordsSlice first = log.view().read(0, 1, true, 2).records();

    assertThatThrownBy(() ->
            respond(new FollowerFetchResponse.Records(ID.topicId(), 0, EPOCH, 2, 0, 2, first)))
        .hasMessageContaining("cannot be applied");
  }

  @Test
  void readersAreWokenByANewHighWatermarkAndByATruncation() {
    log.appendAsLeader(Batches.of("a"), 1);
    log.appendAsLeader(Batches.of("b"), 1);
    respond(progress(1));
    assertThat(owner.takeViewChange()).isTrue();

    respond(diverging(1, 1));
    owner.takeViewChange();
    truncate();

    assertThat(owner.takeViewChange()).isTrue();
    assertThat(log.view().logEndOffset()).as("exactly the committed records").isOne();
  }

  @Test
  void recordsThatWereCommittedSinceTheRequestNeedNoComparison() {
    commit(1);

    respond(diverging(-1, 1));

    assertThat(owner.takeTruncation()).isNull();
    assertThat(Batches.values(log.view())).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"0, 3", "2, 3", "3, 1"})
  void onlyCommittedRecordsFromBeforeAnUncleanElectionAreGivenUp(int uncleanEpoch, long end) {
    commit(1, 2);
    log.appendAsLeader(Batches.of("uncommitted"), EPOCH);
    following.assigned(uncleanEpoch, null);

    respond(diverging(1, 1));
    Optional.ofNullable(owner.takeTruncation()).ifPresent(Runnable::run);

    assertThat(log.view().logEndOffset()).isEqualTo(end);
  }

  @Test
  void committedRecordsWithoutAnEpochAreKept() {
    commit(-1, -1);

    respond(diverging(-1, 1));

    assertThat(owner.takeTruncation()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
  void anOperatorMustHaveAcceptedTheLossOfDivergedRecords(
      boolean accepted, boolean reportedDiverged, boolean truncates) {
    commit(1, 1);
    following.assigned(0, report(2, 0, reportedDiverged ? new OffsetRange(1, 2) : null, accepted));

    respond(diverging(1, 1));

    assertThat(owner.takeTruncation() != null).isEqualTo(truncates);
  }

  @Test
  void flushedRecordsThatTheLeaderCannotVerifyAreReleasedBeforeTheyAreSetAside() {
    commit(0);
    log.appendAsLeader(Batches.of("uncommitted"), 0);
    log.flush();

    respond(new FollowerFetchResponse.Unverifiable(ID.topicId(), 0, EPOCH));
    truncate();

    assertThat(log.integrity().manifest().flushedOffset()).isOne();
    assertThat(log.view().logEndOffset()).as("until that is journaled").isEqualTo(2);
    truncate();
    assertThat(log.view().logEndOffset()).isOne();
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
  }

  @Test
  void aCompactedLeaderThatContinuesAtTheHighWatermarkHasLostNothing() {
    following.reconfigure(log.config().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    commit(0, 1);

    respond(diverging(0, 2));
    truncate();

    assertThat(log.view().logEndOffset()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 12, false, true",
    "compact, 12, true, false",
    "compact, 11, false, false",
    "delete, 12, false, false"
  })
  void aCompactedLogWithoutABatchAtTheDisputedOffsetsStartsOver(
      String policy, long nextBatch, boolean isSuspect, boolean startsOver) throws IOException {
    log.reconfigure(log.config().with(TopicSettings.CLEANUP_POLICY, List.of(policy)));
    following.reconfigure(log.config());
    commit(0);
    ByteBuffer misplaced = log.view().read(0, 1, true, 1).records().toByteBuffer();
    RecordBatch.at(misplaced, 0).assign(nextBatch, 0);
    log.appendAsFollower(misplaced);
    log.advanceHighWatermark(12);
    if (isSuspect) {
      log.integrity().suspect(0);
    }

    respond(diverging(0, 8));
    Optional.ofNullable(owner.takeTruncation()).ifPresent(Runnable::run);

    assertThat(log.view().logEndOffset()).isEqualTo(startsOver ? 0 : nextBatch + 1);
    assertThat(log.integrity().diverged()).isEqualTo(startsOver ? null : new OffsetRange(8, 12));
  }

  @Test
  void aDivergenceEndsWithAMatchingResponseOrWithTheRole() {
    commit(1, 1);
    respond(diverging(1, 1));
    respond(progress(2));
    assertThat(log.integrity().diverged()).isNull();

    respond(diverging(1, 1));
    following.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker leads");
    assertThat(log.integrity().diverged()).isNull();
    assertThat(link.isCancelled()).isTrue();
  }

  /** An election would take it for proof that the leader's later records were never committed. */
  @Test
  void aShortLogIsNotCompleteAtTheOldHighWatermarkOfANewLeader() {
    Log lost = open(new OpenState(false, 0, 0, 5));
    link.take();
    following = follow(lost);
    following.assigned(0, report(0, 5, null, false));

    respond(new FollowerFetchResponse.Records(ID.topicId(), 0, EPOCH, 0, 0, 5, RecordsSlice.EMPTY));

    assertThat(lost.integrity().isShort()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShortLogIsCompleteWhenTheControllerKnowsAndTheLeaderHasNoMore(boolean reportFirst) {
    Log lost = open(new OpenState(false, 0, 0, 5));
    link.take();
    following = follow(lost);
    List<Runnable> steps =
        List.of(() -> following.assigned(0, report(0, 5, null, false)), () -> respond(progress(0)));

    steps.get(reportFirst ? 0 : 1).run();
    assertThat(lost.integrity().isShort()).isTrue();

    steps.get(reportFirst ? 1 : 0).run();
    assertThat(lost.integrity().isShort()).isFalse();
  }

  @Test
  void aLeaderComparesUncommittedRecordsOfTheEpochAtItsLogStart() {
    commit(1, 1);
    log.deleteRecordsBefore(1);
    FollowerFetchRequest request = new FollowerFetchRequest(ID.topicId(), 0, EPOCH, 1, 1, 0, 100);

    assertThat(FollowerLink.responseTo(request, log.view(), 0))
        .as("without a byte to spare")
        .isEqualTo(
            new FollowerFetchResponse.Records(ID.topicId(), 0, EPOCH, 2, 1, 2, RecordsSlice.EMPTY));
  }

  @ParameterizedTest
  @CsvSource({"3, 0, false", "3, 1, true", "2, 0, true"})
  void recordsThatAreCommittedOrOfAnEarlierLeaderAreMarkedAsCopies(
      int epoch, long highWatermark, boolean isCopy) {
    Log leaders = open(OpenState.UNKNOWN);
    leaders.appendAsLeader(Batches.of("a"), epoch);
    RecordsSlice records = leaders.view().read(0, 1, true, 1).records();

    respond(
        new FollowerFetchResponse.Records(
            ID.topicId(), 0, EPOCH, highWatermark, 0, highWatermark, records));

    assertThat(log.copyMark().exists()).isEqualTo(isCopy);
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void withoutMemoryOrDiskSpaceOnlyTheOffsetsAreFollowed(boolean hasMemory, boolean hasRoom) {
    log.appendAsLeader(Batches.of("a"), EPOCH);
    Log leaders = open(OpenState.UNKNOWN);
    leaders.appendAsLeader(Batches.of("a"), EPOCH);
    leaders.appendAsLeader(Batches.of("b"), EPOCH);
    RecordsSlice second = leaders.view().read(1, 1, true, 2).records();
    owner.setHasMemory(hasMemory);
    owner.setHasRoom(hasRoom);

    respond(new FollowerFetchResponse.Records(ID.topicId(), 0, EPOCH, 1, 1, 2, second));

    assertThat(log.view().logEndOffset()).isOne();
    assertThat(log.view().logStartOffset()).isOne();
    assertThat(link.take()).isNull();
    assertThat(owner.wakeUps()).hasSize(1);
  }

  @Test
  void aResponseWithoutRecordsNeedsNeitherMemoryNorDiskSpace() {
    owner.setHasMemory(false);
    owner.setHasRoom(false);

    respond(progress(0));

    assertThat(owner.wakeUps()).as("pauses").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "3, false"})
  void unverifiableRecordsAreSpareUnlessAnUncleanLeaderMayLackThem(
      int uncleanEpoch, boolean isSpare) throws IOException {
    commit(0);
    log.appendAsLeader(Batches.of("uncommitted"), 0);
    following.assigned(uncleanEpoch, null);

    respond(new FollowerFetchResponse.Unverifiable(ID.topicId(), 0, EPOCH));
    truncate();

    assertThat(setAsideAsSpare()).isEqualTo(isSpare);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "3, false"})
  void recordsOfCompactedEpochsAreSpareUnlessAnUncleanLeaderMayLackThem(
      int uncleanEpoch, boolean isSpare) throws IOException {
    following.reconfigure(log.config().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    commit(0, 1);
    following.assigned(uncleanEpoch, null);

    respond(diverging(0, 2));
    truncate();

    assertThat(setAsideAsSpare()).isEqualTo(isSpare);
  }

  @Test
  void aDoubtfulLogGivesUpDamagedRecordsAtWhichItDiverges() throws IOException {
    commit(1);
    log.roll();
    commit(1);
    log.roll();
    disk.corrupt(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG), RecordBatch.HEADER_BYTES);
    TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false));
    log.integrity().doubtEnd();

    respond(diverging(1, 1));
    truncate();

    assertThat(log.view().logEndOffset()).isOne();
    assertThat(setAsideAsSpare()).isFalse();
  }

  @Test
  void aLogThatEndsAtTheRemoteRecordsDoesNotReleaseItsOwnBeforeTheRestart() {
    log.appendAsLeader(Batches.of("a"), 1);
    log.flush();

    respond(restart(RemoteStarts.of(0, 1)));
    truncate();

    assertThat(link.take()).extracting(FollowerFetchRequest::fetchOffset).isEqualTo(1L);
  }

  private boolean setAsideAsSpare() throws IOException {
    List<Path> directories = log.integrity().takeAsideDirectories();
    assertThat(directories).hasSize(1);
    return SetAsideRecords.isSpare(disk, directories.getFirst());
  }

  /** Appends and commits one record in each of these leader epochs. */
  private void commit(int... epochs) {
    for (int epoch : epochs) {
      log.appendAsLeader(Batches.of("committed"), epoch);
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private void respond(FollowerFetchResponse response) {
    link.take();
    following.responded(response);
  }

  private void truncate() {
    Objects.requireNonNull(owner.takeTruncation()).run();
    following.truncated();
  }

  private FollowerRole follow(Log own) {
    FollowerRole replica =
        new FollowerRole(own, new LeaderEpoch(EPOCH), own.config(), 1 << 20, owner, role -> link);
    replica.connectionChanged(true);
    return replica;
  }

  private static LogReport report(
      long end, long requiredEnd, @Nullable OffsetRange diverged, boolean accepted) {
    return new LogReport(
        new BrokerId(1),
        1,
        EPOCH,
        0,
        0,
        end,
        List.of(),
        requiredEnd,
        0,
        List.of(),
        diverged,
        accepted);
  }

  private static FollowerFetchResponse progress(long highWatermark) {
    return new FollowerFetchResponse.Records(
        ID.topicId(), 0, EPOCH, highWatermark, 0, highWatermark, RecordsSlice.EMPTY);
  }

  private static FollowerFetchResponse diverging(int epoch, long endOffset) {
    return new FollowerFetchResponse.Diverging(ID.topicId(), 0, EPOCH, epoch, endOffset);
  }

  private static FollowerFetchResponse restart(RemoteStart start) {
    return new FollowerFetchResponse.Restart(ID.topicId(), 0, EPOCH, start);
  }

  private static Log open(OpenState state) {
    return open(new SimulatedDisk(), state);
  }

  private static Log open(SimulatedDisk disk, OpenState state) {
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    return Log.open(disk, DIRECTORY, ID, LogConfig.defaults(), clock, state);
  }
}
