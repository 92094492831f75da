package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FollowerRoleTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final LogConfig CONFIG =
      LogConfig.defaults().with(TopicSettings.SEGMENT_BYTES, 700);
  private static final LeaderEpoch EPOCH = new LeaderEpoch(3);
  private static final int MUCH = 1 << 20;

  private final Log leader = open();
  private final Log follower = open();
  private final RecordingOwner owner = new RecordingOwner();
  private final FollowerLink link = new FollowerLink();
  private final FollowerRole following = follow(follower, EPOCH, CONFIG, MUCH, owner, link);

  @Test
  void oneFetchRequestIsInFlight() {
    assertThat(link.take()).isNotNull();
    following.responded(progress(0));
    assertThat(link.take()).as("news of offsets leave the request where it is").isNull();
    following.responded(
        new FollowerFetchResponse.Refused(ID.topicId(), 0, 3, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    assertThat(link.take()).as("after a refusal it pauses").isNull();
    following.timeReached();
    assertThat(link.take()).isNotNull();
    following.connectionChanged(false);
    assertThat(link.take()).isNull();
    following.connectionChanged(true);
    assertThat(link.take()).isNotNull();
  }

  @Test
  void uncommittedRecordsThatTheLeaderCannotCompareAreRemoved() {
    follower.appendAsLeader(Batches.of("abandoned"), 0);
    follower.appendAsLeader(Batches.of("abandoned"), 0);
    lead(3, "a");
    lead(3, "b");
    lead(3, "c");
    leader.advanceHighWatermark(3);
    leader.deleteRecordsBefore(2);
    assertThat(link.take()).isNotNull();
    following.connectionChanged(true);

    fetchOnce(follower, following, link, leader);
    truncate();
    truncate();
    assertThat(follower.view().logEndOffset())
        .as("it may be in sync, and be elected before its next fetch")
        .isEqualTo(2);
    fetchOnce(follower, following, link, leader);

    assertThat(content(follower)).isEqualTo(content(leader));
    assertThat(follower.view().sizeInBytes()).isEqualTo(content(leader).get(0).remaining());
  }

  @Test
  void recordsThatTheLeaderHasDeletedAreGivenUpBeforeTheyAreRemoved() {
    lead(3, "a");
    leader.advanceHighWatermark(1);
    fetchOnce(follower, following, link, leader);
    follower.flush();
    lead(3, "b");
    leader.advanceHighWatermark(2);
    leader.deleteRecordsBefore(2);
    fetchOnce(follower, following, link, leader);

    Objects.requireNonNull(owner.takeTruncation()).run();

    assertThat(follower.view().logEndOffset()).isOne();
    assertThat(
            List.of(
                follower.recoveryPoint(),
                follower.highWatermark(),
                follower.integrity().confirmedEnd()))
        .as("so that an interruption does not look like a loss")
        .containsOnly(0L);
    following.truncated();
    truncate();
    assertThat(follower.view().logStartOffset()).isEqualTo(2);
    assertThat(follower.integrity().confirmedEnd()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLastBatchWithAnImpossibleEpochIsReplaced(int batches) {
    lead(2, "a");
    lead(2, "b");
    lead(3, "c");
    for (int i = 0; i < 3; i++) {
      follower.appendAsLeader(Batches.of("x"), i < 3 - batches ? 2 : 16_386);
    }
    follower.advanceHighWatermark(3);
    link.take();
    following.connectionChanged(true);

    fetchOnce(follower, following, link, leader);

    if (batches == 1) {
      truncate();
      assertThat(follower.integrity().isShort()).isTrue();
      fetchOnce(follower, following, link, leader);
    }

    assertThat(follower.view().latestEpoch()).isEqualTo(batches == 1 ? 3 : 16_386);
    assertThat(follower.view().logEndOffset()).isEqualTo(3);
  }

  @Test
  void recordsThatExpireWhileTheRequestWaitsAreNotReportedAsLost() {
    lead(2, "a");
    leader.startEpoch(3);
    fetchOnce(follower, following, link, leader);
    FollowerFetchRequest waiting = Objects.requireNonNull(link.take());
    leader.advanceHighWatermark(1);
    following.responded(FollowerLink.responseTo(waiting, leader.view(), MUCH));
    leader.deleteRecordsBefore(1);

    following.responded(FollowerLink.responseTo(waiting, leader.view(), MUCH));

    assertThat(follower.integrity().diverged()).isNull();
    fetchOnce(follower, following, link, leader);
    assertThat(follower.view().logStartOffset()).isOne();
  }

  /** The records before them may have been compacted away in favor of the lost ones. */
  @Test
  void aCompactedLogThatLosesCommittedRecordsStartsOver() {
    following.reconfigure(follower.config().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    follower.appendAsLeader(Batches.of("x"), 1);
    follower.appendAsLeader(Batches.of("y"), 1);
    follower.advanceHighWatermark(2);
    link.take();
    following.assigned(/* newUncleanEpoch= */ 3, null);

    following.responded(new FollowerFetchResponse.Diverging(ID.topicId(), 0, 3, 1, 1));
    truncate();

    assertThat(follower.view().logEndOffset()).isZero();
    assertThat(follower.integrity().takeAsideDirectories()).isNotEmpty();
  }

  @Test
  void itFollowsTheHighWatermarkAndTheStartOfTheLeadersLog() {
    lead(3, "a", "b");
    lead(3, "c");
    leader.advanceHighWatermark(2);
    fetchOnce(follower, following, link, leader);
    assertThat(follower.view().logStartOffset()).isZero();
    leader.deleteRecordsBefore(1);
    fetchOnce(follower, following, link, leader);
    assertThat(follower.view().logEndOffset()).isEqualTo(3);
    assertThat(follower.view().highWatermark()).isEqualTo(2);
    assertThat(follower.view().logStartOffset()).isEqualTo(1);
  }

  /** DeleteRecords may move the log start offset into a batch, which stays whole. */
  @Test
  void aNewFollowerStartsWithTheBatchThatContainsTheLogStartOffset() {
    lead(3, "a", "b", "c");
    lead(3, "d");
    leader.advanceHighWatermark(4);
    leader.deleteRecordsBefore(2);
    fetchOnce(follower, following, link, leader);
    truncate();
    assertThat(follower.view().highWatermark()).isEqualTo(2);
    fetchOnce(follower, following, link, leader);
    truncate();
    assertThat(follower.view().logEndOffset()).as("where the batch begins").isZero();
    FollowerFetchRequest again = Objects.requireNonNull(link.take());
    assertThat(again.fetchOffset()).as("before it the leader has nothing").isEqualTo(2);
    following.responded(FollowerLink.responseTo(again, leader.view(), MUCH));
    assertThat(follower.view().logStartOffset()).isEqualTo(2);
    assertThat(follower.view().highWatermark()).isEqualTo(4);
    assertThat(content(follower)).isEqualTo(content(leader)).hasSize(2);
  }

  @Test
  void aRestartAfterTheRemoteRecordsWaitsUntilTheLocalOnesHaveVerifiedCopies() throws IOException {
    lead(3, "a");
    fetchOnce(follower, following, link, leader);
    SimulatedDisk disk = new SimulatedDisk();
    Path snapshot = Path.of("/snapshot");
    disk.createDirectories(Path.of("/"));
    AtomicFile.replace(
        disk,
        snapshot,
        ProducerSnapshotFile.encode(9, new ProducerSnapshotFile.Origin(0, 0), List.of()));
    ByteBuffer state =
        ByteBuffer.allocate(100).putInt(1).putInt(3).putLong(0).put(disk.content(snapshot)).flip();
    assertThat(link.take()).isNotNull();

    following.responded(
        new FollowerFetchResponse.Restart(ID.topicId(), 0, 3, new RemoteStart(0, 9, state)));

    assertThat(follower.view().highWatermark()).isOne();
    following.timeReached();
    assertThat(link.take())
        .as("no truncation is pending")
        .extracting(FollowerFetchRequest::fetchOffset)
        .isEqualTo(1L);
  }

  @Test
  void aResponseOfAnotherLeaderEpochIsIgnored() {
    lead(2, "a");
    FollowerFetchRequest fetch = Objects.requireNonNull(link.take());
    FollowerFetchResponse.Records answer =
        (FollowerFetchResponse.Records) FollowerLink.responseTo(fetch, leader.view(), MUCH);
    FollowerFetchResponse.Records older =
        new FollowerFetchResponse.Records(ID.topicId(), 0, 2, 1, 0, 1, answer.records());
    following.responded(older);
    assertThat(follower.view().logEndOffset()).isZero();
  }

  @Test
  void damagedRecordsAreFetchedAgain() throws IOException {
    lead(3, "a");
    FollowerFetchRequest fetch = Objects.requireNonNull(link.take());
    FollowerFetchResponse.Records answer =
        (FollowerFetchResponse.Records) FollowerLink.responseTo(fetch, leader.view(), MUCH);
    ByteBuffer damaged = answer.records().toByteBuffer();
    damaged.put(damaged.limit() - 1, (byte) (damaged.get(damaged.limit() - 1) + 1));
    following.responded(
        new FollowerFetchResponse.Records(
            ID.topicId(), 0, 3, 0, 0, 0, new MemoryRecordsSlice(damaged)));
    assertThat(follower.view().logEndOffset()).isZero();
    assertThat(link.take()).as("it pauses").isNull();
    following.timeReached();
    fetchOnce(follower, following, link, leader);
    assertThat(follower.view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void noFetchRequestIsSentBeforeATruncationIsDurable() {
    follower.startEpoch(1);
    follower.appendAsLeader(Batches.of("x"), 1);
    assertThat(link.take()).as("sent before").isNotNull();
    following.connectionChanged(true);
    lead(3, "a");
    following.responded(
        FollowerLink.responseTo(Objects.requireNonNull(link.take()), leader.view(), MUCH));
    Runnable truncation = Objects.requireNonNull(owner.takeTruncation());
    assertThat(follower.view().logEndOffset()).as("the event loop does not do it").isOne();
    following.connectionChanged(false);
    following.connectionChanged(true);
    following.flushed();
    truncation.run();
    assertThat(follower.view().logEndOffset()).isZero();
    assertThat(link.take()).isNull();
    following.truncated();
    assertThat(Objects.requireNonNull(link.take()).fetchOffset()).isZero();
  }

  @Test
  void aCrashDuringATruncationDoesNotMakeFlushedRecordsLookLost() {
    follower.appendAsLeader(Batches.of("x"), 1);
    follower.appendAsLeader(Batches.of("y"), 1);
    follower.flush();
    link.take();

    following.responded(new FollowerFetchResponse.Diverging(ID.topicId(), 0, 3, 1, 1));
    truncate();

    assertThat(follower.integrity().manifest().flushedOffset()).isOne();
    assertThat(follower.view().logEndOffset()).as("until that is journaled").isEqualTo(2);
    assertThat(link.take()).isNull();
    truncate();
    assertThat(Objects.requireNonNull(link.take()).fetchOffset()).isOne();
  }

  @Test
  void committedRecordsAreNotTruncatedUnlessTheElectionWasUnclean() {
    follower.appendAsLeader(Batches.of("x", "y"), 1);
    follower.advanceHighWatermark(2);
    link.take();
    FollowerFetchResponse diverging = new FollowerFetchResponse.Diverging(ID.topicId(), 0, 3, 1, 0);

    following.responded(diverging);
    assertThat(owner.takeTruncation()).isNull();
    assertThat(follower.integrity().diverged()).isEqualTo(new OffsetRange(0, 2));

    following.assigned(/* newUncleanEpoch= */ 3, null);
    following.responded(diverging);
    truncate();
    assertThat(follower.view().logEndOffset()).isZero();
    assertThat(follower.integrity().takeAsideDirectories()).isNotEmpty();
  }

  /** Without its journal, a log does not know the epochs that have begun within damage. */
  @ParameterizedTest
  @CsvSource({"true, 1, true", "true, 0, false", "false, 1, false"})
  void aLogInDoubtDoesNotInsistOnDamagedRecords(
      boolean isInDoubt, long divergesAt, boolean truncates) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/topic-0");
    Log log = Log.open(disk, directory, ID, CONFIG, new ManualClock(0), OpenState.UNKNOWN);
    log.appendAsLeader(Batches.of("x"), 1);
    log.appendAsLeader(Batches.of("y"), 1);
    log.advanceHighWatermark(2);
    log.flush();
    Path segment = directory.resolve("00000000000000000000.log");
    disk.corrupt(segment, disk.content(segment).length - 2);
    LogWork verification = LogVerification.of(log, /* suspectOnly= */ false);
    LogWork.Step step = verification.step();
    while (step instanceof LogWork.More) {
      step = verification.step();
    }
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 2));
    if (isInDoubt) {
      log.integrity().doubtEnd();
    }
    RecordingOwner its = new RecordingOwner();

    follow(log, EPOCH, CONFIG, MUCH, its, new FollowerLink())
        .responded(new FollowerFetchResponse.Diverging(ID.topicId(), 0, 3, 1, divergesAt));

    assertThat(its.takeTruncation() != null).isEqualTo(truncates);
    assertThat(log.integrity().diverged() == null).isEqualTo(truncates);
  }

  @Test
  void anEpochThatTheLeaderHasCompactedAwayIsNoLoss() {
    following.reconfigure(follower.config().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    follower.appendAsLeader(Batches.of("x"), 0);
    follower.appendAsLeader(Batches.of("y"), 1);
    follower.advanceHighWatermark(2);
    link.take();

    following.responded(new FollowerFetchResponse.Diverging(ID.topicId(), 0, 3, 0, 5));
    truncate();

    assertThat(follower.view().logEndOffset()).isOne();
    assertThat(follower.integrity().diverged()).isNull();
  }

  @Test
  void aBatchWithAnImpossibleLeaderEpochIsFetchedAgainAndVerified() {
    lead(EPOCH.value() + 64, "a");

    following.responded(
        new FollowerFetchResponse.Records(
            ID.topicId(), 0, 3, 0, 0, 0, leader.view().read(0, MUCH, true, 1).records()));
    link.take();
    following.timeReached();

    assertThat(follower.view().logEndOffset()).isZero();
    assertThat(Objects.requireNonNull(link.take()).purpose())
        .isEqualTo(FollowerFetchRequest.Purpose.REFETCH);
  }

  @Test
  void withFlushMessagesOnlyFlushedRecordsAreConfirmed() {
    LogConfig flushing = CONFIG.with(TopicSettings.FLUSH_MESSAGES, 1L);
    FollowerLink toLeader = new FollowerLink();
    FollowerRole durable = follow(follower, EPOCH, flushing, MUCH, owner, toLeader);
    lead(3, "a");
    fetchOnce(follower, durable, toLeader, leader);
    assertThat(toLeader.take()).isNull();
    assertThat(owner.takeFlush()).isTrue();
    follower.flush();
    durable.flushed();
    assertThat(Objects.requireNonNull(toLeader.take()).fetchOffset()).isEqualTo(1);
  }

  @Test
  void withFlushMessagesAPowerLossTakesNothingBelowTheHighWatermark() {
    LogConfig flushing = CONFIG.with(TopicSettings.FLUSH_MESSAGES, 1L);
    FollowerLink toLeader = new FollowerLink();
    FollowerRole durable = follow(follower, EPOCH, flushing, MUCH, owner, toLeader);
    lead(3, "a");
    leader.advanceHighWatermark(1);

    fetchOnce(follower, durable, toLeader, leader);
    assertThat(follower.highWatermark()).isZero();

    follower.flush();
    durable.flushed();
    fetchOnce(follower, durable, toLeader, leader);
    assertThat(follower.highWatermark()).isOne();
  }

  /** Logs of several leaders, each with its own records: all followers end with the same log. */
  @Test
  void afterAnyHistoryAFollowerHasItsLeadersLog() {
    Seeds.forEach(FollowerRoleTest.class, 200, seed -> new History(Seeds.random(seed)).run());
  }

  private static final class History {
    private final Random random;
    private final List<Log> logs = List.of(open(), open(), open());
    private int epoch;
    private int appended;

    History(Random random) {
      this.random = random;
    }

    void run() {
      for (int step = 0; step < 12; step++) {
        Log leads = logs.get(random.nextInt(3));
        epoch++;
        leads.startEpoch(epoch);
        append(leads, random.nextInt(4));
        // Some of the others follow this leader, and some of these only for a while.
        for (Log log : logs) {
          if (log != leads && random.nextBoolean()) {
            follow(log, leads, 1 + random.nextInt(6));
          }
        }
        append(leads, random.nextInt(3));
      }
      Log last = logs.get(0);
      last.startEpoch(++epoch);
      append(last, 1);
      long end = last.view().logEndOffset();
      last.advanceHighWatermark(end);
      last.deleteRecordsBefore(random.nextLong(end));
      for (Log log : List.of(logs.get(1), logs.get(2), open())) {
        int fetches = follow(log, last, 1_000);
        assertThat(fetches).as("it comes to an end").isLessThan(1_000);
        assertThat(log.view().logStartOffset()).isEqualTo(last.view().logStartOffset());
        assertThat(content(log)).isEqualTo(content(last));
        assertThat(log.view().latestEpoch()).isEqualTo(epoch);
      }
    }

    private void append(Log leads, int batches) {
      for (int i = 0; i < batches; i++) {
        String value = "x".repeat(++appended);
        leads.appendAsLeader(
            random.nextBoolean() ? Batches.of(value) : Batches.of(value, value, value), epoch);
      }
    }

    /** Returns how many fetches it took until there was nothing new, or the most allowed. */
    private int follow(Log log, Log leads, int fetchesMax) {
      RecordingOwner owner = new RecordingOwner();
      FollowerLink link = new FollowerLink();
      FollowerRole following =
          FollowerRoleTest.follow(log, new LeaderEpoch(epoch), CONFIG, 100, owner, link);
      for (int fetches = 0; fetches < fetchesMax; fetches++) {
        FollowerFetchRequest fetch = Objects.requireNonNull(link.take());
        FollowerFetchResponse answer =
            FollowerLink.responseTo(fetch, leads.view(), fetch.maxBytes());
        following.responded(answer);
        for (Runnable step = owner.takeTruncation(); step != null; step = owner.takeTruncation()) {
          step.run();
          following.truncated();
        }
        if (!answer.endsFetch()) {
          return fetches;
        }
        if (answer instanceof FollowerFetchResponse.Records records) {
          records.records().release();
        }
      }
      return fetchesMax;
    }
  }

  private void truncate() {
    Objects.requireNonNull(owner.takeTruncation()).run();
    following.truncated();
  }

  private void lead(int epoch, String... values) {
    leader.startEpoch(epoch);
    leader.appendAsLeader(Batches.of(values), epoch);
  }

  /** One that is connected, so that it has sent its first request. */
  private static FollowerRole follow(
      Log log,
      LeaderEpoch epoch,
      LogConfig config,
      int bytesMax,
      RecordingOwner owner,
      FollowerLink link) {
    FollowerRole following = new FollowerRole(log, epoch, config, bytesMax, owner, role -> link);
    following.connectionChanged(true);
    return following;
  }

  private static void fetchOnce(Log log, FollowerRole following, FollowerLink link, Log leads) {
    FollowerFetchRequest request = Objects.requireNonNull(link.take());
    assertThat(request.fetchOffset()).isEqualTo(log.view().logEndOffset());
    following.responded(FollowerLink.responseTo(request, leads.view(), MUCH));
  }

  private static FollowerFetchResponse.Records progress(long highWatermark) {
    return new FollowerFetchResponse.Records(
        ID.topicId(), 0, EPOCH.value(), highWatermark, 0, highWatermark, RecordsSlice.EMPTY);
  }

  private static Log open() {
    return Log.open(
        new SimulatedDisk(),
        Path.of("/data/topic-0"),
        ID,
        CONFIG,
        new ManualClock(1_700_000_000_000L),
        OpenState.UNKNOWN);
  }

  /** All bytes, segment after segment. */
  private static List<ByteBuffer> content(Log log) {
    List<ByteBuffer> batches = new ArrayList<>();
    long offset = log.view().logStartOffset();
    long end = log.view().logEndOffset();
    while (offset < end) {
      RecordsSlice records = log.view().read(offset, 1, true, end).records();
      try {
        ByteBuffer bytes = records.toByteBuffer();
        batches.add(bytes);
        offset = RecordBatch.at(bytes, bytes.position()).nextOffset();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        records.release();
      }
    }
    return batches;
  }
}
