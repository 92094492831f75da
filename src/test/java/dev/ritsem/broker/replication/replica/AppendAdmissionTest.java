package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAttachment;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.record.ValidatedBatches;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a leader takes from its clients when memory is limited. */
class AppendAdmissionTest extends LogOwnerFixture {
  private static final int PRODUCERS = 500;
  private static final String DELIVERIES = "(deliveries)";

  /** Each append begins a segment, and none expires. */
  private static final LogConfig ROLLING =
      LogConfig.defaults()
          .with(TopicSettings.SEGMENT_INDEX_BYTES, 4)
          .with(TopicSettings.RETENTION_MS, -1L);

  private final MemoryBudget memory = new MemoryBudget(100_000);
  private @Nullable ReplicaExtension extension;

  /** Keeps all appends until the last producer's has come, like a key index on a slow disk. */
  private static final class Delaying implements ReplicaExtension {
    @Override
    public boolean appliesTo(LogConfig config) {
      return true;
    }

    @Override
    public LogAttachment open(Log log) {
      throw new UnsupportedOperationException();
    }

    @Override
    public RoleExtension begin(Context context) {
      List<PendingAppend> waiting = new ArrayList<>();
      return new RoleExtension() {
        @Override
        public boolean takes(PendingAppend append) {
          waiting.add(append);
          if (waiting.size() == PRODUCERS) {
            context.wake().run();
          }
          return true;
        }

        @Override
        public void proceed() {
          waiting.forEach(
              append -> append.applyTo(Objects.requireNonNull(context.leader()), context.log()));
        }
      };
    }
  }

  @Override
  ReplicaHandle partition(LogConfig config) {
    return new ReplicaHandle(
        ID,
        config,
        new TestHome(opening),
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics(),
        memory,
        ReplicaComparer.NONE,
        extension);
  }

  @Test
  void aVerificationGuardIsChargedMoreThanARefusal() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);

    for (long producer = 0; producer < 30; producer++) {
      partition.verificationGuard("ada", producer, (short) 0, 0, true);
    }

    assertThat(memory.transients().used()).isGreaterThan(30 * 400);
  }

  @Test
  void aFloodOfFailedVerificationsLosesOnlyItsOwnGuards() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    VerificationGuard modest = guard(partition, "ada", 0);
    modest.await(verdict -> {});

    int remembered = 0;
    List<VerificationGuard> flood = new ArrayList<>();
    for (long producer = 1; producer <= 2_000; producer++) {
      VerificationGuard guard = guard(partition, "mallory", producer);
      guard.await(verdict -> {});
      guard.settle(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      flood.add(guard);
      flood.removeIf(VerificationGuard::isForgotten);
      remembered = Math.max(remembered, flood.size());
    }

    assertThat(remembered * 400L).isLessThan(memory.limit());
    assertThat(modest.isForgotten()).isFalse();
    assertThat(guard(partition, "ada", 0)).isSameAs(modest);
  }

  private static VerificationGuard guard(ReplicaHandle partition, String account, long producer) {
    return Objects.requireNonNull(
        partition.verificationGuard(account, producer, (short) 0, 0, true));
  }

  @Test
  void aBatchThatFollowersCouldNotHoldIsRefused() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    ValidatedBatches batches = Batches.of("a");
    ByteBuffer header = batches.buffer();
    // Only the length is read, so the test need not fill its heap.
    long twentieth = Math.min(Runtime.getRuntime().maxMemory() / 20, 1 << 30);
    header.putInt(header.position() + Long.BYTES, (int) twentieth);

    partition.append(request(batches), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(partition.view().leaderLog(-1).logEndOffset()).isZero();
  }

  /** It was acknowledged, and would block its delay partition. */
  @Test
  void aHugeDelayedRecordIsDelivered() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    ValidatedBatches batches = TestBatches.delivered(0);
    AppendAdmission ofSmallHeap = new AppendAdmission(partition, List::of, 10);

    Log log = open(new SimulatedDisk(), OpenState.UNKNOWN);
    assertThat(ofSmallHeap.refusalOf(new AppendRequest(batches, (short) 1, 0), log)).isNull();
    assertThat(ofSmallHeap.refusalOf(request(Batches.of("a")), log)).isNotNull();
  }

  @Test
  void aHugeBatchIsRefusedWithoutFollowersToo() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    LeaderAndIsr alone = new LeaderAndIsr(EPOCH, partitionEpoch++, List.of(SELF), List.of(SELF));
    owner(partition).tell(new LogOwnerCommand.Lead(alone, PartitionRecovery.NONE));
    ValidatedBatches batches = Batches.of("a");
    ByteBuffer header = batches.buffer();
    header.putInt(header.position() + Long.BYTES, Integer.MAX_VALUE - 100);

    partition.append(request(batches), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  @Test
  void theFirstSegmentsAreRefusedIfMemoryIsShort() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);
    partition.append(request(Batches.of("a")), answers);
    assertThat(answers.next().isStored()).isTrue();
    memory.charge("mallory", MemoryUse.SEGMENTS).resize(memory.accountLimit() + 1_000);

    partition.append(request(Batches.of("b")), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void theFirstRecordOfAPartitionNeedsNoRoomForASegment() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);
    memory.charge("mallory", MemoryUse.SEGMENTS).resize(memory.accountLimit() + 1_000);

    partition.append(request(Batches.of("a")), answers);

    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void anIdleLogKeepsItsChargesUntilItsReplicaEnds() {
    ReplicaHandle partition = idleWithThreeProducers();
    assertThat(memory.used(MemoryUse.PRODUCERS)).isPositive();
    assertThat(memory.used(MemoryUse.SEGMENTS)).isPositive();
    assertThat(memory.heaviest(2)).extracting(MemoryBudget.Holder::owner).containsOnly("mallory");

    partition.goOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    assertThat(memory.used()).isZero();
  }

  @Test
  void theProducersOfAnIdleLogAreChargedUntilTheyExpire() {
    ReplicaHandle partition = idleWithThreeProducers();
    long writtenMs = Batches.of(0, 0, "a").maxTimestamp();

    partition.expireIdleProducers(writtenMs + ROLLING.producerIdExpirationMs() - 1);
    assertThat(memory.used(MemoryUse.PRODUCERS)).isPositive();
    partition.expireIdleProducers(writtenMs + ROLLING.producerIdExpirationMs());
    assertThat(memory.used(MemoryUse.PRODUCERS)).isZero();
  }

  private ReplicaHandle idleWithThreeProducers() {
    memory.followerIsShort(OTHER, false);
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);
    for (int id = 0; id < 3; id++) {
      partition.append(request(Batches.of(id, 0, "a")), answers);
      assertThat(answers.next().isStored()).isTrue();
    }
    ReplicaListener ignoring =
        (ReplicaListener)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicaListener.class},
                (proxy, method, arguments) -> null);
    Patience.await(
        "the replica is idle",
        () -> {
          partition.maintain(LogOwnerCommand.Maintenance.RETENTION);
          partition.tellOwner(new LogOwnerCommand.BecomeIdle(partition, ignoring));
          return partition.isIdle();
        });
    parent.expectTerminated(owner(partition));
    return partition;
  }

  @Test
  void appendsThatWaitInAnExtensionAreAdmittedAndChargedOneByOne() {
    memory.followerIsShort(OTHER, false);
    extension = new Delaying();
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF, OTHER);

    assertThat(storedOfNewProducers(partition, 0)).isBetween(50L, 100L);
    assertThat(memory.used(MemoryUse.PRODUCERS)).isBetween(60_000L, memory.accountLimit());
  }

  @Test
  void littleIsAddedForAReplicaThatIsAway() {
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);
    assertThat(storedOfNewProducers(partition, 0)).isBetween(5L, 15L);

    followerIsInSync(partition);
    assertThat(storedOfNewProducers(partition, PRODUCERS)).isGreaterThan(50);
  }

  /** A marker cannot be refused, and an empty transaction leaves one. */
  @Test
  void aProducerThatHasOnlyAMarkerIsAdmittedAndChargedLikeANewOne() {
    memory.followerIsShort(OTHER, true);
    ReplicaHandle partition = leading(LogConfig.defaults(), AT_ONCE, SELF);

    int stored = 0;
    for (int id = 0; id < 20; id++) {
      partition.append(Batches.end(id, 0, 0, false, 1), answers);
      assertThat(answers.next().isStored()).isTrue();
      partition.append(request(Batches.of(id, 0, "a")), answers);
      stored += answers.next().isStored() ? 1 : 0;
    }

    assertThat(stored).as("a fiftieth of the room").isEqualTo(2);
  }

  @Test
  void aCoordinatorsRecordsNeedRoomForANewProducerButNotForASegment() {
    memory.followerIsShort(OTHER, true);
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);
    partition.append(ofCoordinator(Batches.of(1, 0, "a")), answers);
    assertThat(answers.next().isStored()).isTrue();
    memory.charge("mallory", MemoryUse.SEGMENTS).resize(memory.accountLimit() + 1_000);

    partition.append(ofCoordinator(Batches.of(2, 0, "b")), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    partition.append(ofCoordinator(Batches.of(1, 1, "c")), answers);
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void deliveriesGoOnWhenTheirAccountIsFull() {
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);
    memory.charge(DELIVERIES, MemoryUse.SEGMENTS).resize(memory.accountLimit() + 1_000);

    deliver(partition, 20);

    assertThat(partition.view().leaderLog(-1).logEndOffset()).isEqualTo(20);
    assertThat(memory.used(MemoryUse.SEGMENTS)).isLessThan(memory.accountLimit() + 5_000);
  }

  @Test
  void aUserAndItsDeliveriesLeaveRoomForOthers() {
    ReplicaHandle partition = leading(ROLLING, AT_ONCE, SELF);

    deliver(partition, 50);
    assertThat(memory.used(MemoryUse.SEGMENTS)).as("half of the room").isBetween(40_000L, 43_000L);
    followerIsInSync(partition);
    for (int i = 0; i < 50; i++) {
      partition.append(request(Batches.of("a")), answers);
      answers.next();
    }
    // A delivery would wait for the follower.
    owner(partition).tell(lead(EPOCH, SELF));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
    deliver(partition, 50);

    assertThat(memory.roomFor(MemoryUse.METADATA)).as("a fifth").isBetween(14_000L, 18_000L);
  }

  private void followerIsInSync(ReplicaHandle partition) {
    memory.followerIsShort(OTHER, false);
    owner(partition).tell(lead(EPOCH, SELF, OTHER));
    parent.expectMessageClass(ReplicaEntity.RoleSettled.class);
  }

  private void deliver(ReplicaHandle partition, int batches) {
    for (int i = 0; i < batches; i++) {
      partition.append(
          AppendRequest.ofDelivery(TestBatches.delivered(0), 30_000, EPOCH.value(), DELIVERIES),
          answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    }
  }

  /** A snapshot has no batches of a producer between two transactions. */
  @Test
  void aProducerThatASnapshotHasWithoutRecordsGoesOnWhenNewOnesAreRefused() {
    SimulatedDisk disk = new SimulatedDisk();
    Log before = open(disk, OpenState.UNKNOWN);
    before.appendAsLeader(Batches.end(7, 0, 0, true, 1).batches(), 0);
    before.close();
    Log log = open(disk, new OpenState(/* cleanShutdown= */ true, 1, 0, 1));
    LogMemory logMemory = new LogMemory(memory);
    memory.charge("mallory", MemoryUse.SEGMENTS).resize(memory.accountLimit() + 1_000);

    assertThat(logMemory.admit(request(Batches.of(8, 0, "a")), log, List::of)).isPresent();
    assertThat(logMemory.admit(request(Batches.of(7, 0, "a")), log, List::of)).isEmpty();

    memory.charge("mallory", MemoryUse.SEGMENTS).resize(memory.accountLimit() / 4);
    assertThat(logMemory.admit(request(Batches.of(7, 0, "a")), log, List::of)).isPresent();
  }

  private static Log open(SimulatedDisk disk, OpenState state) {
    return Log.open(disk, Path.of("/other"), ID, LogConfig.defaults(), new ManualClock(0), state);
  }

  private static AppendRequest ofCoordinator(ValidatedBatches batches) {
    return new AppendRequest(
        batches,
        (short) 1,
        30_000,
        EPOCH.value(),
        null,
        (short) 0,
        null,
        "mallory",
        Requester.COORDINATOR);
  }

  private long storedOfNewProducers(ReplicaHandle partition, int firstId) {
    for (int i = 0; i < PRODUCERS; i++) {
      partition.append(request(Batches.of(firstId + i, 0, "a")), answers);
    }
    return IntStream.range(0, PRODUCERS).filter(i -> answers.next().isStored()).count();
  }

  private static AppendRequest request(ValidatedBatches batches) {
    return AppendRequest.ofClient(batches, (short) 1, 30_000, null, "mallory");
  }
}
