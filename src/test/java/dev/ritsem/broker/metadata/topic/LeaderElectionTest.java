package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerFenced;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.ElectionSettings;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderElectionTest {
  private static final BrokerId B0 = new BrokerId(0);
  private static final BrokerId B1 = new BrokerId(1);
  private static final TopicPartition PARTITION = new TopicPartition("a", 0);

  private ClusterFixture cluster;

  @BeforeEach
  void threeBrokersAndOnePartition() {
    cluster = ClusterFixture.ofBrokers(3);
    cluster.assigned("a", 0, 1, 2);
  }

  @Test
  void thePreferredReplicaBecomesLeaderOnRequestIfItIsInSync() {
    restart(0);
    assertThat(elect(ElectionType.PREFERRED))
        .as("not in sync")
        .isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    cluster.joins("a", 0);
    assertThat(partition().leader()).isEqualTo(B1);

    assertThat(elect(ElectionType.PREFERRED)).isEqualTo(ErrorCode.NONE);

    assertThat(partition().leader()).isEqualTo(B0);
    assertThat(partition().isr()).hasSize(3);
    assertThat(elect(ElectionType.PREFERRED)).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED);
  }

  @Test
  void balancingElectsPreferredReplicasThatAreInSync() {
    restart(0);
    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).isZero();
    cluster.joins("a", 0);

    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).isEqualTo(1);

    assertThat(partition().leader()).isEqualTo(B0);
    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).isZero();
  }

  @Test
  void balancingSkipsABrokerWithinTheAllowedImbalance() {
    Settings halfElsewhere =
        Settings.of(
            ElectionSettings.ALL,
            Map.of("leader.imbalance.per.broker.percentage", new Settings.Given("50", "test")));
    cluster =
        ClusterFixture.ofBrokers(
            3,
            new ControllerSettings(
                3, 1, true, 86_400_000, 2 << 20, 1_000, ElectionSettings.of(halfElsewhere)));
    cluster.assigned("a", 0, 1, 2);
    cluster.assigned("b", 0, 2, 1);
    restart(0);
    cluster.joins("a", 0);
    cluster.joins("b", 0);
    elect(ElectionType.PREFERRED);

    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).as("half").isZero();

    restart(0);
    cluster.joins("a", 0);
    cluster.joins("b", 0);
    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).as("all").isEqualTo(2);
  }

  @Test
  void balancingElectsNoLeavingBroker() {
    restart(0);
    cluster.joins("a", 0);
    cluster.leave(0);

    assertThat(cluster.commit(cluster.due(TopicControl.BALANCE_LEADERS))).isZero();
  }

  @Test
  void anUncleanElectionOnRequestNeedsAPartitionWithoutALeader() {
    assertThat(elect(ElectionType.UNCLEAN)).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED);
    loseAll();
    assertThat(elect(ElectionType.UNCLEAN)).isEqualTo(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    cluster.start(1, null);
    int epoch = partition().leaderEpoch();

    assertThat(elect(ElectionType.UNCLEAN)).isEqualTo(ErrorCode.NONE);

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).containsExactly(B1);
    assertThat(partition().leaderEpoch()).isGreaterThan(epoch);
  }

  @Test
  void outOfSyncReplicasBecomeLeaderOnlyIfTheTopicAllowsIt() {
    loseAll();
    cluster.start(0, null);
    assertThat(partition().leader()).isNull();
    assertThat(cluster.commit(cluster.due(TopicControl.ELECT_LEADERLESS))).isZero();

    allowUnclean();

    assertThat(partition().leader()).as("as soon as it is allowed").isEqualTo(B0);
    assertThat(partition().isr()).containsExactly(B0);
  }

  @Test
  void ifTheTopicAllowsItAReturningBrokerBecomesLeaderImmediately() {
    allowUnclean();
    loseAll();
    assertThat(partition().leader()).isNull();

    cluster.start(1, null);

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).containsExactly(B1);
  }

  @Test
  void anInSyncReplicaIsPreferredWhereOthersAreAllowed() {
    allowUnclean();

    cluster.fence(0);

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).hasSize(2);
  }

  @Test
  void anElectionForAllPartitionsSkipsThoseThatNeedNone() {
    cluster.assigned("b", 1, 2);
    restart(0);

    List<PartitionResult> results = elect(ElectionType.PREFERRED, null);

    assertThat(results)
        .containsExactly(
            new PartitionResult(
                PARTITION,
                ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                "The preferred leader was not available."));
  }

  @Test
  void aPartitionThatIsNamedTwiceIsElectedOnce() {
    loseAll();
    cluster.start(1, null);

    List<PartitionResult> results = elect(ElectionType.UNCLEAN, List.of(PARTITION, PARTITION));

    assertThat(results)
        .extracting(PartitionResult::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    assertThat(partition().leader()).isEqualTo(B1);
  }

  @Test
  void unknownPartitionsAreRefusedByThemselves() {
    List<PartitionResult> results =
        elect(
            ElectionType.PREFERRED,
            List.of(new TopicPartition("x", 0), new TopicPartition("a", 9)));

    assertThat(results)
        .extracting(PartitionResult::error)
        .containsOnly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void aNewControllerReplacesFencedLeaders() {
    cluster.apply(new BrokerFenced(B0, cluster.broker(0).epoch()));
    assertThat(partition().leader()).as("what an earlier controller left").isEqualTo(B0);

    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, B1));

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).doesNotContain(B0);
  }

  @Test
  void aReplicaWithUnusableFilesIsNoLeaderUntilItsBrokerRestarts() {
    lose(0);
    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).doesNotContain(B0);
    assertThat(BrokersImage.of(cluster.image).isActive(B0)).as("the broker goes on").isTrue();
    assertThat(partition().isOnline(B0, BrokersImage.of(cluster.image))).isFalse();

    lose(1);
    lose(2);
    assertThat(partition().leader()).isNull();
    assertThat(partition().isr()).as("the last one has what was acknowledged").hasSize(1);
    assertThat(cluster.commit(cluster.due(TopicControl.ELECT_LEADERLESS))).isZero();

    restart(0);
    assertThat(partition().leader()).as("it was not in sync").isNull();
    restart(2);
    cluster.reportEnds("a", 5, -1, 9);
    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
    assertThat(partition().isOnline(B0, BrokersImage.of(cluster.image))).isTrue();
  }

  private void lose(int id) {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new ReportOfflineReplicas(
                new BrokerId(id),
                cluster.broker(id).epoch(),
                List.of(
                    new PartitionRef(cluster.topic("a").id(), 0),
                    new PartitionRef(cluster.topic("a").id(), 7)))));
  }

  private void restart(int id) {
    cluster.register(id, null);
    cluster.unfence(cluster.broker(id));
  }

  private void loseAll() {
    cluster.fence(0);
    cluster.fence(1);
    cluster.fence(2);
  }

  private void allowUnclean() {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new AlterTopicConfigs(
                List.of(
                    ConfigAlteration.incremental(
                        "a",
                        List.of(ConfigOperation.set("unclean.leader.election.enable", "true")))),
                false)));
  }

  private ErrorCode elect(ElectionType type) {
    return elect(type, List.of(PARTITION)).get(0).error();
  }

  private List<PartitionResult> elect(
      ElectionType type, @Nullable List<TopicPartition> partitions) {
    return cluster.commit(cluster.core.decide(cluster.image, new ElectLeaders(type, partitions)));
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }
}
