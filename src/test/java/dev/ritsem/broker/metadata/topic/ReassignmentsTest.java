package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReassignmentsTest {
  private ClusterFixture cluster;

  @BeforeEach
  void sixBrokersAndOnePartition() {
    cluster = ClusterFixture.ofBrokers(6);
    cluster.assigned("a", 0, 1, 2);
  }

  @Test
  void aReassignmentAddsTheNewReplicasInFrontOfThoseThatGo() {
    assertThat(reassign(3, 4, 2)).isEqualTo(ErrorCode.NONE);

    PartitionRegistration partition = partition();
    assertThat(partition.replicas()).isEqualTo(ids(3, 4, 2, 0, 1));
    assertThat(partition.addingReplicas()).isEqualTo(ids(3, 4));
    assertThat(partition.removingReplicas()).isEqualTo(ids(0, 1));
    assertThat(partition.isr()).isEqualTo(ids(0, 1, 2));
    assertThat(partition.leader()).isEqualTo(new BrokerId(0));
    assertThat(partition.leaderEpoch()).isZero();
  }

  @Test
  void itIsDoneWhenAllThatItAddsAreInSync() {
    reassign(3, 4, 2);

    joins(3);
    assertThat(partition().reassigning()).as("4 is still missing").isTrue();
    joins(4);

    PartitionRegistration partition = partition();
    assertThat(partition.reassigning()).isFalse();
    assertThat(partition.replicas()).isEqualTo(ids(3, 4, 2));
    assertThat(partition.isr()).containsExactlyInAnyOrderElementsOf(ids(3, 4, 2));
    assertThat(partition.leader()).isEqualTo(new BrokerId(3));
    assertThat(partition.leaderEpoch()).isEqualTo(1);
  }

  @Test
  void aRemainingLeaderGetsAHigherEpochThatRemovedReplicasDoNotKnow() {
    reassign(0, 3);
    joins(3);

    assertThat(partition().replicas()).isEqualTo(ids(0, 3));
    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
    assertThat(partition().leaderEpoch()).isEqualTo(1);
  }

  @Test
  void replicasAreNotRemovedWhileARemainingOneIsBehind() {
    cluster.start(2, null);

    reassign(1, 2);
    assertThat(partition().removingReplicas()).isEqualTo(ids(0));

    joins(2);
    assertThat(partition().replicas()).isEqualTo(ids(1, 2));
  }

  @Test
  void replicasAreRemovedOnlyAfterTheIsrWasCompared() {
    assertThat(reassign(1, 2)).isEqualTo(ErrorCode.NONE);
    assertThat(partition().awaitsComparison()).isTrue();

    cluster.compareIsr("a");

    assertThat(partition().replicas()).isEqualTo(ids(1, 2));
    assertThat(partition().isr()).isEqualTo(ids(1, 2));
    assertThat(partition().leader()).isEqualTo(new BrokerId(1));
    assertThat(partition().reassigning()).isFalse();
  }

  @Test
  void anotherOrderChangesOnlyThePreferredReplica() {
    assertThat(reassign(2, 0, 1)).isEqualTo(ErrorCode.NONE);

    assertThat(partition().preferredLeader()).isEqualTo(new BrokerId(2));
    assertThat(partition().leader()).isEqualTo(new BrokerId(0));
    assertThat(partition().leaderEpoch()).isZero();
    assertThat(partition().reassigning()).isFalse();
  }

  @Test
  void theCurrentReplicasChangeNothing() {
    long version = cluster.image.version();

    assertThat(reassign(0, 1, 2)).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.image.version()).isEqualTo(version);
  }

  @Test
  void cancellingRestoresTheReplicasThatWere() {
    reassign(3, 4, 2);
    joins(3);

    assertThat(cancel()).isEqualTo(ErrorCode.NONE);

    assertThat(partition().replicas()).containsExactlyInAnyOrderElementsOf(ids(0, 1, 2));
    assertThat(partition().isr()).containsExactlyInAnyOrderElementsOf(ids(0, 1, 2));
    assertThat(partition().reassigning()).isFalse();
    assertThat(cancel()).isEqualTo(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  }

  @Test
  void cancellingNeedsAnInSyncReplicaOfTheOriginalOnes() {
    reassign(3, 4, 2);
    joins(3);
    cluster.fence(0);
    cluster.fence(1);
    cluster.fence(2);
    assertThat(partition().isr()).isEqualTo(ids(3));

    assertThat(cancel()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(partition().reassigning()).isTrue();
  }

  @Test
  void anotherReassignmentReplacesTheCurrentOne() {
    reassign(3, 4, 2);
    joins(3);

    assertThat(reassign(4, 5, 1)).isEqualTo(ErrorCode.NONE);

    PartitionRegistration partition = partition();
    assertThat(partition.replicas()).as("3 goes at once").isEqualTo(ids(4, 5, 1, 2, 0));
    assertThat(partition.addingReplicas()).isEqualTo(ids(4, 5));
    assertThat(partition.removingReplicas()).isEqualTo(ids(2, 0));
    assertThat(partition.isr()).isEqualTo(ids(0, 1, 2));
    cancel();
    assertThat(partition().replicas()).containsExactlyInAnyOrderElementsOf(ids(0, 1, 2));
  }

  @Test
  void aBrokerThatIsFencedMeanwhileIsWaitedFor() {
    reassign(3, 4);
    joins(3);
    cluster.fence(3);
    joins(4);
    assertThat(partition().reassigning()).isTrue();

    cluster.start(3, null);
    joins(3);
    assertThat(partition().replicas()).isEqualTo(ids(3, 4));
  }

  @Test
  void impossibleTargetsAreRefused() {
    assertThat(reassign()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(3, 3)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(3, 77)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(reassign(3, -1)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    assertThat(alter(new TopicPartition("a", 1), List.of(1), true))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(alter(new TopicPartition("b", 0), List.of(1), true))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void theReplicationFactorIsUnchangedOnRequest() {
    TopicPartition partition = new TopicPartition("a", 0);

    assertThat(alter(partition, List.of(3, 4), false))
        .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR);
    assertThat(alter(partition, List.of(3, 4, 5), false)).isEqualTo(ErrorCode.NONE);
    assertThat(alter(partition, List.of(0, 1, 3), false))
        .as("what is being moved counts as moved")
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aNewControllerCompletesFinishedReassignments() {
    reassign(3, 0, 1, 2);
    PartitionRegistration before = partition();
    // What an earlier controller would leave behind if it committed no more than this.
    PartitionRegistration inSync =
        before.next(
            before.replicas(),
            ids(0, 1, 2, 3),
            before.addingReplicas(),
            before.removingReplicas(),
            before.leader());
    cluster.change("a", inSync);

    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(1)));

    assertThat(partition().reassigning()).isFalse();
  }

  private ErrorCode reassign(Integer... target) {
    return alter(new TopicPartition("a", 0), List.of(target), true);
  }

  private ErrorCode cancel() {
    return alter(new TopicPartition("a", 0), null, true);
  }

  private ErrorCode alter(
      TopicPartition partition, @Nullable List<Integer> target, boolean factorMayChange) {
    return cluster
        .commit(
            cluster.core.decide(
                cluster.image,
                new AlterReassignments(
                    List.of(new NewReassignment(partition, target)), factorMayChange)))
        .get(0)
        .error();
  }

  /** The leader proposes the present ISR and one more, and finds all of them equal. */
  private void joins(int id) {
    cluster.joins("a", id);
    cluster.compareIsr("a");
  }

  private PartitionRegistration partition() {
    return cluster.topic("a").partitions().get(0);
  }

  private static List<BrokerId> ids(int... ids) {
    return Arrays.stream(ids).mapToObj(BrokerId::new).toList();
  }
}
