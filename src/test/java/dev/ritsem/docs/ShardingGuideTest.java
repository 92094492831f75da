package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.sharding.external.ExternalShardAllocation;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.pattern.Patterns;
import akka.stream.javadsl.Flow;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Committer;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.sharding.PartitionSharding;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The snippets of docs/guides/develop/cluster-sharding.md, in a cluster of two actor systems. */
@RitsemTest
class ShardingGuideTest {
  private static final int PARTITIONS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final EntityTypeKey<Deposit> ACCOUNT =
      EntityTypeKey.create(Deposit.class, "Account");
  private static final List<String> IDS = IntStream.range(0, 40).mapToObj(i -> "Zoë-" + i).toList();
  private static final String CONFIG =
      """
      akka.actor { provider = cluster, allow-java-serialization = on, warn-about-java-serializer-usage = off }
      akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
      akka.coordinated-shutdown.run-by-actor-system-terminate = off
      akka.cluster {
        jmx.enabled = off
        gossip-interval = 100ms
        leader-actions-interval = 100ms
        periodic-tasks-initial-delay = 100ms
        distributed-data { gossip-interval = 100ms, notify-subscribers-interval = 50ms }
        sharding { rebalance-interval = 200ms, retry-interval = 200ms }
      }
      """;

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final Map<String, Delivery> deliveries = new ConcurrentHashMap<>();

  /** A hand-off drops messages only sometimes, so the test always drops one itself. */
  private final AtomicBoolean dropNext = new AtomicBoolean(true);

  @SuppressWarnings("serial") // Akka's implementation of ActorRef is serializable.
  private record Deposit(String amount, ActorRef<Done> replyTo) implements Serializable {}

  private record Delivery(Address entityNode, boolean local) {}

  @AfterEach
  void terminate() throws Exception {
    systems.forEach(ActorSystem::terminate);
    for (var system : systems) {
      get(system.getWhenTerminated());
    }
  }

  @Test
  void theShardOfAnEntityIsThePartitionOfItsKey(RitsemCluster cluster) throws Exception {
    String topic = cluster.createTopic(PARTITIONS);
    var extractor =
        PartitionSharding.create(ACCOUNT, topic, PARTITIONS, cluster.system()).messageExtractor();

    assertThat(depositToAll(cluster, topic))
        .hasSameSizeAs(IDS)
        .allSatisfy(sent ->
            assertThat(extractor.shardId(sent.record().key())).isEqualTo("" + sent.partition()));
  }

  @Test
  @Tag("nightly")
  void shardsFollowTheirPartitions(RitsemCluster cluster) throws Exception {
    String topic = cluster.createTopic(PARTITIONS);
    var settings = cluster.consumerSettings(new StringDeserializer(), new StringDeserializer());
    var first = join();
    var firstConsumer = consume(first, settings, topic);
    awaitLocalDeliveryOn(cluster, topic, Set.of(first.address()));

    var second = join();
    var secondConsumer = consume(second, settings, topic);
    awaitLocalDeliveryOn(cluster, topic, Set.of(first.address(), second.address()));

    get(firstConsumer.drainAndShutdown(Runnable::run));
    awaitLocalDeliveryOn(cluster, topic, Set.of(second.address()));
    get(secondConsumer.drainAndShutdown(Runnable::run));
  }

  @Test
  @Tag("pre-merge")
  void theHandlerClaimsOnlyTheShardsOfItsTopic() throws Exception {
    var system = join();
    var handler =
        PartitionSharding.create(ACCOUNT, "deposits", PARTITIONS, system).assignmentHandler();

    get(
        handler.onAssigned(
            Set.of(new TopicPartition("deposits", 5), new TopicPartition("other", 9))));

    var allocation = ExternalShardAllocation.get(system).getClient(ACCOUNT.name());
    assertThat(get(allocation.getShardLocations()).getShardLocations()).containsOnlyKeys("5");
    assertThatThrownBy(() -> get(handler.onAssigned(Set.of(new TopicPartition("deposits", 6)))))
        .hasMessageContaining("deposits-6 has no shard");
  }

  private DrainingControl<Done> consume(
      ActorSystem<Void> system, ConsumerSettings<String, String> consumerSettings, String topic) {
    PartitionSharding<Deposit> placement =
        PartitionSharding.create(ACCOUNT, topic, PARTITIONS, system);
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(placement.entity(context -> account(context.getEntityId())));

    var deliver =
        Flow.<CommittableMessage<String, String>>create()
            .mapAsync(
                1,
                message -> {
                  var account = sharding.entityRefFor(ACCOUNT, message.record().key());
                  String amount = message.record().value();
                  Callable<CompletionStage<Done>> ask =
                      () ->
                          account.ask(
                              replyTo -> new Deposit(amount, replyTo), Duration.ofSeconds(3));
                  return Patterns.retry(ask, 10, system.executionContext())
                      .thenApply(done -> message.committableOffset());
                });
    DrainingControl<Done> control =
        Consumer.committablePartitionedSource(
                consumerSettings.withGroupId("accounts"),
                Subscriptions.topics(topic),
                placement.assignmentHandler())
            .flatMapMerge(PARTITIONS, assigned -> assigned.source().via(deliver))
            .toMat(Committer.sink(CommitterSettings.create()), DrainingControl::create)
            .run(system);

    return control;
  }

  private Behavior<Deposit> account(String id) {
    return Behaviors.receive((context, deposit) -> {
      if (dropNext.getAndSet(false)) {
        return Behaviors.same();
      }
      boolean local = deposit.replyTo().path().address().hasLocalScope();
      deliveries.put(id, new Delivery(context.getSystem().address(), local));
      deposit.replyTo().tell(Done.getInstance());
      return Behaviors.same();
    });
  }

  private void awaitLocalDeliveryOn(RitsemCluster cluster, String topic, Set<Address> nodes) {
    await()
        .atMost(TIMEOUT.multipliedBy(2))
        .untilAsserted(() -> {
          deliveries.clear();
          depositToAll(cluster, topic);
          await().atMost(TIMEOUT).until(() -> deliveries.size() == IDS.size());
          assertThat(deliveries.values())
              .allMatch(Delivery::local)
              .map(Delivery::entityNode)
              .hasSameElementsAs(nodes);
        });
  }

  private static List<ProducerResult<String, String, Done>> depositToAll(
      RitsemCluster cluster, String topic) throws Exception {
    var settings = cluster.producerSettings(new StringSerializer(), new StringSerializer());
    var records = IDS.stream().map(id -> new ProducerRecord<>(topic, id, "1")).toList();
    try (var producer = SendProducer.create(settings, cluster.system())) {
      return get(producer.sendEnvelope(ProducerEnvelope.multi(records, Done.getInstance())))
          .results();
    }
  }

  private ActorSystem<Void> join() {
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "bank", ConfigFactory.parseString(CONFIG));
    systems.add(system);
    Cluster.get(system).join(systems.get(0).address());
    return system;
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
