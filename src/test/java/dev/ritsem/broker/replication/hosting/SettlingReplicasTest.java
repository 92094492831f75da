package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.AwaitImage;
import dev.ritsem.broker.replication.replica.LogHome;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What waits for replicas whose roles change without pause. */
class SettlingReplicasTest {
  /** Serves only as the key of a map. */
  private static final LogHome HOME =
      (LogHome)
          Proxy.newProxyInstance(
              LogHome.class.getClassLoader(),
              new Class<?>[] {LogHome.class},
              (self, method, arguments) -> 0);

  private final SettlingReplicas settling = new SettlingReplicas();
  private final ReplicaHandle replica = replica(0);

  @Test
  void aReplicaHasWokenWithItsFirstRole() {
    List<ReplicaHandle> started = new ArrayList<>();
    WakingReplicas waking =
        new WakingReplicas(
            WakingReplicas.STARTING_MAX,
            settling,
            next -> {
              started.add(next);
              change(next);
            });
    for (int partition = 0; partition < 100; partition++) {
      waking.add(replica(partition));
    }
    waking.startNext();
    ReplicaHandle first = started.get(0);
    change(first);
    change(first);

    skip(first);
    waking.startNext();
    assertThat(started).as("its log is still opening").hasSize(32);

    apply(first);
    waking.startNext();
    assertThat(started).hasSize(33);
  }

  @Test
  void aSkippedRoleIsAppliedWithItsSuccessor() {
    change(replica);
    settling.assigned(1);
    CompletableFuture<Done> followed = await(1);
    change(replica);
    change(replica);

    skip(replica);
    assertThat(followed).isNotDone();
    apply(replica);
    assertThat(followed).isCompleted();
  }

  @Test
  void aChangeThatWasHeldBackIsAwaited() {
    CompletableFuture<Done> followed = await(5);
    for (int version = 1; version <= 5; version++) {
      change(replica);
      settling.assigned(version);
    }

    for (int command = 1; command <= 5; command++) {
      assertThat(followed).isNotDone();
      apply(replica);
      change(replica);
    }
    assertThat(followed).isCompleted();
  }

  @Test
  void aChangeThatWasHeldBackAndLeadsToNoRoleIsNotAwaited() {
    for (int change = 1; change <= 5; change++) {
      change(replica);
    }
    for (int command = 1; command <= 4; command++) {
      settling.settled(replica, /* skipped= */ false, () -> {});
    }

    assertThat(settling.hasApplied(settling.mark())).isTrue();
  }

  @Test
  void aRoleThatWasHeldBackDoesNotWaitForTheTurnOfAConfig() {
    assertThat(settling.awaitTurn(replica)).isTrue();
    for (int change = 1; change <= 5; change++) {
      change(replica);
    }
    assertThat(settling.awaitTurn(replica)).isFalse();
    for (int command = 1; command <= 5; command++) {
      apply(replica);
    }

    assertThat(settling.hasApplied(settling.mark())).isTrue();
  }

  private void change(ReplicaHandle partition) {
    if (!settling.holdsBack(partition)) {
      settling.begin(partition);
    }
  }

  private void apply(ReplicaHandle partition) {
    settling.settled(partition, /* skipped= */ false, () -> change(partition));
    settling.completeRequests();
  }

  private void skip(ReplicaHandle partition) {
    settling.settled(partition, /* skipped= */ true, () -> change(partition));
    settling.completeRequests();
  }

  private CompletableFuture<Done> await(long version) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    settling.await(new AwaitImage(version, done));
    settling.completeRequests();
    return done;
  }

  private static ReplicaHandle replica(int partition) {
    return new ReplicaHandle(
        new TopicIdPartition(new TopicId(1, 1), "topic", partition),
        LogConfig.defaults(),
        HOME,
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics());
  }
}
