package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import akka.stream.testkit.javadsl.TestSink;
import dev.ritsem.client.ClientMetrics;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import dev.ritsem.client.TransactionalSourceSettings;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.duration.FiniteDuration;

/** The meters of docs/guides/develop/client-metrics.md, from streams that run against a node. */
@RitsemTest
@Timeout(120)
class ClientMetricsGuideTest {
  private static final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private ActorSystem<Void> system;
  private String topic;
  private ProducerSettings<String, String> producer;
  private ConsumerSettings<String, String> consumer;

  @BeforeAll
  static void register(ActorSystem<Void> system) {
    ClientMetrics.register(system, registry);
  }

  @BeforeEach
  void produceTenRecords(
      ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic) {
    this.system = system;
    this.topic = topic;
    producer =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers)
            .withClientId(topic);
    consumer =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(servers)
            .withClientId(topic)
            .withGroupId(topic)
            .withAutoOffsetReset("earliest");
    Source.range(1, 10)
        .map(n -> new ProducerRecord<>(topic, "key", "value"))
        .runWith(Producer.sink(producer), system)
        .toCompletableFuture()
        .join();
  }

  @Test
  void producers() {
    Source.single(new ProducerRecord<>(topic, "key", "x".repeat(2_000_000)))
        .runWith(Producer.sink(producer.withRejectionPolicy(RejectionPolicy.skip())), system)
        .toCompletableFuture()
        .join();

    assertThat(count("producer.records")).isEqualTo(10);
    assertThat(count("producer.bytes")).isBetween(80.0, 1_000.0);
    assertThat(count("producer.records.rejected")).isEqualTo(1);
    assertThat(
            registry
                .get("ritsem.client.requests")
                .tags("client.id", topic, "api", "Produce")
                .timer()
                .totalTime(TimeUnit.NANOSECONDS))
        .isPositive();
  }

  @Test
  @Tag("pre-merge")
  void lagAndCommits() {
    var running =
        Consumer.committableSource(consumer, Subscriptions.topics(topic))
            .toMat(TestSink.create(system), Keep.both())
            .run(system);
    running
        .second()
        .request(1)
        .expectNext(FiniteDuration.create(60, TimeUnit.SECONDS))
        .committableOffset()
        .commit()
        .toCompletableFuture()
        .join();
    var lag =
        registry
            .find("ritsem.client.consumer.lag")
            .tags("group", topic, "topic", topic, "partition", "0");

    Patience.await(() -> lag.gauges().stream().anyMatch(gauge -> gauge.value() == 9));
    running.first().shutdown().toCompletableFuture().join();

    assertThat(lag.gauges()).isEmpty();
    assertThat(count("consumer.records")).isEqualTo(1);
    assertThat(count("consumer.bytes")).isEqualTo(count("producer.bytes"));
    assertThat(count("commits.completed")).isEqualTo(1);
  }

  @Test
  void transactions(@TestTopic String output) {
    var transactions =
        TransactionalSourceSettings.create(topic)
            .withMaxBatch(4)
            .withMaxInterval(Duration.ofSeconds(50));
    var done =
        Transactional.source(consumer, Subscriptions.topics(topic))
            .map(message -> {
              String value = "x".repeat(message.record().offset() == 9 ? 2_000_000 : 1);
              return ProducerEnvelope.single(
                  new ProducerRecord<>(output, "key", value), message.committableOffset());
            })
            .runWith(Transactional.sink(producer, transactions), system);

    assertThat(done).failsWithin(Duration.ofSeconds(60));
    Patience.await(() -> count("transactions.failed") == 1 && count("transactions.committed") == 2);
  }

  private double count(String name) {
    return registry.get("ritsem.client." + name).tag("client.id", topic).counters().stream()
        .mapToDouble(Counter::count)
        .sum();
  }
}
