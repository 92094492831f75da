package dev.ritsem.client.serde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Control;
import dev.ritsem.client.Deserialized;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of source and sink, with a serde whose waits the test ends. */
@RitsemTest(
    settings = {
      "transaction.state.log.num.partitions=1",
      "share.coordinator.state.topic.num.partitions=1"
    })
@Timeout(120)
class PendingSchemaTest {
  /** Each value that starts with "new" has its own schema. */
  private static final List<String> VALUES = List.of("new 1", "a", "new 2", "b", "new 3");

  private final RuntimeException outage = new IllegalStateException("the registry is down");
  private final Map<String, CompletableFuture<Void>> schemas = new ConcurrentHashMap<>();
  private final BlockingQueue<CompletableFuture<Void>> waits = new LinkedBlockingQueue<>();
  private final Serializer<String> serializer = (name, value) -> known(value).getBytes(UTF_8);
  private final Deserializer<String> deserializer =
      (name, bytes) -> known(new String(bytes, UTF_8));
  private RitsemCluster cluster;
  private String input;

  enum Reading {
    PLAIN,
    COMMITTABLE,
    AT_MOST_ONCE,
    PARTITIONED,
    COMMITTABLE_PARTITIONED,
    SHARE
  }

  enum Writing {
    SINK,
    SEND,
    TRANSACTIONAL
  }

  @BeforeEach
  void produce(RitsemCluster cluster, @TestTopic String input) throws Exception {
    this.cluster = cluster;
    this.input = input;
    get(
        Source.from(VALUES)
            .map(value -> new ProducerRecord<String, String>(input, value))
            .runWith(
                Producer.sink(
                    cluster.producerSettings(new StringSerializer(), new StringSerializer())),
                cluster.system()));
  }

  @ParameterizedTest
  @EnumSource
  void sourcesKeepTheOrder(Reading kind) throws Exception {
    var read = source(kind).take(VALUES.size()).runWith(Sink.seq(), cluster.system());
    endWaits(3);
    assertThat(get(read)).isEqualTo(VALUES);
    assertThat(waits).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "PARTITIONED", "SHARE"})
  void anOutageFailsASourceThatToleratesPoisonRecords(Reading kind) throws Exception {
    var read = source(kind).runWith(Sink.seq(), cluster.system());
    waits.take().completeExceptionally(outage);
    assertThatThrownBy(() -> get(read)).cause().isSameAs(outage);
  }

  @Test
  void aWaitingSourceRespondsAndHasNotPassedTheRecord() throws Exception {
    TopicPartition partition = new TopicPartition(input, 0);
    var run = source(Reading.PLAIN).toMat(Sink.seq(), Keep.both()).run(cluster.system());
    endWaits(1);
    CompletableFuture<Void> second = waits.take();
    assertThat(get(run.first().positions())).containsEntry(partition, 2L);

    get(run.first().seek(partition, StartAt.offset(3)));
    second.complete(null);
    assertThat(waits.take()).isNotDone();
    get(run.first().shutdown());
    assertThat(get(run.second())).containsExactly("new 1", "a", "b");
  }

  @ParameterizedTest
  @EnumSource
  void sinksKeepTheOrder(Writing kind, @TestTopic String output) throws Exception {
    var written = write(kind, output);
    endWaits(4);
    get(written);
    assertThat(stored(output)).isEqualTo(VALUES);
    assertThat(waits).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anOutageFailsASinkThatSkipsRejectedRecords(Writing kind, @TestTopic String output)
      throws Exception {
    var written = write(kind, output);
    waits.take().completeExceptionally(outage);
    assertThatThrownBy(() -> get(written)).cause().isSameAs(outage);
    assertThat(stored(output)).isEmpty();
  }

  @Test
  void theDeadLetterOfABadKeyKeepsItsValue(@TestTopic String letters) throws Exception {
    Serializer<String> broken =
        (name, key) -> {
          throw new SerializationException("bad key");
        };
    var written =
        Source.single(new ProducerRecord<>(input, "key", "new"))
            .runWith(
                Producer.sink(
                    cluster
                        .producerSettings(broken, serializer)
                        .withRejectionPolicy(RejectionPolicy.deadLetter(letters))),
                cluster.system());
    endWaits(1);
    get(written);
    assertThat(stored(letters)).containsExactly("new");
  }

  private String known(String value) {
    CompletableFuture<Void> schema =
        schemas.computeIfAbsent(value, any -> new CompletableFuture<>());
    if (value.startsWith("new") && !schema.isDone()) {
      waits.add(schema);
      throw new SchemaPendingException(schema);
    }
    return value;
  }

  private void endWaits(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      waits.take().complete(null);
    }
  }

  private Source<String, Control> source(Reading kind) throws Exception {
    var alone = cluster.consumerSettings(new StringDeserializer(), Deserialized.by(deserializer));
    var member = alone.withGroupId(input);
    Subscription all = Subscriptions.topics(input);
    Subscription bounded = all.stoppingAt(StopAt.endAsOfNow());
    Source<ConsumerRecord<String, Deserialized<String>>, Control> records =
        switch (kind) {
          case PLAIN -> Consumer.plainSource(alone, bounded);
          case COMMITTABLE ->
              Consumer.committableSource(member, all).map(message -> message.record());
          case AT_MOST_ONCE -> Consumer.atMostOnceSource(member, all);
          case PARTITIONED ->
              Consumer.plainPartitionedSource(alone, bounded)
                  .flatMapMerge(2, pair -> pair.second());
          case COMMITTABLE_PARTITIONED ->
              Consumer.committablePartitionedSource(member, all)
                  .flatMapMerge(2, pair -> pair.second())
                  .map(message -> message.record());
          case SHARE -> {
            shareFromTheStart();
            yield Consumer.shareSource(member, all).map(message -> message.record());
          }
        };
    return records.map(record -> record.value().toString());
  }

  private void shareFromTheStart() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      var earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, input), List.of(earliest)))
          .all()
          .get();
    }
  }

  private CompletionStage<?> write(Writing kind, String output) {
    var settings = cluster.producerSettings(serializer, serializer);
    var records =
        VALUES.stream().map(value -> new ProducerRecord<>(output, "new key", value)).toList();
    return switch (kind) {
      case SINK ->
          Source.from(records)
              .runWith(
                  Producer.sink(settings.withRejectionPolicy(RejectionPolicy.skip())),
                  cluster.system());
      case SEND -> {
        try (var producer = SendProducer.create(settings, cluster.system())) {
          yield CompletableFuture.allOf(
              records.stream()
                  .map(record -> producer.send(record).toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new));
        }
      }
      case TRANSACTIONAL ->
          Transactional.source(strings().withGroupId(input), Subscriptions.topics(input))
              .take(VALUES.size())
              .map(message ->
                  ProducerEnvelope.single(
                      records.get((int) message.record().offset()), message.committableOffset()))
              .runWith(Transactional.sink(settings, output), cluster.system());
    };
  }

  private ConsumerSettings<String, String> strings() {
    return cluster.consumerSettings(new StringDeserializer(), new StringDeserializer());
  }

  private List<String> stored(String topic) throws Exception {
    return get(
        Consumer.plainSource(strings(), Subscriptions.topics(topic).stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), cluster.system()));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }
}
