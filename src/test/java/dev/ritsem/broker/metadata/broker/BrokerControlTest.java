package dev.ritsem.broker.metadata.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBrokers;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class BrokerControlTest {
  private static final BrokerId B0 = new BrokerId(0);
  private static final BrokerId B1 = new BrokerId(1);

  @Test
  void aBrokerIsFencedUntilItIsReady() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);

    BrokerRegistration registered = cluster.register(0, "east");

    assertThat(registered.fenced()).isTrue();
    assertThat(registered.rack()).isEqualTo("east");
    assertThat(BrokersImage.of(cluster.image).isActive(B0)).isFalse();
    assertThat(cluster.unfence(registered).fenced()).isFalse();
    assertThat(BrokersImage.of(cluster.image).active())
        .extracting(BrokerRegistration::id)
        .containsExactly(B0);
  }

  @Test
  void aRestartedLeaderLeadsWithAHigherEpoch() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    cluster.created("a", 1, 1);

    BrokerRegistration again = cluster.register(0, null);

    PartitionRegistration between = partition(cluster);
    assertThat(between.leader()).isNull();
    assertThat(between.isr()).containsExactly(B0);
    assertThat(between.leaderEpoch()).isEqualTo(1);
    cluster.unfence(again);
    assertThat(partition(cluster).leader()).isEqualTo(B0);
    assertThat(partition(cluster).leaderEpoch()).isEqualTo(2);
    assertThat(partition(cluster).partitionEpoch()).isEqualTo(2);
  }

  @Test
  void eachRegistrationHasAHigherBrokerEpoch() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    long first = cluster.broker(0).epoch();

    assertThat(cluster.register(0, null).epoch()).isGreaterThan(first);
  }

  @Test
  void aRepeatedRegistrationChangesNothing() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);
    UUID incarnation = new UUID(1, 2);
    BrokerRegistration first = cluster.register(0, incarnation, null);
    long version = cluster.image.version();

    assertThat(cluster.register(0, incarnation, null)).isEqualTo(first);
    assertThat(cluster.image.version()).isEqualTo(version);
  }

  @Test
  void anIncarnationMayChangeOnlyItsEndpointsAndRack() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);
    UUID incarnation = new UUID(1, 2);
    cluster.unfence(cluster.register(0, incarnation, null));
    cluster.created("a", 1, 1);

    BrokerRegistration moved = cluster.register(0, incarnation, "west");

    assertThat(moved.fenced()).isFalse();
    assertThat(partition(cluster).leaderEpoch()).isZero();
  }

  @Test
  void anotherBrokerWithTheIdOfALiveOneIsRejected() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    cluster.alive.add(cluster.broker(0).incarnation());

    assertRefused(ErrorCode.DUPLICATE_BROKER_REGISTRATION, () -> cluster.register(0, null));

    cluster.alive.clear();
    assertThat(cluster.register(0, null).fenced()).isTrue();
  }

  @Test
  void aBrokerOfAnotherClusterIsRefused() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);
    RegisterBroker request =
        new RegisterBroker(B0, "other", new UUID(1, 1), List.of(), null, List.of());

    assertRefused(
        ErrorCode.INCONSISTENT_CLUSTER_ID, () -> cluster.core.decide(cluster.image, request));
  }

  @Test
  void aBrokerWithoutEndpointsIsRefused() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);
    RegisterBroker request =
        new RegisterBroker(
            B0, ClusterFixture.CLUSTER_ID, new UUID(1, 1), List.of(), null, List.of());

    assertRefused(
        ErrorCode.INVALID_REGISTRATION, () -> cluster.core.decide(cluster.image, request));
  }

  @Test
  void requestsForAnEarlierRegistrationAreRejected() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    long earlier = cluster.broker(0).epoch();
    cluster.register(0, null);

    assertRefused(
        ErrorCode.STALE_BROKER_EPOCH,
        () -> cluster.core.decide(cluster.image, new UnfenceBroker(B0, earlier)));
    assertRefused(
        ErrorCode.STALE_BROKER_EPOCH,
        () -> cluster.core.decide(cluster.image, new FenceBroker(B0, earlier)));
    assertRefused(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        () -> cluster.core.decide(cluster.image, new FenceBroker(B1, earlier)));
  }

  @Test
  void anotherInSyncReplicaReplacesADeadLeader() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.create(assigned(List.of(0, 1)));

    cluster.fence(0);

    assertThat(partition(cluster).leader()).isEqualTo(B1);
    assertThat(partition(cluster).isr()).containsExactly(B1);
    assertThat(partition(cluster).replicas()).containsExactly(B0, B1);
    assertThat(partition(cluster).leaderEpoch()).isEqualTo(1);
  }

  @Test
  void aDeadFollowerLeavesTheIsrWithTheSameLeaderEpoch() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.create(assigned(List.of(0, 1)));

    cluster.fence(1);

    assertThat(partition(cluster).leader()).isEqualTo(B0);
    assertThat(partition(cluster).isr()).containsExactly(B0);
    assertThat(partition(cluster).leaderEpoch()).isZero();
    assertThat(partition(cluster).partitionEpoch()).isEqualTo(1);
  }

  @Test
  void onlyTheLastInSyncReplicaMayBecomeLeaderAgain() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.create(assigned(List.of(0, 1)));
    cluster.fence(0);
    cluster.fence(1);
    assertThat(partition(cluster).leader()).isNull();
    assertThat(partition(cluster).isr()).containsExactly(B1);

    cluster.start(0, null);
    assertThat(partition(cluster).leader()).as("0 may miss what 1 acknowledged").isNull();

    cluster.start(1, null);
    cluster.reportEnds("a", 5, 9);
    assertThat(partition(cluster).leader()).isEqualTo(B1);
  }

  @Test
  void repeatedFencingAndUnfencingChangesNothing() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    cluster.created("a", 1, 1);
    cluster.fence(0);
    long fenced = cluster.image.version();

    cluster.fence(0);
    assertThat(cluster.image.version()).isEqualTo(fenced);

    cluster.unfence(cluster.broker(0));
    long active = cluster.image.version();
    cluster.unfence(cluster.broker(0));
    assertThat(cluster.image.version()).isEqualTo(active);
  }

  @Test
  void aHeartbeatUnfencesAReadyBrokerWithTheCurrentImage() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(0);
    BrokerRegistration registered = cluster.register(0, null);

    assertThat(cluster.heartbeat(0, false, false).fenced()).as("not ready").isTrue();
    assertThat(beat(cluster, registered, registered.epoch() - 1).fenced()).as("behind").isTrue();
    HeartbeatReply reply = beat(cluster, registered, registered.epoch());

    assertThat(reply.fenced()).isFalse();
    assertThat(BrokersImage.of(cluster.image).isActive(B0)).isTrue();
    assertThat(reply.imageVersion()).isEqualTo(cluster.image.version());
    assertThat(cluster.heartbeat(0, true, false).fenced()).isFalse();
    assertThat(cluster.image.version()).as("nothing new").isEqualTo(reply.imageVersion());
  }

  @Test
  void aBrokerWithAnOldImageStaysFenced() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    cluster.fence(0);
    long behind = cluster.image.version();
    for (long i = 0; i <= BrokerControl.BEHIND_MAX_EVENTS; i++) {
      cluster.commit(cluster.core.decide(cluster.image, new ReserveProducerIds()));
    }

    assertThat(beat(cluster, cluster.broker(0), behind).fenced()).isTrue();
    assertThat(beat(cluster, cluster.broker(0), cluster.image.version()).fenced()).isFalse();
  }

  @Test
  void heartbeatsOfAnEarlierOrUnknownIncarnationAreRejected() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    BrokerRegistration earlier = cluster.broker(0);
    cluster.register(0, null);

    assertRefused(ErrorCode.STALE_BROKER_EPOCH, () -> beat(cluster, earlier, 1_000));
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(B0)));
    assertRefused(ErrorCode.BROKER_ID_NOT_REGISTERED, () -> beat(cluster, earlier, 1_000));
  }

  @Test
  void aLeavingBrokerHandsOverItsLeadershipsAndMayThenStop() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(3);
    cluster.assigned("a", 0, 1, 2);
    cluster.assigned("b", 1, 0, 2);

    HeartbeatReply reply = cluster.leave(0);

    assertThat(reply.shouldShutDown()).isTrue();
    assertThat(reply.fenced()).isFalse();
    assertThat(partition(cluster).leader()).isEqualTo(B1);
    assertThat(partition(cluster).isr()).doesNotContain(B0);
    PartitionRegistration followed = cluster.topic("b").partitions().get(0);
    assertThat(followed.leader()).isEqualTo(B1);
    assertThat(followed.isr()).doesNotContain(B0);
    assertThat(followed.leaderEpoch()).isZero();
    assertThat(cluster.broker(0).inControlledShutdown()).isTrue();
  }

  @Test
  void aLeavingBrokerKeepsLeadershipsWithoutAnotherCandidate() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.assigned("a", 0);

    assertThat(cluster.leave(0).shouldShutDown()).as("nobody waits for it").isTrue();

    assertThat(partition(cluster).leader()).isEqualTo(B0);
    cluster.fence(0);
    assertThat(partition(cluster).leader()).isNull();
    assertThat(partition(cluster).isr()).containsExactly(B0);
  }

  @Test
  void ofTwoLeavingBrokersTheLastOneStaysLeader() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.assigned("a", 0, 1);

    cluster.leave(0);
    assertThat(partition(cluster).leader()).isEqualTo(B1);
    cluster.leave(1);

    assertThat(partition(cluster).leader()).isEqualTo(B1);
    cluster.start(0, null);
    assertThat(partition(cluster).isr()).as("0 is not in sync yet").containsExactly(B1);
  }

  @Test
  void aLeavingBrokerIsUnfencedOnlyAsANewIncarnation() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(1);
    cluster.leave(0);
    cluster.fence(0);

    assertThat(cluster.heartbeat(0, true, false).fenced()).isTrue();
    assertThat(cluster.leave(0).shouldShutDown()).isTrue();
    cluster.start(0, null);
    assertThat(cluster.broker(0).inControlledShutdown()).isFalse();
    assertThat(BrokersImage.of(cluster.image).isActive(B0)).isTrue();
  }

  @Test
  void anUnregisteredBrokerIdCanBeUsedAgain() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.assigned("a", 0, 1);

    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(B0)));

    assertThat(BrokersImage.of(cluster.image).find(B0)).isNull();
    assertThat(partition(cluster).replicas()).containsExactly(B0, B1);
    assertThat(partition(cluster).isr()).containsExactly(B1);
    assertThat(partition(cluster).leader()).isEqualTo(B1);
    assertRefused(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        () -> cluster.core.decide(cluster.image, new UnregisterBroker(B0)));
    cluster.start(0, null);
    assertThat(BrokersImage.of(cluster.image).isActive(B0)).isTrue();
  }

  private static HeartbeatReply beat(
      ClusterFixture cluster, BrokerRegistration broker, long imageVersion) {
    return cluster.commit(
        cluster.core.decide(
            cluster.image,
            new BrokerHeartbeat(broker.id(), broker.epoch(), imageVersion, true, false)));
  }

  private static NewTopic assigned(List<Integer> brokers) {
    return new NewTopic("a", -1, -1, List.of(new ReplicaAssignment(0, brokers)), Map.of());
  }

  private static PartitionRegistration partition(ClusterFixture cluster) {
    return cluster.topic("a").partitions().get(0);
  }

  private static void assertRefused(ErrorCode error, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(WireException.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  @Test
  void aRackIsFencedInOneDecision() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(4);
    cluster.assigned("a", 0, 1, 2);
    cluster.assigned("b", 1, 3, 0);
    List<FenceBroker> rack =
        Stream.of(0, 1)
            .map(cluster::broker)
            .map(broker -> new FenceBroker(broker.id(), broker.epoch()))
            .toList();

    assertThat(cluster.commit(cluster.core.decide(cluster.image, new FenceBrokers(rack))))
        .isEqualTo(2);
    assertThat(cluster.topic("a").partitions().get(0).leader()).isEqualTo(new BrokerId(2));
    assertThat(cluster.topic("b").partitions().get(0).leader()).isEqualTo(new BrokerId(3));
    assertThat(cluster.core.decide(cluster.image, new FenceBrokers(rack)).events()).isEmpty();
  }
}
