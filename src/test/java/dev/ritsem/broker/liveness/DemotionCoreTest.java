package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Three brokers or five, of which 0 leads a partition. The controller carries out what the core
 * asks.
 */
class DemotionCoreTest {
  private static final int STEP_MS = 250;
  private static final BrokerCondition STALLED =
      new BrokerCondition(0, 5_000, false, Set.of(), NodeRoom.UNLIMITED);
  private static final BrokerCondition FULL =
      new BrokerCondition(0, 0, true, Set.of(), NodeRoom.UNLIMITED);
  private static final BrokerCondition MISSES_0 =
      new BrokerCondition(0, 0, false, Set.of(new BrokerId(0)), NodeRoom.UNLIMITED);

  private int brokers = 3;
  private ClusterFixture cluster = ClusterFixture.ofBrokers(brokers);
  private final Map<Integer, BrokerCondition> conditions = new HashMap<>();
  private final Map<Integer, SymptomHistory> histories = new HashMap<>();
  private DemotionCore core = newController();
  private long now;

  @BeforeEach
  void createTopics() {
    cluster.assigned("replicated", 0, 1, 2);
    cluster.assigned("alone", 0);
  }

  private void run(int seconds) {
    for (int ms = 0; ms < 1_000 * seconds; ms += STEP_MS) {
      now += TimeUnit.MILLISECONDS.toNanos(STEP_MS);
      core.imageChanged(cluster.image);
      for (int id = 0; id < brokers; id++) {
        core.received(
            new SessionHeartbeat(
                new BrokerId(id),
                cluster.broker(id).epoch(),
                id,
                ms,
                0,
                true,
                false,
                reportOf(id),
                null),
            now);
      }
      core.due(now).forEach(change -> cluster.commit(cluster.core.decide(cluster.image, change)));
    }
  }

  private BrokerCondition reportOf(int id) {
    return histories
        .computeIfAbsent(id, first -> new SymptomHistory())
        .report(
            conditions.getOrDefault(id, BrokerCondition.WELL), cluster.broker(id).isDemoted(), now);
  }

  private static DemotionCore newController() {
    return new DemotionCore(ClusterTimings.of(Profile.SAFE));
  }

  /** Each controller lasts two seconds. */
  private void runControllers(int count) {
    for (int i = 0; i < count; i++) {
      core = newController();
      run(2);
    }
  }

  private List<Integer> demoted() {
    return IntStream.range(0, brokers)
        .filter(id -> cluster.broker(id).isDemoted())
        .boxed()
        .toList();
  }

  private PartitionRegistration partition(String topic) {
    return cluster.topic(topic).partitions().get(0);
  }

  @Test
  void aStalledBrokerKeepsOnlyWhatNoOtherCanTake() {
    conditions.put(0, STALLED);
    run(2);
    assertThat(demoted()).isEmpty();

    run(2);

    assertThat(cluster.broker(0).demotion()).contains("disk");
    assertThat(partition("replicated").leader()).isEqualTo(new BrokerId(1));
    assertThat(partition("replicated").isr()).doesNotContain(new BrokerId(0));
    assertThat(partition("alone").leader()).isEqualTo(new BrokerId(0));
  }

  @Test
  void nothingMovesWhenAllAreEquallySlow() {
    conditions.putAll(Map.of(0, STALLED, 1, STALLED, 2, STALLED));
    run(60);

    assertThat(demoted()).isEmpty();
  }

  @Test
  void controllersThatKeepChangingDemoteAndRestore() {
    conditions.put(0, STALLED);
    runControllers(1);
    assertThat(demoted()).isEmpty();
    runControllers(1);
    assertThat(demoted()).containsExactly(0);

    runControllers(10);
    conditions.clear();
    runControllers(5);
    assertThat(demoted()).containsExactly(0);
    runControllers(1);
    assertThat(demoted()).isEmpty();
  }

  @Test
  void aNewControllerSparesTheLastToRecoverFromACommonStall() {
    conditions.putAll(Map.of(0, STALLED, 1, STALLED, 2, STALLED));
    runControllers(10);
    conditions.keySet().retainAll(Set.of(0));
    runControllers(1);

    assertThat(demoted()).isEmpty();
  }

  @Test
  void aShortPeakAmongSlowBrokersIsNoStall() {
    conditions.putAll(Map.of(0, STALLED, 1, STALLED, 2, STALLED));
    run(20);
    conditions.put(0, new BrokerCondition(0, 60_000, false, Set.of(), NodeRoom.UNLIMITED));
    run(2);

    assertThat(demoted()).isEmpty();
  }

  @Test
  void aNewControllerDoesNotRestoreABrokerThatHasJustBecomeReachable() {
    conditions.putAll(Map.of(1, MISSES_0, 2, MISSES_0));
    run(20);
    conditions.clear();
    runControllers(4);

    assertThat(demoted()).containsExactly(0);
  }

  @Test
  void atMostHalfAreDemoted() {
    conditions.putAll(Map.of(0, FULL, 1, FULL, 2, FULL));
    run(60);

    assertThat(demoted()).hasSize(1);
  }

  @Test
  void oneFollowerAloneCannotAccuseItsLeader() {
    conditions.put(1, MISSES_0);
    run(10);
    assertThat(demoted()).isEmpty();

    conditions.put(2, MISSES_0);
    run(2);
    assertThat(demoted()).containsExactly(0);
  }

  @Test
  void allFollowersOfOnePartitionCanAccuseItsLeader() {
    useFiveBrokers();
    conditions.putAll(Map.of(1, MISSES_0, 3, MISSES_0));
    run(10);
    assertThat(demoted()).isEmpty();

    conditions.clear();
    conditions.putAll(Map.of(1, MISSES_0, 2, MISSES_0));
    run(2);
    assertThat(demoted()).containsExactly(0);
    assertThat(partition("replicated").leader()).isEqualTo(new BrokerId(1));
  }

  @Test
  void aLeaderStaysDemotedWhileAllItsFormerFollowersMissIt() {
    useFiveBrokers();
    conditions.putAll(Map.of(1, MISSES_0, 2, MISSES_0));
    run(30);
    assertThat(demoted()).containsExactly(0);
    runControllers(10);
    assertThat(demoted()).containsExactly(0);

    conditions.remove(2);
    run(11);
    assertThat(demoted()).isEmpty();
  }

  @Test
  void followersThatMissEachOtherTooCouldDoNoBetter() {
    useFiveBrokers();
    conditions.put(1, MISSES_0);
    conditions.put(
        2,
        new BrokerCondition(
            0, 0, false, Set.of(new BrokerId(0), new BrokerId(1)), NodeRoom.UNLIMITED));
    run(10);

    assertThat(demoted()).isEmpty();
  }

  @Test
  void followersThatAreOutOfSyncCouldNotTakeOver() {
    useFiveBrokers();
    for (int follower : List.of(1, 2)) {
      cluster.fence(follower);
      cluster.unfence(cluster.broker(follower));
      conditions.put(follower, MISSES_0);
    }
    run(10);

    assertThat(demoted()).isEmpty();
  }

  private void useFiveBrokers() {
    brokers = 5;
    cluster = ClusterFixture.ofBrokers(brokers);
    cluster.assigned("replicated", 0, 1, 2);
    cluster.assigned("other", 0, 3, 4);
  }

  @Test
  void aRelapseDoublesTheWait() {
    for (int waitS : List.of(10, 20)) {
      conditions.put(0, STALLED);
      run(15);
      conditions.clear();

      run(waitS - 1);
      assertThat(demoted()).containsExactly(0);
      run(2);
      assertThat(demoted()).isEmpty();
    }
  }

  @Test
  void aFullBrokerReturnsWhenAnotherOneFails() {
    conditions.put(0, FULL);
    run(5);
    assertThat(demoted()).containsExactly(0);

    cluster.fence(1);
    run(1);

    assertThat(demoted()).isEmpty();
  }

  /** It may have acknowledged records with acks=1 since the others have left the ISR. */
  @Test
  void anEligibleLeaderDoesNotReplaceADemotedOneThatRuns() {
    cluster.fence(1);
    cluster.fence(2);
    cluster.unfence(cluster.broker(1));
    cluster.unfence(cluster.broker(2));
    conditions.put(0, STALLED);
    run(5);

    assertThat(demoted()).containsExactly(0);
    assertThat(partition("replicated").leader()).isEqualTo(new BrokerId(0));
  }
}
