package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections and reassignments while logs are damaged or have diverged. */
class DamagedLogElectionTest extends ElectionFixture {
  @Test
  void aDamagedLogLeavesTheIsrIfAnIntactOneRemains() {
    report(0, 900, 0, List.of(DAMAGE));

    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
    assertThatThrownBy(() -> cluster.joins("a", 0)).hasMessageContaining("INELIGIBLE_REPLICA");
  }

  @Test
  void thePartitionStaysWritableIfAllLogsAreDamaged() {
    for (int id = 0; id < 3; id++) {
      report(id, 900, 0, List.of(DAMAGE));
    }

    assertThat(partition().leader()).isEqualTo(new BrokerId(2));
    assertThat(cluster.joins("a", 0).isr()).hasSize(2);
  }

  @Test
  void damagedRecordsAreNotGivenUpWhileAReplicaIsDown() {
    cluster.fence(2);
    report(0, 900, 0, List.of(DAMAGE));
    report(1, 900, 0, List.of(DAMAGE));

    acceptLoss();

    assertThat(partition().recovery().reports()).noneMatch(LogReport::lossAccepted).hasSize(2);
  }

  @Test
  void anAcceptedLossDoesNotCoverLaterDamage() {
    report(0, 900, 0, List.of(DAMAGE));
    acceptLoss();
    assertThat(partition().recovery().reports()).allMatch(LogReport::lossAccepted).hasSize(1);

    report(0, 900, 0, List.of(DAMAGE, new OffsetRange(60, 80)));

    assertThat(partition().recovery().reports()).noneMatch(LogReport::lossAccepted);
  }

  @Test
  void aReassignmentKeepsAReplicaWithRecordsThatTheLeaderLacks() {
    cluster.fence(2);
    cluster.unfence(cluster.broker(2));
    cluster.report(
        cluster.topic("a"),
        0,
        new LogReport(
            new BrokerId(2),
            cluster.broker(2).epoch(),
            partition().leaderEpoch(),
            0,
            0,
            40,
            List.of(),
            0,
            0,
            List.of(),
            DAMAGE,
            false));

    reassign(List.of(0, 1));
    assertThat(cluster.compareIsr("a").replicas()).hasSize(3);

    acceptLoss();
    assertThat(cluster.compareIsr("a").replicas()).hasSize(2);
  }

  @Test
  void aReassignmentIsNotCancelledWhileDamagedReplicasNeedTheAddedOne() {
    cluster.start(3, null);
    cluster.start(4, null);
    reassign(List.of(0, 3, 4));
    cluster.joins("a", 3);
    cluster.fence(1);
    cluster.fence(2);
    cluster.fence(3);
    report(0, 900, 0, List.of(DAMAGE));

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);

    report(0, 900, 0, List.of());
    assertThat(reassign(null).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aReassignmentIsNotCancelledWhileAnAddedReplicaHasRecordsThatTheLeaderLacks() {
    cluster.start(3, null);
    reassign(List.of(0, 1, 3));
    long epoch = cluster.broker(3).epoch();
    cluster.report(
        cluster.topic("a"),
        0,
        new LogReport(
            new BrokerId(3), epoch, 0, 0, 0, 40, List.of(), 0, 0, List.of(), DAMAGE, false));

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void duringAComparisonAReassignmentIsCancelledUnlessAnAddedReplicaIsACandidate(boolean joined) {
    cluster.start(3, null);
    cluster.start(4, null);
    reassign(List.of(0, 3, 4));
    if (joined) {
      cluster.joins("a", 3);
      crash(3);
    }
    crashAll();

    assertThat(reassign(null).error())
        .isEqualTo(joined ? ErrorCode.INVALID_REPLICA_ASSIGNMENT : ErrorCode.NONE);
  }

  @Test
  void aReplicaWhoseLogHasReturnedLeadsAgain() {
    List<PartitionRef> single = List.of(new PartitionRef(cluster.assigned("single", 0).id(), 0));
    BrokerId broker = new BrokerId(0);
    long epoch = cluster.broker(0).epoch();

    cluster.commit(
        cluster.core.decide(
            cluster.image, new TopicRequest.ReportOfflineReplicas(broker, epoch, single)));
    assertThat(cluster.topic("single").partitions().get(0).leader()).isNull();

    cluster.commit(
        cluster.core.decide(
            cluster.image, new TopicRequest.ReportOnlineReplicas(broker, epoch, single)));
    assertThat(cluster.topic("single").partitions().get(0).leader()).isEqualTo(broker);
  }

  @Test
  void aBrokerThatShutsDownHasLeadershipToHandOverOnlyIfAnotherReplicaCanLead() {
    LeaderElection election = new LeaderElection(new ClusterFixture.FewConfigs(), 10);
    BrokerId leader = new BrokerId(0);
    cluster.apply(new BrokerEvent.BrokerShutdownBegun(leader, cluster.broker(0).epoch()));

    assertThat(election.hasLeadershipToHandOver(cluster.image, leader)).isTrue();
    assertThat(election.hasLeadershipToHandOver(cluster.image, new BrokerId(1))).isFalse();

    cluster.apply(new BrokerEvent.BrokerFenced(new BrokerId(1), cluster.broker(1).epoch()));
    cluster.apply(new BrokerEvent.BrokerFenced(new BrokerId(2), cluster.broker(2).epoch()));
    assertThat(election.hasLeadershipToHandOver(cluster.image, leader)).isFalse();
  }

  @Test
  void anElectionThatOnlyTidiesTheRegistrationReportsThatThereIsNoLeader() {
    for (int id = 0; id < 3; id++) {
      cluster.fence(id);
    }
    List<BrokerId> replicas = partition().replicas();
    cluster.change(
        "a",
        partition()
            .next(replicas.subList(0, 2), null)
            .with(replicas.subList(2, 3), PartitionRecovery.NONE, List.of()));

    assertThat(
            cluster
                .core
                .decide(cluster.image, new TopicRequest.ElectLeaders(ElectionType.UNCLEAN, null))
                .reply())
        .extracting(PartitionResult::error)
        .containsExactly(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
  }

  @Test
  void withUncleanElectionsAReassignmentIsCancelledEvenIfOnlyAnAddedReplicaIsInSync() {
    cluster.start(3, null);
    cluster.start(4, null);
    reassign(List.of(0, 3, 4));
    cluster.change("a", partition().next(List.of(new BrokerId(3)), new BrokerId(3)));
    assertThat(reassign(null).message()).contains("unclean leader election");

    cluster.apply(
        new TopicEvent.TopicConfigsChanged(
            cluster.topic("a").id(), Map.of("unclean.leader.election.enable", "true"), Set.of()));

    assertThat(reassign(null).error()).isEqualTo(ErrorCode.NONE);
  }

  private PartitionResult reassign(@Nullable List<Integer> brokers) {
    NewReassignment wanted = new NewReassignment(new TopicPartition("a", 0), brokers);
    return cluster
        .commit(
            cluster.core.decide(
                cluster.image, new TopicRequest.AlterReassignments(List.of(wanted), true)))
        .get(0);
  }
}
