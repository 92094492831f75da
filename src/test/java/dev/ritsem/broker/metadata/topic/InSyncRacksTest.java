package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The controller's decisions with ritsem.min.insync.racks. */
class InSyncRacksTest {
  private static final String MIN_RACKS = "ritsem.min.insync.racks";

  private final ClusterFixture cluster = new ClusterFixture(ClusterFixture.settings(), 1);

  @BeforeEach
  void startBrokers() {
    List<@Nullable String> racks = Arrays.asList("north", "north", "south", "south", "west", null);
    for (int id = 0; id < racks.size(); id++) {
      cluster.start(id, racks.get(id));
    }
  }

  @Test
  void theLastReplicaOfARackIsElectedAfterTheOtherRackIsLost() {
    create(0, 1, 2, 3);
    cluster.fence(2);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1, 3], eligible []");
    cluster.fence(3);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible [3], lacks racks");

    cluster.fence(0);
    cluster.fence(1);
    restart(2, RecordLoss.NONE);
    assertThat(partition().leader()).isNull();
    restart(3, RecordLoss.NONE);

    assertThat(state()).isEqualTo("leader 3, ISR [3], eligible [0, 1], lacks racks");
  }

  @Test
  void onlyAnotherRackEndsTheShortage() {
    create(0, 1, 2);
    cluster.fence(1);
    restart(2, RecordLoss.SOME);
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible [], lacks racks");

    restart(1, RecordLoss.NONE);
    cluster.joins("a", 1);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible [], lacks racks");
    assertThat(partition().recovery().candidates()).containsExactly(new BrokerId(2));

    cluster.joins("a", 2);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1, 2], eligible []");
  }

  @Test
  void theEmptyDiskOfOneRackIsNoLossEvenIfTheOtherHasCrashed() {
    create(0, 2);
    restart(2, RecordLoss.SOME);
    restart(0, RecordLoss.ALL);

    cluster.reportEnds("a", 0, -1, 9);

    assertThat(state()).isEqualTo("leader 2, ISR [2], eligible [], lacks racks");
    assertThat(partition().recovery().lost()).isNull();
  }

  @Test
  void aChangeOfTheTopicConfigAppliesInTheSameDecision() {
    create(0, 1, 2);
    cluster.fence(2);

    set(MIN_RACKS, "1");
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible []");

    set(MIN_RACKS, "2");
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible [], lacks racks");
  }

  @Test
  void aChangeOfTheBrokersDefaultIsFoundByTheNextCheck() {
    cluster.assigned("a", 0, 1);

    cluster.brokerValues.put(MIN_RACKS, "2");
    assertThat(cluster.commit(cluster.due(TopicControl.FOLLOW_MIN_ISR))).isOne();
    assertThat(partition().lacksRacks()).isTrue();
    assertThat(cluster.commit(cluster.due(TopicControl.FOLLOW_MIN_ISR))).isZero();

    cluster.brokerValues.remove(MIN_RACKS);
    cluster.commit(cluster.due(TopicControl.FOLLOW_MIN_ISR));
    assertThat(partition().lacksRacks()).isFalse();
  }

  @Test
  void theBrokersDefaultSparesASingleReplica() {
    cluster.brokerValues.put(MIN_RACKS, "2");

    cluster.assigned("a", 5);

    assertThat(state()).isEqualTo("leader 5, ISR [5], eligible []");
    assertThat(reassign(List.of(0, 1)).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(0)).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aBrokerWithoutARackAddsNone() {
    create(0, 5, 2);
    cluster.fence(2);

    assertThat(state()).isEqualTo("leader 0, ISR [0, 5], eligible [2], lacks racks");
  }

  @Test
  void aBrokerCountsForTheRackOfItsNewestRegistration() {
    create(0, 2);
    cluster.start(2, "north");

    cluster.joins("a", 2);

    assertThat(state()).isEqualTo("leader 0, ISR [0, 2], eligible [], lacks racks");
  }

  @Test
  void theMinimumDoesNotLapseWhenARackIsUnregistered() {
    create(0, 1, 2);

    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(2))));

    assertThat(partition().lacksRacks()).isTrue();
    assertThat(set("retention.ms", "1").error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aNewPartitionLacksRacksWhileItsOtherRackIsDown() {
    cluster.fence(2);

    create(0, 1, 2);

    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible [], lacks racks");
  }

  @Test
  void aTopicInTooFewRacksIsNotCreated() {
    TopicResult refused = create(0, 1, 5);

    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(refused.message())
        .startsWith(
            MIN_RACKS
                + "=2 requires replicas in 2 racks, but the replicas [0, 1, 5] of a-0 are in"
                + " [north].");
    assertThat(create(5).message()).contains("are in no rack");
    assertThat(cluster.create(new NewTopic("a", 1, 1, Map.of(MIN_RACKS, "2"))).error())
        .isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  }

  @Test
  void automaticPlacementAvoidsABrokerWithoutARack() {
    TopicResult created = cluster.create(new NewTopic("a", 12, 2, Map.of(MIN_RACKS, "2")));

    assertThat(created.error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void partitionsInTooFewRacksAreNotAdded() {
    create(0, 2);
    NewPartitions more = new NewPartitions("a", 3, List.of(List.of(1, 3), List.of(2, 3)));

    TopicResult refused =
        cluster
            .commit(
                cluster.core.decide(
                    cluster.image, new CreatePartitions(List.of(more), false, null)))
            .get(0);

    assertThat(refused.message()).contains("[2, 3] of a-2 are in [south]");
    assertThat(cluster.topic("a").partitions()).hasSize(1);
  }

  @Test
  void theMinimumIsNotRaisedAboveTheRacksOfAPartition() {
    create(0, 1, 2);

    TopicResult refused = set(MIN_RACKS, "3");

    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(refused.message()).contains("are in [north, south]");
  }

  @Test
  void aReassignmentToTooFewRacksIsRefused() {
    create(0, 2);

    assertThat(reassign(List.of(0, 1)).message()).contains("are in [north]");
    assertThat(reassign(List.of(0)).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(List.of(0, 4)).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void replicasThatAreInTooFewRacksAlreadyMayMove() {
    cluster.assigned("a", 0, 1);
    cluster.brokerValues.put(MIN_RACKS, "2");

    reassign(List.of(0, 5));
    cluster.joins("a", 5);

    assertThat(cluster.compareIsr("a").replicas()).map(BrokerId::value).containsExactly(0, 5);
  }

  @Test
  void aReassignmentKeepsTheOnlyCopyInASecondRack() {
    create(0, 2, 4);
    cluster.fence(2);
    reassign(List.of(0, 2, 1));
    cluster.joins("a", 1);
    assertThat(cluster.compareIsr("a").removingReplicas()).containsExactly(new BrokerId(4));

    restart(2, RecordLoss.NONE);
    cluster.joins("a", 2);

    assertThat(cluster.compareIsr("a").reassigning()).isFalse();
  }

  @Test
  void unregisteringADeadTargetDoesNotReleaseTheOnlyCopyInASecondRack() {
    create(0, 2, 4);
    cluster.fence(2);
    reassign(List.of(0, 2, 1));
    cluster.joins("a", 1);
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(2))));
    assertThat(cluster.compareIsr("a").replicas()).contains(new BrokerId(4));

    assertThat(reassign(List.of(0, 4, 1)).error()).isEqualTo(ErrorCode.NONE);

    assertThat(cluster.compareIsr("a").replicas()).map(BrokerId::value).containsExactly(0, 4, 1);
  }

  @Test
  void aMoveThatBeganBeforeTheDefaultKeepsTheSecondRack() {
    cluster.assigned("a", 0, 2);
    reassign(List.of(0, 1));
    cluster.brokerValues.put(MIN_RACKS, "2");
    cluster.joins("a", 1);
    assertThat(cluster.compareIsr("a").replicas()).contains(new BrokerId(2));

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.NONE);

    assertThat(partition().replicas()).map(BrokerId::value).containsExactlyInAnyOrder(0, 2);
  }

  @Test
  void aMoveFromOneRackToAnotherThatBeganBeforeTheDefaultEnds() {
    cluster.assigned("a", 0, 1);
    reassign(List.of(2, 3));
    cluster.brokerValues.put(MIN_RACKS, "2");

    cluster.joins("a", 2);
    cluster.joins("a", 3);

    assertThat(cluster.compareIsr("a").replicas()).map(BrokerId::value).containsExactly(2, 3);
  }

  @Test
  void aCancellationKeepsTheOnlyCopyInASecondRack() {
    create(0, 1, 2);
    reassign(List.of(0, 1, 3));
    cluster.joins("a", 3);
    cluster.fence(2);
    assertThat(reassign(null).message()).contains("would remain in fewer racks");

    restart(2, RecordLoss.NONE);
    cluster.joins("a", 2);

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aReplicaThatHasNotCaughtUpIsCancelledWhileRacksAreMissing() {
    create(0, 1, 2);
    restart(2, RecordLoss.SOME);
    reassign(List.of(0, 1, 3));

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.NONE);
  }

  private TopicResult create(Integer... brokers) {
    return cluster.create(
        new NewTopic(
            "a",
            -1,
            -1,
            List.of(new ReplicaAssignment(0, List.of(brokers))),
            Map.of(MIN_RACKS, "2")));
  }

  private TopicResult set(String key, String value) {
    ConfigAlteration change =
        ConfigAlteration.incremental("a", List.of(ConfigOperation.set(key, value)));
    return cluster
        .commit(cluster.core.decide(cluster.image, new AlterTopicConfigs(List.of(change), false)))
        .get(0);
  }

  private PartitionResult reassign(@Nullable List<Integer> target) {
    NewReassignment wanted = new NewReassignment(new TopicPartition("a", 0), target);
    return cluster
        .commit(cluster.core.decide(cluster.image, new AlterReassignments(List.of(wanted), true)))
        .get(0);
  }

  private void restart(int id, RecordLoss loss) {
    cluster.unfence(cluster.commit(cluster.restarted(id, loss)));
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }

  private String state() {
    PartitionRegistration partition = partition();
    return "leader %s, ISR %s, eligible %s%s"
        .formatted(
            partition.leader(),
            partition.isr(),
            partition.eligibleLeaders(),
            partition.lacksRacks() ? ", lacks racks" : "");
  }
}
