package dev.ritsem.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Admin;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.Producer;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.node.RitsemNode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a test class gets from {@link RitsemTest}: one node for all its tests. */
@RitsemTest(settings = "num.partitions=3")
@Timeout(180)
class SharedNodeTest {
  private static final Set<RitsemCluster> SEEN = ConcurrentHashMap.newKeySet();
  private static final Set<String> TOPICS = ConcurrentHashMap.newKeySet();

  @Test
  void httpLeavesTheUsualPortsToTheApplication(RitsemCluster cluster) throws Exception {
    assertThat(URI.create(cluster.schemaRegistryUrl()).getPort()).isGreaterThanOrEqualTo(20_000);
    ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "1");
    try (AdminClient admin =
        AdminClient.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      var config = admin.describeConfigs(List.of(node)).all().get().values().iterator().next();
      assertThat(config.get("ritsem.registry.port").value()).isEqualTo("0");
      assertThat(config.get("ritsem.rest.port").value()).isEqualTo("0");
    }
  }

  @Test
  void kafkasClientsConnectToTheNode(@BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, "key", "value")).get();
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "g", "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      List<String> values = new ArrayList<>();
      while (values.isEmpty()) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
      assertThat(values).containsExactly("value");
    }
  }

  @Test
  void streamsReachTheNodeWithAndWithoutSockets(
      RitsemCluster cluster, ActorSystem<Void> system, @TestTopic String topic) {
    List<String> values = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
    Waiting.of(
        Source.from(values)
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.sink(
                    cluster
                        .producerSettings(new StringSerializer(), new StringSerializer())
                        .withConnector(cluster.inProcess())),
                system));
    assertThat(
            Waiting.of(
                Consumer.plainSource(
                        cluster.consumerSettings(
                            new StringDeserializer(), new StringDeserializer()),
                        Subscriptions.topics(topic).stoppingAt(StopAt.endAsOfNow()))
                    .map(ConsumerRecord::value)
                    .runWith(Sink.seq(), system)))
        .isEqualTo(values);
  }

  @Test
  void topicsAreCreatedAsAnnotated(
      Admin admin,
      RitsemNode node,
      @TestTopic(partitions = 5, configs = "cleanup.policy=compact") String wanted,
      @TestTopic String other) {
    assertThat(Waiting.of(admin.describeTopic(wanted)).partitions()).hasSize(5);
    assertThat(other).isNotEqualTo(wanted);
    assertThat(Waiting.of(admin.describeCluster()).clusterId()).isEqualTo(node.clusterId());
  }

  @RepeatedTest(2)
  void eachTestHasItsOwnTopics(RitsemCluster cluster, @TestTopic String topic) {
    assertThat(TOPICS.add(topic)).isTrue();
    SEEN.add(cluster);
    assertThat(SEEN).as("all share one cluster").hasSize(1);
  }

  @Test
  void aTestThatBreaksTheNodeIsFollowedByANewOne(RitsemCluster cluster, @TestTopic String topic) {
    cluster.disk(1).fail();
    cluster.link(1, Link.Kind.CLIENTS).cut();
    cluster.killNode(1);

    cluster.restore();

    assertThat(cluster.leader(topic, 0)).isEqualTo(1);
  }

  @Test
  @RitsemTest
  void aTestCanHaveItsOwnNode(RitsemCluster own) {
    assertThat(SEEN).doesNotContain(own);
    assertThat(Waiting.of(own.admin().listTopics())).isEmpty();
  }

  @Nested
  class Inside {
    @Test
    void nestedTestsShareTheNodeAroundThem(RitsemCluster cluster) {
      Set<RitsemCluster> all = new HashSet<>(SEEN);
      all.add(cluster);
      assertThat(all).hasSize(1);
    }
  }
}
