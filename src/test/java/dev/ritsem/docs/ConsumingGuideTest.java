package dev.ritsem.docs;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Acknowledger;
import dev.ritsem.client.Admin;
import dev.ritsem.client.Committer;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.Deserialized;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import dev.ritsem.client.TransactionalProducer;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippets of consume.md, exactly-once.md and queues.md in docs/guides/develop. */
@RitsemTest
@Timeout(120)
class ConsumingGuideTest {
  private static final List<String> LINES = List.of("one", "two", "three");

  private final Queue<String> billed = new ConcurrentLinkedQueue<>();

  @Test
  void allRecordsOfATopic(
      ActorSystem<Void> system, @BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    write(system, servers, topic, LINES);
    ConsumerSettings<String, String> consumerSettings =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(servers);

    CompletionStage<List<String>> all =
        Consumer.plainSource(
                consumerSettings,
                Subscriptions.topics(topic)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system);

    assertThat(get(all)).isEqualTo(LINES);
  }

  @Test
  @RitsemTest
  void theExampleOfTheReadme(ActorSystem<Void> system, @BootstrapServers String servers)
      throws Exception {
    List<String> lines = LINES;
    ConsumerSettings<String, String> consumerSettings = settings(servers);
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);

    Source.from(lines)
        .map(line -> new ProducerRecord<String, String>("rides", line))
        .runWith(Producer.sink(producerSettings), system);

    CompletionStage<List<String>> firstRides =
        Consumer.plainSource(consumerSettings, Subscriptions.topics("rides"))
            .map(ConsumerRecord::value)
            .take(3)
            .runWith(Sink.seq(), system);

    assertThat(get(firstRides)).isEqualTo(lines);
  }

  @Test
  void aTransactionWithoutAnInputRecord(
      ActorSystem<Void> system,
      @BootstrapServers String servers,
      @TestTopic String orders,
      @TestTopic String payments)
      throws Exception {
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);

    TransactionalProducer<String, String> producer =
        TransactionalProducer.create(producerSettings, "checkout-1", system);

    CompletionStage<List<ProducerResult<String, String, Done>>> committed =
        producer.send(
            List.of(
                new ProducerRecord<>(orders, "order-17", "placed"),
                new ProducerRecord<>(payments, "order-17", "requested")));

    assertThat(get(committed)).map(ProducerResult::topic).containsExactly(orders, payments);
    get(producer.closeAsync());
  }

  @Test
  void aMemberOfAGroup(
      ActorSystem<Void> system,
      Admin admin,
      @BootstrapServers String servers,
      @TestTopic String topic)
      throws Exception {
    write(system, servers, topic, LINES);
    ConsumerSettings<String, String> consumerSettings = settings(servers);
    DrainingControl<Done> control =
        Consumer.committableSource(
                consumerSettings.withGroupId("billing"), Subscriptions.topics(topic))
            .mapAsyncUnordered(
                8, message -> bill(message.record()).thenApply(done -> message.committableOffset()))
            .toMat(Committer.sink(CommitterSettings.create()), DrainingControl::create)
            .run(system);

    await(() -> billed.size() >= LINES.size());
    get(control.drainAndShutdown(system.executionContext()));
    assertThat(committed(admin, "billing", topic)).isEqualTo(3);
  }

  @Test
  void aMemberOfAShareGroup(
      ActorSystem<Void> system,
      Admin admin,
      @BootstrapServers String servers,
      @TestTopic String topic)
      throws Exception {
    write(system, servers, topic, LINES);
    ConsumerSettings<String, String> consumerSettings = settings(servers);
    startWorkersAtEarliest(admin);
    DrainingControl<Done> control =
        Consumer.shareSource(consumerSettings.withGroupId("workers"), Subscriptions.topics(topic))
            .mapAsyncUnordered(
                8,
                job ->
                    bill(job.record())
                        .handle((done, failure) -> failure == null ? job.accept() : job.release()))
            .toMat(Acknowledger.sink(), DrainingControl::create)
            .run(system);

    await(() -> billed.size() >= LINES.size());
    get(control.drainAndShutdown(system.executionContext()));
    assertThat(billed).hasSameElementsAs(LINES);
  }

  @Test
  @RitsemTest
  void kafkasShareConsumer(ActorSystem<Void> system, Admin admin, @BootstrapServers String servers)
      throws Exception {
    write(system, servers, "jobs", LINES);
    startWorkersAtEarliest(admin);

    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", "workers",
            "share.acknowledgement.mode", "explicit");
    try (KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("jobs"));
      while (isRunning()) {
        for (ConsumerRecord<String, String> job : consumer.poll(Duration.ofSeconds(1))) {
          consumer.acknowledge(job, work(job) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
        }
        consumer.commitSync();
      }
    }

    assertThat(billed).hasSameElementsAs(LINES);
  }

  private boolean isRunning() {
    return billed.size() < LINES.size();
  }

  private boolean work(ConsumerRecord<String, String> job) {
    return billed.add(job.value());
  }

  private static void startWorkersAtEarliest(Admin admin) throws Exception {
    get(
        admin.incrementalAlterConfig(
            new ConfigResource(ConfigResource.Type.GROUP, "workers"),
            List.of(
                new AlterConfigOp(
                    new ConfigEntry("share.auto.offset.reset", "earliest"),
                    AlterConfigOp.OpType.SET))));
  }

  private CompletionStage<Done> bill(ConsumerRecord<String, String> record) {
    billed.add(record.value());
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Test
  void fromTopicToTopic(
      ActorSystem<Void> system,
      Admin admin,
      @BootstrapServers String servers,
      @TestTopic String from,
      @TestTopic String to)
      throws Exception {
    write(system, servers, from, LINES);
    ConsumerSettings<String, String> consumerSettings = settings(servers).withGroupId("shouting");
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);
    DrainingControl<Done> control =
        Consumer.committableSource(consumerSettings, Subscriptions.topics(from))
            .map(message ->
                ProducerEnvelope.single(
                    new ProducerRecord<String, String>(to, message.record().value() + "!"),
                    message.committableOffset()))
            .toMat(
                Producer.committableSink(producerSettings, CommitterSettings.create()),
                DrainingControl::create)
            .run(system);

    assertThat(take(system, servers, to, 3)).containsExactly("one!", "two!", "three!");
    get(control.drainAndShutdown(system.executionContext()));
    assertThat(committed(admin, "shouting", from)).isEqualTo(3);
  }

  @Test
  void exactlyOnce(
      ActorSystem<Void> system,
      Admin admin,
      @BootstrapServers String servers,
      @TestTopic String from,
      @TestTopic String to)
      throws Exception {
    write(system, servers, from, LINES);
    ConsumerSettings<String, String> consumerSettings =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(servers)
            .withGroupId("invoicing")
            .withAutoOffsetReset("earliest");
    ProducerSettings<String, String> producerSettings =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);
    DrainingControl<Done> control =
        Transactional.source(consumerSettings, Subscriptions.topics(from))
            .map(message ->
                ProducerEnvelope.single(
                    new ProducerRecord<String, String>(to, "paid " + message.record().value()),
                    message.committableOffset()))
            .toMat(Transactional.sink(producerSettings, "invoicing-1"), DrainingControl::create)
            .run(system);

    assertThat(take(system, servers, to, 3)).containsExactly("paid one", "paid two", "paid three");
    get(control.drainAndShutdown(system.executionContext()));
    await(() -> committed(admin, "invoicing", from) == 3);
  }

  @Test
  void invalidRecords(
      ActorSystem<Void> system,
      Admin admin,
      @BootstrapServers String servers,
      @TestTopic String topic,
      @TestTopic String letters)
      throws Exception {
    write(system, servers, topic, List.of("\0\0\0\7", "nonsense", "\0\0\0\10"));
    ConsumerSettings<Deserialized<byte[]>, Deserialized<Integer>> consumerSettings =
        ConsumerSettings.create(
                Deserialized.by(new ByteArrayDeserializer()),
                Deserialized.by(new IntegerDeserializer()))
            .withBootstrapServers(servers)
            .withAutoOffsetReset("earliest");
    ProducerSettings<byte[], byte[]> rawSettings =
        ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
            .withBootstrapServers(servers);
    Queue<Integer> numbers = new ConcurrentLinkedQueue<>();

    Sink<CommittableMessage<Deserialized<byte[]>, Deserialized<Integer>>, CompletionStage<Done>>
        deadLetterSink =
            Flow.<CommittableMessage<Deserialized<byte[]>, Deserialized<Integer>>>create()
                .map(message ->
                    ProducerEnvelope.<byte[], byte[], CommittableOffset>single(
                        DeadLetters.of(letters, message.record()), message.committableOffset()))
                .toMat(
                    Producer.committableSink(rawSettings, CommitterSettings.create()),
                    Keep.right());
    DrainingControl<Done> control =
        Consumer.committableSource(
                consumerSettings.withGroupId("careful"), Subscriptions.topics(topic))
            .divertToMat(
                deadLetterSink, message -> !message.record().value().isReadable(), Keep.both())
            .map(message -> {
              numbers.add(message.record().value().get());
              return message.committableOffset();
            })
            .toMat(
                Committer.sink(CommitterSettings.create()),
                (diverting, committed) ->
                    DrainingControl.create(
                        diverting.first(),
                        diverting.second().thenCombine(committed, (_, done) -> done)))
            .run(system);

    await(() -> numbers.size() == 2);
    get(control.drainAndShutdown(system.executionContext()));
    assertThat(committed(admin, "careful", topic)).isEqualTo(3);
    assertThat(take(system, servers, letters, 1)).containsExactly("nonsense");
    assertThat(numbers).containsExactly(7, 8);
  }

  private static long committed(Admin admin, String group, String topic) throws Exception {
    var offsets = get(admin.listConsumerGroupOffsets(group)).get(new TopicPartition(topic, 0));
    return offsets == null ? -1 : offsets.offset();
  }

  private static ConsumerSettings<String, String> settings(String servers) {
    return ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
        .withBootstrapServers(servers)
        .withAutoOffsetReset("earliest");
  }

  private static List<String> take(
      ActorSystem<Void> system, String servers, String topic, int count) throws Exception {
    return get(
        Consumer.plainSource(settings(servers), Subscriptions.topics(topic))
            .map(ConsumerRecord::value)
            .take(count)
            .runWith(Sink.seq(), system));
  }

  private static void write(
      ActorSystem<Void> system, String servers, String topic, List<String> values)
      throws Exception {
    get(
        Source.from(values)
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.sink(
                    ProducerSettings.create(new StringSerializer(), new StringSerializer())
                        .withBootstrapServers(servers)),
                system));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
