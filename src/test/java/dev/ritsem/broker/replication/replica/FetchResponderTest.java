package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.VerificationGuards;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The follower's log ends in a gap of the leader's, so it must give up its records. */
class FetchResponderTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final FollowerId FOLLOWER = new FollowerId(new BrokerId(2), 1);
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final int EPOCH = 3;
  private static final LogConfig COMPACTED =
      LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of("compact"));

  private final SimulatedDisk disk = new SimulatedDisk();
  private final Log log =
      Log.open(disk, DIRECTORY, ID, COMPACTED, new ManualClock(NOW_MS), OpenState.UNKNOWN);
  private final Queue<Runnable> queuedReads = new ArrayDeque<>();
  private Executor reads = Runnable::run;
  private final ReplicaHandle partition =
      new ReplicaHandle(
          ID,
          COMPACTED,
          new TestHome(null, task -> reads.execute(task)),
          LeadershipLease.ALWAYS,
          BrokerTopicMetrics.ofAllTopics());
  private final FetchResponder leader = new FetchResponder(partition);

  @BeforeEach
  void lead() {
    log.appendAsFollower(TestBatches.placed(0, 1, NOW_MS, "a"));
    log.roll();
    log.appendAsFollower(TestBatches.placed(5, EPOCH, NOW_MS, "b"));
    if (partition.phase() == ReplicaPhase.OPENING) {
      partition.opened(log);
    }
    partition.publish(
        ReplicaStatus.leading(
            new LeaderEpoch(EPOCH),
            log,
            COMPACTED,
            List.of(FOLLOWER.id()),
            0,
            new VerificationGuards()));
  }

  @Test
  void theFollowerWaitsUntilTheLeaderHasVerifiedItsCopy() {
    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Refused.class);
    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Unverifiable.class);
  }

  @Test
  void aResponseThatAThrottleDropsDoesNotUseUpTheVerification() {
    fetch();
    fetch();

    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Unverifiable.class);
  }

  @Test
  void aFollowerThatReturnsNeedsANewVerification() {
    fetch();
    leader.linkLost(FOLLOWER);

    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Refused.class);
  }

  @Test
  void aNewLeadershipNeedsANewVerification() {
    fetch();
    leader.leadershipBegins();

    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Refused.class);
  }

  @Test
  void theFollowerKeepsItsRecordsWhileTheLeaderIsDamaged() throws IOException {
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Refused.class);
    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Refused.class);
    assertThat(log.integrity().damage()).isNotEmpty();
  }

  /** The log may have been in sync, and have lost its end. */
  @Test
  void aLogBelowAnotherPurgeMarkStartsOverOnlyAfterAVerification() {
    assertThat(fetchWith(new PurgeMark(9, 1))).isInstanceOf(FollowerFetchResponse.Refused.class);
    assertThat(fetchWith(new PurgeMark(9, 1))).isInstanceOf(FollowerFetchResponse.Purged.class);
  }

  @Test
  void aCopyThatThisLeaderHasBegunStartsOverAtOnce() {
    PurgeMark first = purge(1);
    assertThat(
            leader.answer(FOLLOWER, request(FollowerFetchRequest.NO_EPOCH, PurgeMark.NONE), 1_000))
        .isInstanceOf(FollowerFetchResponse.Purged.class);

    PurgeMark second = purge(2);
    assertThat(fetchWith(first)).as("a probe").isInstanceOf(FollowerFetchResponse.Purged.class);
    assertThat(leader.answer(FOLLOWER, request(1, first), 1_000))
        .isInstanceOf(FollowerFetchResponse.Purged.class);

    purge(3);
    leader.leadershipBegins();
    assertThat(fetchWith(second)).isInstanceOf(FollowerFetchResponse.Refused.class);
  }

  @Test
  void withdrawnVerificationsDoNotPileUp() {
    reads = queuedReads::add;
    for (int i = 0; i < 100; i++) {
      fetch();
      leader.linkLost(FOLLOWER);
    }
    fetch();

    assertThat(runReads()).isLessThan(10);
    assertThat(fetch()).isInstanceOf(FollowerFetchResponse.Unverifiable.class);
  }

  @Test
  void withdrawnRepairsDoNotPileUp() {
    reads = queuedReads::add;
    FollowerFetchRequest request = FollowerFetchRequest.forRepair(ID, 0, 1_000);
    for (int i = 0; i < 100; i++) {
      FollowerFetchTarget withdrawn = leader.forRepair();
      withdrawn.answer(FOLLOWER, request, 0);
      withdrawn.linkLost(FOLLOWER);
    }
    FollowerFetchTarget repair = leader.forRepair();
    repair.answer(FOLLOWER, request, 0);

    assertThat(runReads()).isOne();
    assertThat(repair.answer(FOLLOWER, request, 1_000).payload().sizeInBytes()).isPositive();
  }

  @Test
  void aLargeBatchIsChargedBeforeItIsCopiedForARepair() {
    int valueBytes = 3 * FollowerFetchTarget.REPAIR_BYTES_MAX;
    log.appendAsFollower(TestBatches.placed(6, EPOCH, NOW_MS, "x".repeat(valueBytes)));
    reads = queuedReads::add;
    FollowerFetchRequest request = FollowerFetchRequest.forRepair(ID, 6, 1_000);
    FollowerFetchTarget repair = leader.forRepair();
    repair.answer(FOLLOWER, request, 1_000);
    runReads();

    assertThat(repair.answer(FOLLOWER, request, 1_000).endsFetch()).isFalse();
    int chargedBytes = FollowerFetchTarget.REPAIR_BYTES_MAX + repair.extraBytes();
    runReads();

    assertThat(repair.answer(FOLLOWER, request, 1_000).payload().sizeInBytes())
        .isGreaterThan(valueBytes)
        .isEqualTo(chargedBytes);
  }

  private int runReads() {
    int count = 0;
    for (; !queuedReads.isEmpty(); count++) {
      queuedReads.remove().run();
    }
    return count;
  }

  @Test
  void aConfirmationCountsAlthoughItsStreamEnds() {
    log.roll();
    FollowerFetchRequest confirmation =
        new FollowerFetchRequest(
            ID.topicId(), 0, EPOCH, 1, 1, 1, 1_000, 0, FollowerFetchRequest.Purpose.CONFIRM);

    assertThat(leader.continueStream(FOLLOWER, confirmation, 1, 0))
        .isInstanceOf(FollowerFetchResponse.StreamEnded.class);

    assertThat(leader.endOf(FOLLOWER.id(), EPOCH)).hasValue(1);
  }

  /** Gives the leader the same records under a new mark. */
  private PurgeMark purge(long id) {
    PurgeMark mark = new PurgeMark(9, id);
    log.cleaning().continueFrom(mark);
    lead();
    return mark;
  }

  private FollowerFetchResponse fetchWith(PurgeMark mark) {
    return leader.answer(FOLLOWER, request(1, mark), 0);
  }

  private static FollowerFetchRequest request(int lastEpoch, PurgeMark mark) {
    return new FollowerFetchRequest(
        ID.topicId(),
        0,
        EPOCH,
        1,
        lastEpoch,
        1,
        1_000,
        0,
        FollowerFetchRequest.Purpose.REPLICATE,
        mark,
        null);
  }

  private FollowerFetchResponse fetch() {
    return leader.answer(
        FOLLOWER,
        new FollowerFetchRequest(
            ID.topicId(), 0, EPOCH, 3, 1, 0, 1_000, 0, FollowerFetchRequest.Purpose.REPLICATE),
        0);
  }
}
