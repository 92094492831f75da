package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a leader admits without a follower, and what the follower takes when it is back. */
class AbsentFollowerTest extends LogOwnerFixture {
  /** The producers that fit into a tenth of the room. */
  private static final int TENTH = 23;

  private static final long OVERFULL = 162_000;
  private static final long BEYOND_BUDGET = 202_000;

  private final MemoryBudget memory = new MemoryBudget(200_000);
  private final MemoryBudget.Charge elsewhere = memory.charge("mallory", MemoryUse.PRODUCERS);
  private final AtomicReference<FollowerFetchListener> listener = new AtomicReference<>();
  private final AtomicReference<FollowerFetchRequest> lastFetch = new AtomicReference<>();
  private final Log leaders =
      Log.open(
          new SimulatedDisk(), Path.of("/l"), ID, LogConfig.defaults(), clock, OpenState.UNKNOWN);
  private String topic = ID.topic();
  private int nextProducer;

  @Override
  ReplicaHandle partition(LogConfig config) {
    return new ReplicaHandle(
        new TopicIdPartition(ID.topicId(), topic, 0),
        config,
        new TestHome(opening),
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics(),
        memory,
        ReplicaComparer.NONE,
        null);
  }

  @Test
  void whatOtherLogsFreeIsNoRoomOnTheFollower() {
    elsewhere.resize(100_000);
    ReplicaHandle partition = leadingAlone();
    assertThat(stored(partition, 1)).isOne();

    elsewhere.resize(0);

    assertThat(stored(partition, 100)).isEqualTo(TENTH - 1);
  }

  @Test
  void whatOtherLogsAddTakesNoRoomOnTheFollower() {
    elsewhere.resize(20_000);
    ReplicaHandle partition = leadingAlone();
    assertThat(stored(partition, 1)).isOne();

    elsewhere.resize(60_000);

    assertThat(stored(partition, 100)).isEqualTo(TENTH - 1);
  }

  @Test
  void aFollowerThatLeavesAgainBeforeItIsInSyncGetsNoMore() {
    ReplicaHandle partition = leadingAlone();
    assertThat(stored(partition, 100)).isEqualTo(TENTH);

    memory.followerIsShort(OTHER, false);
    memory.followerIsAway(OTHER);
    assertThat(stored(partition, 100)).isZero();

    memory.followerIsShort(OTHER, false);
    isrIs(partition, SELF, OTHER);
    memory.followerIsAway(OTHER);
    isrIs(partition, SELF);
    assertThat(stored(partition, 100)).isEqualTo(TENTH);
  }

  @Test
  void aFollowerThatIsBackGetsNoMoreUntilItIsInSync() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leadingAlone();

    assertThat(stored(partition, 100)).isEqualTo(TENTH);
    assertThat(memory.lastRefusal().orElseThrow().message()).contains("is away or behind");

    isrIs(partition, SELF, OTHER);
    assertThat(stored(partition, 50)).isEqualTo(50);
  }

  /** A demoted follower stays outside of the ISR, however well it keeps up. */
  @Test
  void aFollowerOutsideOfTheIsrHasMissedNothingOnceItFetchesAtTheEnd() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leadingAlone();
    assertThat(stored(partition, 100)).isEqualTo(TENTH);

    fetchesAt(partition, TENTH - 1);
    assertThat(stored(partition, 100)).as("while it is behind").isZero();

    fetchesAt(partition, TENTH);
    assertThat(stored(partition, 100)).isEqualTo(TENTH);
  }

  @Test
  void aFollowerThatIsBackBeforeItLeftTheIsrHasMissedNothing() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    assertThat(stored(partition, 100)).isEqualTo(TENTH);

    memory.followerIsShort(OTHER, false);

    assertThat(stored(partition, 50)).isEqualTo(50);
  }

  @Test
  void aFollowerThatStartsOnlyKeepsUpUntilAllLogsAreCharged() {
    ReplicaHandle partition = following();
    addProducers(20);
    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isTrue();
    memory.logsAreOpening(true);

    addProducers(1);
    assertThat(takes(partition, 21, /* highWatermark= */ 20)).isTrue();
    addProducers(20);
    assertThat(takes(partition, 41, /* highWatermark= */ 41)).isFalse();
    assertThat(takes(partition, 41, /* highWatermark= */ 21)).isFalse();

    memory.logsAreOpening(false);
    assertThat(takes(partition, 41, /* highWatermark= */ 41)).isTrue();
  }

  @Test
  void producersThatExpireMakeRoomAlsoIfTheFollowerHadThem() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);
    assertThat(stored(partition, 50)).isEqualTo(50);
    // The last producer is charged after its response, and before this message.
    isrIs(partition, SELF, OTHER);
    memory.followerIsAway(OTHER);
    isrIs(partition, SELF);
    assertThat(stored(partition, 100)).isEqualTo(TENTH);

    clock.advanceMs(Duration.ofDays(2).toMillis());
    partition.maintain(LogOwnerCommand.Maintenance.PRODUCER_EXPIRATION);

    assertThat(stored(partition, 100)).isEqualTo(50 + TENTH);
  }

  @Test
  void aReplicaThatHasEndedNoLongerCounts() {
    ReplicaHandle partition = leadingAlone();
    assertThat(stored(partition, 100)).isEqualTo(TENTH);
    partition.logMemory().release();

    directory = temporary.resolve("topic-1");
    assertThat(stored(leadingAlone(), 100)).isEqualTo(TENTH);
  }

  @Test
  void anOverfullFollowerCatchesUpOnlyWhenItHasMemoryAgain() {
    ReplicaHandle partition = following();
    elsewhere.resize(OVERFULL);
    addProducers(20);

    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isFalse();

    elsewhere.resize(0);
    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isTrue();
  }

  @Test
  void anOverfullFollowerTakesWhatTheLeaderWaitsFor() {
    ReplicaHandle partition = following();
    elsewhere.resize(OVERFULL);
    addProducers(20);

    assertThat(takes(partition, 20, /* highWatermark= */ 0)).isTrue();
  }

  /** The high watermark stands still while the ISR is too small, and acks=1 goes on. */
  @Test
  void beyondItsWholeBudgetAFollowerOnlyKeepsUp() {
    ReplicaHandle partition = following();
    addProducers(20);
    assertThat(takes(partition, 20, /* highWatermark= */ 0)).isTrue();
    elsewhere.resize(BEYOND_BUDGET);

    addProducers(1);
    assertThat(takes(partition, 21, /* highWatermark= */ 0)).isTrue();
    addProducers(20);
    assertThat(takes(partition, 41, /* highWatermark= */ 0)).isFalse();
    assertThat(takes(partition, 22, /* highWatermark= */ 0)).isFalse();
  }

  @Test
  void logsWithFewProducersCatchUpInAnyCase() {
    ReplicaHandle partition = following();
    elsewhere.resize(BEYOND_BUDGET);
    for (int sequence = 0; sequence < 20; sequence++) {
      leaders.appendAsLeader(Batches.of(1, sequence, "a"), EPOCH.value());
    }

    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isTrue();
  }

  @Test
  void recordsOfKnownProducersAreTakenInAnyCase() {
    ReplicaHandle partition = following();
    addProducers(20);
    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isTrue();
    elsewhere.resize(BEYOND_BUDGET);
    leaders.appendAsLeader(Batches.of(1, 1, "a"), EPOCH.value());

    assertThat(takes(partition, 21, /* highWatermark= */ 21)).isTrue();
  }

  @Test
  void internalTopicsCatchUpInAnyCase() {
    topic = "__consumer_offsets";
    ReplicaHandle partition = following();
    elsewhere.resize(BEYOND_BUDGET);
    addProducers(20);

    assertThat(takes(partition, 20, /* highWatermark= */ 20)).isTrue();
  }

  @Test
  void aFollowerThatPausesForgetsExpiredProducersAtOnce() {
    ReplicaHandle partition = following();
    addProducers(40);
    assertThat(takes(partition, 20, /* highWatermark= */ 40)).isTrue();
    elsewhere.resize(OVERFULL - memory.used());
    clock.advanceMs(Duration.ofDays(2).toMillis());

    assertThat(takes(partition, 40, /* highWatermark= */ 40)).isFalse();

    Patience.await("the producers have expired", () -> !memory.isOverfull());
  }

  private ReplicaHandle leadingAlone() {
    return leading(LogConfig.defaults(), AT_ONCE, SELF);
  }

  private void isrIs(ReplicaHandle partition, BrokerId... isr) {
    owner(partition).tell(lead(EPOCH, isr));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
  }

  private static void fetchesAt(ReplicaHandle partition, long offset) {
    FollowerFetchRequest request =
        new FollowerFetchRequest(ID.topicId(), 0, EPOCH.value(), offset, EPOCH.value(), -1, 1_000);
    assertThat(
            partition.fetchTarget().answer(new FollowerId(OTHER, Leaders.BROKER_EPOCH), request, 0))
        .isInstanceOf(FollowerFetchResponse.Records.class);
  }

  private long stored(ReplicaHandle partition, int producers) {
    for (int i = 0; i < producers; i++) {
      partition.append(
          AppendRequest.ofClient(
              Batches.of(nextProducer++, 0, "a"), (short) 1, 30_000, null, "mallory"),
          answers);
    }
    return IntStream.range(0, producers).filter(i -> answers.next().isStored()).count();
  }

  private ReplicaHandle following() {
    links =
        leader ->
            (topicId, number, follower) -> {
              listener.set(follower);
              return new FollowedPartition() {
                @Override
                public void fetch(FollowerFetchRequest fetch) {
                  lastFetch.set(fetch);
                }

                @Override
                public void cancel() {}
              };
            };
    ReplicaHandle partition = leadingAlone();
    owner(partition).tell(new LogOwnerCommand.Follow(EPOCH.next(), OTHER, PartitionRecovery.NONE));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    return partition;
  }

  private void addProducers(int count) {
    for (int i = 0; i < count; i++) {
      leaders.appendAsLeader(Batches.of(nextProducer++, 0, "a"), EPOCH.value());
    }
  }

  /** Sends the follower what it lacks before an offset. */
  private boolean takes(ReplicaHandle partition, long endOffset, long highWatermark) {
    Log log = Objects.requireNonNull(partition.status().log());
    respond(
        nextFetch(),
        new FollowerFetchResponse.Records(
            ID.topicId(),
            0,
            EPOCH.next().value(),
            highWatermark,
            0,
            leaders.view().logEndOffset(),
            leaders.view().read(log.view().logEndOffset(), 1 << 20, true, endOffset).records()));
    return log.view().logEndOffset() == endOffset;
  }

  /** A new connection ends any pause. The response to another request only shows that it has. */
  private FollowerFetchRequest nextFetch() {
    Objects.requireNonNull(listener.get()).linkUp();
    respond(
        FollowerFetchRequest.forRepair(ID, 0, 1),
        new FollowerFetchResponse.StreamEnded(ID.topicId(), 0, 0));
    return Objects.requireNonNull(lastFetch.get());
  }

  private void respond(FollowerFetchRequest fetch, FollowerFetchResponse response) {
    AtomicBoolean isReleased = new AtomicBoolean();
    Objects.requireNonNull(listener.get()).answered(fetch, response, () -> isReleased.set(true));
    Patience.await("the response is processed", isReleased::get);
  }
}
