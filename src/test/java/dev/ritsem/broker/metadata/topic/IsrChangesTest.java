package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IsrChangesTest {
  private static final BrokerId B0 = new BrokerId(0);
  private static final BrokerId B1 = new BrokerId(1);
  private static final BrokerId B2 = new BrokerId(2);

  private ClusterFixture cluster;

  @BeforeEach
  void threeBrokersAndOnePartition() {
    cluster = ClusterFixture.ofBrokers(3);
    cluster.assigned("a", 0, 1, 2);
  }

  @Test
  void aLeaderShrinksAndExpandsItsIsrInTheSameLeaderEpoch() {
    PartitionRegistration shrunk = accepted(propose(B0, 0, 1));

    assertThat(shrunk.isr()).containsExactly(B0, B1);
    assertThat(shrunk.leaderEpoch()).isZero();
    assertThat(shrunk.partitionEpoch()).isEqualTo(1);
    assertThat(partition()).isEqualTo(shrunk);
    assertThat(accepted(propose(B0, 0, 1, 2)).isr()).containsExactly(B0, B1, B2);
  }

  @Test
  void theCurrentIsrChangesNothing() {
    long version = cluster.image.version();

    assertThat(accepted(propose(B0, 2, 1, 0))).isEqualTo(partition());
    assertThat(cluster.image.version()).isEqualTo(version);
  }

  @Test
  void aProposalForAnEarlierRegistrationIsRejected() {
    IsrProposal proposal = proposal(0, 1);
    accepted(propose(B0, 0, 2));

    assertThat(alter(B0, proposal).error()).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(partition().isr()).containsExactly(B0, B2);
  }

  @Test
  void aLeaderThatWasReplacedIsRefused() {
    IsrProposal proposal = proposal(0, 1);
    cluster.fence(0);

    assertThat(alter(B0, proposal).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(partition().leader()).isEqualTo(B1);
  }

  @Test
  void aProposalOfAnotherBrokerThanTheLeaderIsRejected() {
    assertThat(propose(B1, 1, 2).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void anIsrWithoutTheLeaderWithOtherBrokersOrDuplicatesIsRejected() {
    cluster.start(3, null);

    assertThat(propose(B0, 1, 2).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(propose(B0, 0, 3).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(propose(B0, 0, 1, 1).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(propose(B0).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aLeaderWithANewerRegistrationIsNotifiedOfThat() {
    PartitionRegistration now = partition();
    List<IsrMember> isr = proposal(0, 1).isr();

    assertThat(alter(B0, new IsrProposal(topic(), 0, now.leaderEpoch() + 1, 0, isr)).error())
        .isEqualTo(ErrorCode.NOT_CONTROLLER);
    assertThat(alter(B0, new IsrProposal(topic(), 0, 0, now.partitionEpoch() + 1, isr)).error())
        .isEqualTo(ErrorCode.NOT_CONTROLLER);
  }

  @Test
  void fencedOutdatedAndLeavingBrokersCannotJoin() {
    cluster.fence(2);
    assertThat(propose(B0, 0, 1, 2).error()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);

    long earlier = cluster.broker(2).epoch();
    cluster.start(2, null);
    IsrProposal ofEarlier =
        new IsrProposal(
            topic(),
            0,
            partition().leaderEpoch(),
            partition().partitionEpoch(),
            List.of(member(0), member(1), new IsrMember(B2, earlier)));
    assertThat(alter(B0, ofEarlier).error()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);

    cluster.leave(2);
    assertThat(propose(B0, 0, 1, 2).error()).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
  }

  @Test
  void aDelayedCopyOfARefusedProposalIsRejected() {
    cluster.fence(2);
    IsrProposal proposal = proposal(0, 1, 2);
    AlterPartitions repeated =
        new AlterPartitions(B0, cluster.broker(0).epoch(), List.of(proposal), /* repeats= */ true);
    assertThat(cluster.commit(cluster.core.decide(cluster.image, repeated)))
        .extracting(AlterPartitionResult::error)
        .containsExactly(ErrorCode.INELIGIBLE_REPLICA);

    cluster.unfence(cluster.broker(2));

    assertThat(alter(B0, proposal).error()).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(partition().isr()).containsExactly(B0, B1);
  }

  @Test
  void aLeavingLeaderThatGetsAnInSyncFollowerIsReplacedByIt() {
    accepted(propose(B0, 0));
    cluster.leave(0);
    assertThat(partition().leader()).as("nobody else could").isEqualTo(B0);

    assertThat(propose(B0, 0, 1).error()).isEqualTo(ErrorCode.NEW_LEADER_ELECTED);

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).containsExactly(B1);
  }

  @Test
  void unknownTopicsAndPartitionsAreRefusedByThemselves() {
    IsrProposal anonymous = new IsrProposal(new TopicId(9, 9), 0, 0, 0, List.of(member(0)));
    IsrProposal beyond = new IsrProposal(topic(), 7, 0, 0, List.of(member(0)));

    List<AlterPartitionResult> results =
        cluster.commit(
            cluster.core.decide(
                cluster.image,
                new AlterPartitions(
                    B0,
                    cluster.broker(0).epoch(),
                    List.of(anonymous, beyond, proposal(0, 1), proposal(0)))));

    assertThat(results)
        .extracting(AlterPartitionResult::error)
        .containsExactly(
            ErrorCode.UNKNOWN_TOPIC_ID,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.NONE,
            ErrorCode.INVALID_REQUEST);
    assertThat(partition().isr()).containsExactly(B0, B1);
  }

  @Test
  void anEarlierIncarnationOfTheLeaderCannotPropose() {
    long earlier = cluster.broker(0).epoch();
    cluster.register(0, null);

    assertThatThrownBy(() ->
            cluster.core.decide(
                cluster.image, new AlterPartitions(B0, earlier, List.of(proposal(0, 1)))))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH));
  }

  private AlterPartitionResult propose(BrokerId leader, int... isr) {
    return alter(leader, proposal(isr));
  }

  private AlterPartitionResult alter(BrokerId leader, IsrProposal proposal) {
    BrokerRegistration broker = cluster.broker(leader.value());
    return cluster
        .commit(
            cluster.core.decide(
                cluster.image, new AlterPartitions(leader, broker.epoch(), List.of(proposal))))
        .get(0);
  }

  private IsrProposal proposal(int... isr) {
    return new IsrProposal(
        topic(),
        0,
        partition().leaderEpoch(),
        partition().partitionEpoch(),
        Arrays.stream(isr).mapToObj(this::member).toList());
  }

  private IsrMember member(int id) {
    return new IsrMember(new BrokerId(id), cluster.broker(id).epoch());
  }

  private static PartitionRegistration accepted(AlterPartitionResult result) {
    assertThat(result.error()).isEqualTo(ErrorCode.NONE);
    PartitionRegistration committed = result.committed();
    assertThat(committed).isNotNull();
    return committed;
  }

  private TopicId topic() {
    return cluster.topic("a").id();
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }
}
