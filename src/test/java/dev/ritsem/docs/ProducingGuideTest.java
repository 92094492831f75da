package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerMessage;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerResults;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippets of docs/guides/develop/produce.md. */
@RitsemTest
@Timeout(120)
class ProducingGuideTest {
  private static final List<String> LINES = List.of("one", "two", "three");

  @Test
  void aSink(ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);

    CompletionStage<Done> produced =
        Source.from(LINES)
            .map(line -> new ProducerRecord<String, String>(topic, line))
            .runWith(Producer.sink(producerSettings), system);

    get(produced);
    assertThat(read(system, servers, topic)).isEqualTo(LINES);
  }

  @Test
  void results(ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    CompletionStage<List<ProducerResult<String, String, Integer>>> results =
        Source.range(1, 3)
            .map(n -> ProducerMessage.of(new ProducerRecord<>(topic, "key", "value " + n), n))
            .via(Producer.flow(producerSettings))
            .runWith(Sink.seq(), system);

    assertThat(get(results)).extracting(ProducerResult::offset).containsExactly(0L, 1L, 2L);
  }

  @Test
  void envelopes(
      ActorSystem<Void> system,
      @BootstrapServers String servers,
      @TestTopic String topic,
      @TestTopic String audit)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    CompletionStage<List<ProducerResults<String, String, String>>> results =
        Source.from(LINES)
            .map(line ->
                line.startsWith("t")
                    ? ProducerEnvelope.multi(
                        List.of(
                            new ProducerRecord<String, String>(topic, line),
                            new ProducerRecord<String, String>(audit, "sent " + line)),
                        line)
                    : ProducerEnvelope.<String, String, String>passThrough(line))
            .via(Producer.flexiFlow(producerSettings))
            .runWith(Sink.seq(), system);

    assertThat(get(results)).extracting(ProducerResults::passThrough).isEqualTo(LINES);
    assertThat(read(system, servers, audit)).containsExactly("sent two", "sent three");
  }

  @Test
  void policies(
      ActorSystem<Void> system,
      @BootstrapServers String servers,
      @TestTopic(configs = "cleanup.policy=compact") String topic,
      @TestTopic String deadLetters)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    ProducerSettings<String, String> withDeadLetters =
        producerSettings.withRejectionPolicy(RejectionPolicy.deadLetter(deadLetters));

    ProducerSettings<String, String> strictForAudit =
        producerSettings.withRejectionPolicy(rejection ->
            rejection.topic().startsWith("audit")
                ? new RejectionPolicy.Stop()
                : new RejectionPolicy.Skip());

    for (ProducerSettings<String, String> each : List.of(withDeadLetters, strictForAudit)) {
      get(
          Source.from(LINES)
              .map(line -> new ProducerRecord<String, String>(topic, line))
              .runWith(Producer.sink(each), system));
    }
    assertThat(read(system, servers, deadLetters)).isEqualTo(LINES);
  }

  @Test
  void contexts(ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    CompletionStage<List<Integer>> lengths =
        Source.from(LINES)
            .asSourceWithContext(String::length)
            .map(line -> new ProducerRecord<String, String>(topic, line))
            .via(Producer.flowWithContext(producerSettings))
            .asSource()
            .map(pair -> pair.second())
            .runWith(Sink.seq(), system);

    assertThat(get(lengths)).containsExactly(3, 3, 5);
  }

  @Test
  void aPartitioner(
      ActorSystem<Void> system,
      @BootstrapServers String servers,
      @TestTopic(partitions = 3) String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    ProducerSettings<String, String> byLength =
        producerSettings.withPartitioner(
            (name, key, value, partitions) -> value == null ? 0 : value.length % partitions);

    List<ProducerResult<String, String, NotUsed>> results =
        get(
            Source.from(LINES)
                .map(line -> new ProducerRecord<String, String>(topic, line))
                .map(record -> ProducerMessage.of(record, NotUsed.getInstance()))
                .via(Producer.flow(byLength))
                .runWith(Sink.seq(), system));
    assertThat(results).extracting(ProducerResult::partition).containsExactly(0, 0, 2);
  }

  @Test
  void withoutAStream(
      ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings = settings(servers);
    SendProducer<String, String> producer = SendProducer.create(producerSettings, system);
    CompletionStage<ProducerResult<String, String, Done>> sent =
        producer.send(new ProducerRecord<>(topic, "value"));

    assertThat(get(sent).offset()).isEqualTo(0);
    get(producer.closeAsync());
  }

  @Test
  void withoutASocket(ActorSystem<Void> system, RitsemNode node, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withConnector(node.inProcess());

    get(
        Source.from(IntStream.range(0, 10).mapToObj(Integer::toString).toList())
            .map(line -> new ProducerRecord<String, String>(topic, line))
            .runWith(Producer.sink(producerSettings), system));
    assertThat(read(system, node.bootstrapServers(), topic)).hasSize(10);
  }

  private static ProducerSettings<String, String> settings(String servers) {
    return ProducerSettings.create(new StringSerializer(), new StringSerializer())
        .withBootstrapServers(servers);
  }

  private static List<String> read(ActorSystem<Void> system, String servers, String topic)
      throws Exception {
    return get(
        Consumer.plainSource(
                ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                    .withAutoOffsetReset("earliest")
                    .withBootstrapServers(servers),
                Subscriptions.topics(topic).stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
