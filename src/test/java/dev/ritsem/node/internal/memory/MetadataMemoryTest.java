package dev.ritsem.node.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigAlteration;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.TestHome;
import dev.ritsem.testing.ReplicasInMemory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class MetadataMemoryTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);
  private final MemoryBudget budget = new MemoryBudget(4_000_000);
  private final ImagePublisher images = new ImagePublisher();
  private final MetadataMemory memory =
      new MetadataMemory(budget, images, new ReplicasInMemory(List.of()), Settings::defaults);

  @Test
  void theCopiesOfTheMetadataFitIntoTheBudget() {
    for (int i = 0; ; i++) {
      String group = i + "\u4e00".repeat(10_000);
      var alteration =
          new GroupConfigAlteration(group, List.of(ConfigOperation.set("a", "1")), false);
      if (!admits(new AlterGroupConfigs(List.of(alteration), false))) {
        break;
      }
      cluster.apply(new GroupConfigsChanged(group, Map.of("a", "1"), Set.of()));
    }

    long encoded = MetadataSubjects.FORMAT.write(cluster.image).length;
    assertThat(2 * HeapSize.of(cluster.image) + 3 * encoded)
        .isBetween(budget.accountLimit() / 2, budget.limit());
  }

  @Test
  void withoutRoomConfigsChangeButDoNotGrow() {
    cluster.created("a", 1, 1);
    stored("list", "0:1,".repeat(10));
    budget.heapIsNearlyFull(true);

    assertThat(admits(ConfigOperation.set("min.insync.replicas", "1"))).isTrue();
    assertThat(admits(ConfigOperation.set("text", "x".repeat(500)))).isFalse();
    assertThat(admits(new ConfigOperation("list", OperationType.APPEND, "1:1"))).isFalse();

    for (int i = 0; i < 20; i++) {
      stored("key" + i, "1");
    }
    assertThat(admits(ConfigOperation.set("another", "1"))).isFalse();
    assertThat(admits(ConfigOperation.set("key1", "2"))).isTrue();
    assertThat(admits(ConfigOperation.set("retention.ms", "1000"))).isTrue();
    assertThat(admits(ConfigOperation.delete("list"))).isTrue();
  }

  /** Any user can create tokens that expire at once. */
  @Test
  void tokensThatComeAndGoDoNotAddUpBetweenMeasurements() {
    images.publish(cluster.image);
    memory.measure();
    StoredToken token =
        new StoredToken("id", "hash", "User:a", "User:a", List.of("x".repeat(7_000)), 0, 1, 1);

    for (int i = 0; i < 1_000; i++) {
      MetadataMemory.Reservation reserved = memory.reserve(new CreateDelegationToken(token));
      cluster.apply(new GroupConfigsChanged("g", Map.of("a", "" + i), Set.of()));
      images.publish(cluster.image);
      reserved.end(1L, null);
    }

    CreateTopics topic =
        new CreateTopics(List.of(new NewTopic("a", 1, 1, List.of(), Map.of())), false);
    assertThatNoException().isThrownBy(() -> memory.reserve(topic));
  }

  @Test
  void aRequestCountsAfterItsTimeoutBecauseTheControllerMayStillDecideIt() {
    images.publish(cluster.image);
    Controller impatient =
        new BudgetedController(
            new Controller() {
              @Override
              public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
                return CompletableFuture.failedFuture(
                    new WireException(ErrorCode.REQUEST_TIMED_OUT, ""));
              }
            },
            memory);
    CreateTopics most =
        new CreateTopics(List.of(new NewTopic("a", 100, 1, List.of(), Map.of())), false);
    assertThat(admits(most)).isTrue();

    assertThat(impatient.ask(most, Duration.ofMillis(1))).isCompletedExceptionally();

    assertThat(admits(most)).isFalse();
    for (int i = 0; i < 15; i++) {
      memory.measure();
    }
    assertThat(admits(most)).isTrue();
  }

  @Test
  void newReplicasCountWithTheNameOfTheirTopic() {
    images.publish(cluster.image);

    assertThat(admits(creationOf("a", 100))).isTrue();
    assertThat(admits(creationOf("a".repeat(249), 100))).isFalse();
  }

  @Test
  void replicasAreChargedWithTheNameOfTheirTopic() {
    images.publish(cluster.image);

    assertThat(chargeOfReplica("a".repeat(24))).isEqualTo(chargeOfReplica("a"));
    assertThat(chargeOfReplica("a".repeat(249)) - chargeOfReplica("a")).isGreaterThan(16_000);
  }

  private long chargeOfReplica(String topic) {
    Partition replica =
        new ReplicaHandle(
            new TopicIdPartition(new TopicId(7, 7), topic, 0),
            LogConfig.defaults(),
            new TestHome(null),
            LeadershipLease.ALWAYS,
            BrokerTopicMetrics.ofAllTopics());
    MemoryBudget own = new MemoryBudget(4_000_000);
    new MetadataMemory(own, images, new ReplicasInMemory(List.of(replica)), Settings::defaults)
        .measure();
    return own.used(MemoryUse.METADATA);
  }

  @Test
  void internalTopicsAreCreatedWhileAUsersRequestsTakeAllTheRoom() {
    images.publish(cluster.image);
    memory.measure();
    assertThatThrownBy(
            () -> {
              while (true) {
                var _ = memory.reserve(creationOf("a", 1));
              }
            })
        .isInstanceOf(WireException.class);

    assertThat(admits(creationOf(SystemTopics.CONSUMER_OFFSETS, 5))).isTrue();
  }

  @Test
  void aSmallUserIsServedAfterAnotherHasFilledItsRoomAndWokenItsReplicas() {
    budget.charge("heavy", MemoryUse.PRODUCERS).resize(budget.accountLimit());
    budget.charge(MemoryBudget.NODE, MemoryUse.METADATA).resize(budget.accountLimit());

    assertThat(budget.admit("small", MemoryUse.PRODUCERS, 1_000)).isEmpty();
    assertThat(budget.admit("small", MemoryUse.METADATA, 1_000)).isPresent();
    assertThat(budget.admit("heavy", MemoryUse.PRODUCERS, 1_000)).isPresent();
  }

  @Test
  void admittedPartitionsCountAgainstALargeUserBeforeTheyAreMeasured() {
    images.publish(cluster.image);
    long half = budget.accountLimit() / 2;
    MetadataMemory.Reservation refusedLater = memory.reserve(creationOf("a", 100));
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isPresent();
    refusedLater.end(null, null);
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isEmpty();

    MetadataMemory.Reservation created = memory.reserve(creationOf("a", 100));
    cluster.created("a", 100, 1);
    images.publish(cluster.image);
    created.end(null, null);
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isPresent();
    assertThat(budget.admit("alice", MemoryUse.GROUPS, 1_000)).isEmpty();

    // This node has none of their replicas.
    memory.measure();
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isEmpty();
  }

  @Test
  void whatTheControllerDidNotAddDoesNotCountAgainstALargeUser() {
    images.publish(cluster.image);
    long half = budget.accountLimit() / 2;
    NewTopic large = new NewTopic("large", 100, 1, Map.of());
    NewTopic invalid = new NewTopic("in valid", 100, 1, Map.of());
    NewTopic small = new NewTopic("small", 1, 1, Map.of());

    decideWhileTheImageChanges(new CreateTopics(List.of(large), true));
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isEmpty();
    decideWhileTheImageChanges(new CreateTopics(List.of(invalid, small), false));
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isEmpty();
    decideWhileTheImageChanges(new CreateTopics(List.of(large), false));
    assertThat(budget.admit("mallory", MemoryUse.GROUPS, half)).isPresent();
  }

  private void decideWhileTheImageChanges(ControllerRequest<?> asked) {
    Controller deciding =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            R response = cluster.commit(cluster.core.decide(cluster.image, request));
            cluster.created("other" + cluster.image.version(), 1, 1);
            images.publish(cluster.image);
            return CompletableFuture.completedFuture(response);
          }
        };
    assertThat(new BudgetedController(deciding, memory).ask(asked, Duration.ofSeconds(1)))
        .isCompleted();
  }

  @Test
  void unmeasuredInternalTopicsDoNotGetTheSameRoom() {
    images.publish(cluster.image);

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 200; i++) {
                var _ = memory.reserve(creationOf(SystemTopics.CONSUMER_OFFSETS, 1));
              }
            })
        .isInstanceOf(WireException.class);
  }

  private static CreateTopics creationOf(String topic, int partitions) {
    return new CreateTopics(
        List.of(new NewTopic(topic, partitions, 1, List.of(), Map.of())), false);
  }

  @Test
  void aLargeUserLeavesRoomForIdleReplicasToWake() {
    measureIdleReplicas(80);

    MemoryBudget.Charge producers = budget.charge("mallory", MemoryUse.PRODUCERS);
    while (budget.admit("mallory", MemoryUse.PRODUCERS, 1_000).isEmpty()) {
      producers.resize(producers.bytes() + 1_000);
    }

    assertThat(producers.bytes() + 80 * 20_000)
        .isBetween(budget.accountLimit() * 9 / 10, budget.accountLimit());
    assertThat(budget.admit("alice", MemoryUse.PRODUCERS, 1_000)).isEmpty();
    assertThat(budget.isShort()).isFalse();
  }

  @Test
  void moreIdleReplicasThanCouldWakeDoNotTakeAllRoom() {
    measureIdleReplicas(200);

    assertThat(budget.admit("alice", MemoryUse.PRODUCERS, 200_000)).isEmpty();
  }

  @Test
  void theRoomForIdleReplicasCountsOnceAgainstNewPartitions() {
    cluster.created("a", 80, 1);
    MetadataMemory withReplicas = measureIdleReplicas(80);

    NewTopic more = new NewTopic("b", 30, 1, List.of(), Map.of());
    assertThat(withReplicas.reserve(new CreateTopics(List.of(more), false))).isNotNull();
  }

  @Test
  void theReplicasOfAnotherBrokerCountOnlyWhileItIsFenced() {
    cluster.created("a", 200, 1);
    assertThat(admits(creationOf("b", 1))).isTrue();

    cluster.fence(BrokersImage.of(cluster.image).byId().keySet().iterator().next().value());
    assertThat(admits(creationOf("b", 1))).isFalse();
  }

  @Test
  void whatPastUseOfReplicasHasLeftIsCharged() {
    ReplicasInMemory used =
        new ReplicasInMemory(List.of()) {
          @Override
          public long historyBytes() {
            return 1_000_000;
          }
        };
    images.publish(cluster.image);

    new MetadataMemory(budget, images, used, Settings::defaults).measure();

    assertThat(budget.used(MemoryUse.METADATA)).isGreaterThan(1_000_000);
  }

  private MetadataMemory measureIdleReplicas(int count) {
    TopicIdPartition id = new TopicIdPartition(new TopicId(7, 7), "a", 0);
    Partition idle =
        (Partition)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Partition.class},
                (proxy, method, arguments) -> method.getName().equals("id") ? id : true);
    ReplicasInMemory replicas = new ReplicasInMemory(Collections.nCopies(count, idle));
    MetadataMemory withReplicas = new MetadataMemory(budget, images, replicas, Settings::defaults);
    images.publish(cluster.image);
    withReplicas.measure();
    return withReplicas;
  }

  private void stored(String key, String value) {
    cluster.apply(new TopicConfigsChanged(cluster.topic("a").id(), Map.of(key, value), Set.of()));
  }

  private boolean admits(ConfigOperation operation) {
    return admits(
        new AlterTopicConfigs(
            List.of(ConfigAlteration.incremental("a", List.of(operation))), false));
  }

  private boolean admits(ControllerRequest<?> request) {
    images.publish(cluster.image);
    memory.measure();
    try {
      memory.reserve(request).end(null, null);
      return true;
    } catch (WireException refused) {
      return false;
    }
  }
}
