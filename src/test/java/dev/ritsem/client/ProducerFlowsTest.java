package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Envelopes, contexts, rejections and dead letters, against a node and over both transports. */
@Tag("pre-merge")
@RitsemTest(settings = "auto.create.topics.enable=false")
@Timeout(120)
class ProducerFlowsTest {
  private static final long LIMIT_S = 60;
  private static final int SEEDS = 6;

  private final RitsemCluster cluster;
  private final ActorSystem<Void> system;

  ProducerFlowsTest(RitsemCluster cluster, ActorSystem<Void> system) {
    this.cluster = cluster;
    this.system = system;
  }

  /** How the streams reach the node. */
  enum Way {
    TCP,
    IN_PROCESS
  }

  @ParameterizedTest
  @EnumSource
  void anEnvelopeIsEmittedWhenAllItsRecordsAreStored(
      Way way, @TestTopic String one, @TestTopic(partitions = 2) String other) throws Exception {
    List<ProducerEnvelope<String, String, Integer>> envelopes =
        List.of(
            ProducerEnvelope.single(new ProducerRecord<>(one, "a"), 1),
            ProducerEnvelope.passThrough(2),
            ProducerEnvelope.multi(
                List.of(
                    new ProducerRecord<>(other, 1, 77L, "key", "b"),
                    new ProducerRecord<>(one, "c"),
                    new ProducerRecord<>(one, "d")),
                3),
            ProducerEnvelope.passThrough(4));

    List<ProducerResults<String, String, Integer>> results =
        get(
            Source.from(envelopes)
                .via(Producer.flexiFlow(producing(way)))
                .runWith(Sink.seq(), system));

    assertThat(results).extracting(ProducerResults::passThrough).containsExactly(1, 2, 3, 4);
    assertThat(results.get(1).results()).isEmpty();
    List<ProducerResult<String, String, Integer>> three = results.get(2).results();
    assertThat(three).extracting(ProducerResult::topic).containsExactly(other, one, one);
    assertThat(three).extracting(ProducerResult::partition).containsExactly(1, 0, 0);
    assertThat(three).extracting(ProducerResult::offset).containsExactly(0L, 1L, 2L);
    assertThat(three.get(0).timestampMs()).isEqualTo(77);
    assertThat(three).allMatch(ProducerResult::isAcknowledged);
    assertThat(values(way, one)).containsExactly("a", "c", "d");
  }

  @ParameterizedTest
  @EnumSource
  void aContextStaysWithItsRecord(Way way, @TestTopic String topic) throws Exception {
    List<Pair<ProducerResult<String, String, Integer>, Integer>> results =
        get(
            Source.range(0, 99)
                .map(i -> Pair.create(new ProducerRecord<String, String>(topic, "v" + i), i))
                .asSourceWithContext(Pair::second)
                .map(Pair::first)
                .via(Producer.flowWithContext(producing(way)))
                .asSource()
                .runWith(Sink.seq(), system));

    assertThat(results).hasSize(100);
    assertThat(results)
        .allSatisfy(pair -> assertThat(pair.first().offset()).isEqualTo((long) pair.second()));

    List<Pair<ProducerResults<String, String, String>, String>> several =
        get(
            Source.single(Pair.create(List.of(record(topic, "x"), record(topic, "y")), "both"))
                .asSourceWithContext(Pair::second)
                .map(Pair::first)
                .via(Producer.flexiFlowWithContext(producing(way)))
                .asSource()
                .runWith(Sink.seq(), system));
    assertThat(several.get(0).second()).isEqualTo("both");
    assertThat(several.get(0).first().results()).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource
  void aRecordThatTheBrokerRejectsEndsTheStreamByDefault(
      Way way, @TestTopic(configs = "cleanup.policy=compact") String topic) {
    assertThatThrownBy(() ->
            get(
                Source.from(keyed(topic, "a", "", "c"))
                    .runWith(Producer.sink(producing(way)), system)))
        .isInstanceOf(ExecutionException.class)
        .hasRootCauseInstanceOf(InvalidRecordException.class);
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheRejectedRecordOfABatchIsSkipped(
      Way way, @TestTopic(configs = "cleanup.policy=compact") String topic) throws Exception {
    List<ProducerRecord<String, String>> records = keyed(topic, "a", "b", "", "d", "e", "");

    List<ProducerResult<String, String, Integer>> results =
        get(
            Source.from(records)
                .map(record -> ProducerMessage.of(record, 0))
                .via(
                    Producer.flow(
                        producing(way)
                            .withLingerMs(50)
                            .withRejectionPolicy(RejectionPolicy.skip())))
                .runWith(Sink.seq(), system));

    assertThat(results).extracting(ProducerResult::record).isEqualTo(records);
    assertThat(results)
        .extracting(ProducerResult::isAcknowledged)
        .containsExactly(true, true, false, true, true, false);
    assertThat(results)
        .extracting(ProducerResult::offset)
        .containsExactly(0L, 1L, -1L, 2L, 3L, -1L);
    assertThat(results.get(2).rejection().orElseThrow()).isInstanceOf(InvalidRecordException.class);
    assertThat(values(way, topic)).containsExactly("value 0", "value 1", "value 3", "value 4");
  }

  @ParameterizedTest
  @EnumSource
  void aRejectedRecordIsSentToTheDeadLetterTopic(
      Way way,
      @TestTopic(configs = "cleanup.policy=compact") String topic,
      @TestTopic String letters)
      throws Exception {
    ProducerRecord<String, String> bad = new ProducerRecord<>(topic, 0, 123L, null, "bad");
    bad.headers().add("mine", new byte[] {7});

    get(
        Source.from(List.of(keyed(topic, "a").get(0), bad))
            .runWith(
                Producer.sink(
                    producing(way).withRejectionPolicy(RejectionPolicy.deadLetter(letters))),
                system));

    List<ConsumerRecord<String, String>> put = read(way, letters);
    assertThat(put).hasSize(1);
    ConsumerRecord<String, String> letter = put.get(0);
    assertThat(letter.value()).isEqualTo("bad");
    assertThat(letter.timestamp()).isEqualTo(123);
    assertThat(letter.headers().lastHeader("mine").value()).containsExactly(7);
    assertThat(header(letter, DeadLetters.TOPIC)).isEqualTo(topic);
    assertThat(header(letter, DeadLetters.PARTITION)).isEqualTo("0");
    assertThat(header(letter, DeadLetters.ERROR)).isEqualTo(InvalidRecordException.class.getName());
    assertThat(values(way, topic)).containsExactly("value 0");
  }

  @ParameterizedTest
  @EnumSource
  void recordsThatCannotBeSentAreRejectedToo(
      Way way, @TestTopic String topic, @TestTopic String letters) throws Exception {
    Serializer<String> choosy =
        (name, text) -> {
          if (text.startsWith("unspeakable")) {
            throw new IllegalArgumentException("no word for " + text);
          }
          return text.getBytes(StandardCharsets.UTF_8);
        };
    ProducerSettings<String, String> settings =
        ProducerSettings.create(new StringSerializer(), choosy)
            .withConnector(connector(way))
            .with(ProducerKeys.MAX_REQUEST_SIZE, 2_000)
            .with(ProducerKeys.MAX_BLOCK_MS, 2_000L)
            .withRejectionPolicy(RejectionPolicy.deadLetter(letters));
    List<ProducerRecord<String, String>> records =
        List.of(
            record(topic, "one"),
            new ProducerRecord<>(topic, "key", "unspeakable"),
            record("no-such-topic", "lost"),
            record(topic, "x".repeat(3_000)),
            record(topic, "two"));

    List<ProducerResult<String, String, Done>> results =
        get(
            Source.from(records)
                .map(record -> ProducerMessage.of(record, Done.getInstance()))
                .via(Producer.flow(settings))
                .runWith(Sink.seq(), system));

    assertThat(results.stream().map(result -> result.rejection().map(Object::getClass)))
        .isEqualTo(
            List.of(
                Optional.empty(),
                Optional.of(SerializationException.class),
                Optional.of(org.apache.kafka.common.errors.TimeoutException.class),
                Optional.of(RecordTooLargeException.class),
                Optional.empty()));
    assertThat(values(way, topic)).containsExactly("one", "two");
    List<ConsumerRecord<String, String>> put = read(way, letters);
    assertThat(put).extracting(ConsumerRecord::key).containsExactly("key", null, null);
    assertThat(put).extracting(ConsumerRecord::value).containsExactly(null, "lost", null);
    assertThat(header(put.get(1), DeadLetters.TOPIC)).isEqualTo("no-such-topic");
  }

  @ParameterizedTest
  @EnumSource
  void acceptedRecordsKeepTheirOrderAroundRejectedOnes(Way way) {
    Seeds.forEach(ProducerFlowsTest.class, SEEDS, seed -> keepsOrder(way, seed));
  }

  private void keepsOrder(Way way, long seed) {
    Random random = Seeds.random(seed);
    String topic = "order-" + way + "-" + seed;
    cluster.createTopic(topic, 2, 0, Map.of("cleanup.policy", "compact"));
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    List<List<String>> good = List.of(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < 400; i++) {
      boolean bad = random.nextInt(20) == 0;
      int partition = random.nextInt(2);
      records.add(new ProducerRecord<>(topic, partition, bad ? null : "k" + i, "v" + i));
      if (!bad) {
        good.get(partition).add("v" + i);
      }
    }
    // Small batches, so that several are out when one is rejected.
    ProducerSettings<String, String> settings =
        producing(way)
            .withBatchSize(100 + random.nextInt(400))
            .withLingerMs(random.nextInt(3))
            // The batches behind a rejected one are sent again after this pause.
            .with(ConnectionKeys.RETRY_BACKOFF_MS, 5L)
            .withRejectionPolicy(RejectionPolicy.skip());
    try {
      List<ProducerResult<String, String, Integer>> results =
          get(
              Source.from(records)
                  .map(record -> ProducerMessage.of(record, 0))
                  .via(Producer.flow(settings))
                  .runWith(Sink.seq(), system));
      assertThat(results).hasSameSizeAs(records);
      assertThat(results)
          .allSatisfy(result ->
              assertThat(result.isAcknowledged()).isEqualTo(result.record().key() != null));
      for (int partition = 0; partition < 2; partition++) {
        assertThat(readPartition(way, new TopicPartition(topic, partition)))
            .isEqualTo(good.get(partition));
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @EnumSource
  void offsetsAreCommittedWhenTheirRecordsAreStored(
      Way way, @TestTopic String from, @TestTopic String to) throws Exception {
    write(way, from, IntStream.range(0, 50).mapToObj(Integer::toString).toList());
    String group = "copy-" + way;

    DrainingControl<Done> copying =
        Consumer.committableSource(consuming(way).withGroupId(group), Subscriptions.topics(from))
            .map(message ->
                ProducerEnvelope.multi(
                    List.of(
                        record(to, message.record().value()),
                        record(to, message.record().value() + "'")),
                    message.committableOffset()))
            .toMat(
                Producer.committableSink(producing(way), CommitterSettings.create()),
                DrainingControl::create)
            .run(system);
    awaitEnd(to, 100);
    get(copying.drainAndShutdown(system.executionContext()));

    try (Admin admin = Admin.create(AdminSettings.create().withConnector(connector(way)), system)) {
      assertThat(
              Objects.requireNonNull(
                      get(admin.listConsumerGroupOffsets(group)).get(new TopicPartition(from, 0)))
                  .offset())
          .isEqualTo(50);
    }
    assertThat(values(way, to)).startsWith("0", "0'", "1", "1'").hasSize(100);
  }

  @ParameterizedTest
  @EnumSource
  void aValueThatCannotBeReadIsAnElementWithItsBytes(
      Way way, @TestTopic String topic, @TestTopic String letters) throws Exception {
    get(
        Source.from(List.of(new byte[] {0, 0, 0, 1}, new byte[] {9}, new byte[] {0, 0, 0, 2}))
            .map(bytes -> new ProducerRecord<byte[], byte[]>(topic, bytes))
            .runWith(Producer.sink(raw(way)), system));
    ConsumerSettings<Deserialized<byte[]>, Deserialized<Integer>> careful =
        ConsumerSettings.create(
                Deserialized.by(new ByteArrayDeserializer()),
                Deserialized.by(new IntegerDeserializer()))
            .withConnector(connector(way))
            .withAutoOffsetReset("earliest")
            .withGroupId("careful-" + way);
    CommitterSettings committing =
        CommitterSettings.create().withMaxInterval(Duration.ofMillis(20));

    Pair<DrainingControl<Done>, CompletionStage<List<Integer>>> running =
        Consumer.committableSource(careful, Subscriptions.topics(topic))
            .divertTo(
                akka.stream.javadsl.Flow
                    .<ConsumerMessage.CommittableMessage<
                            Deserialized<byte[]>, Deserialized<Integer>>>
                        create()
                    .map(message ->
                        ProducerEnvelope.<byte[], byte[], CommittableOffset>single(
                            DeadLetters.of(letters, message.record()), message.committableOffset()))
                    .to(Producer.committableSink(raw(way), committing)),
                message -> !message.record().value().isReadable())
            .alsoToMat(
                akka.stream.javadsl.Flow
                    .<ConsumerMessage.CommittableMessage<
                            Deserialized<byte[]>, Deserialized<Integer>>>
                        create()
                    .map(ConsumerMessage.CommittableMessage::committableOffset)
                    .toMat(Committer.sink(committing), Keep.right()),
                DrainingControl::create)
            .map(message -> Objects.requireNonNull(message.record().value().get()))
            .toMat(Sink.seq(), Keep.both())
            .run(system);
    awaitEnd(letters, 1);
    awaitCommitted("careful-" + way, new TopicPartition(topic, 0), 3);
    get(running.first().drainAndShutdown(system.executionContext()));

    assertThat(get(running.second())).containsExactly(1, 2);
    ConsumerRecord<String, String> letter = read(way, letters).get(0);
    assertThat(letter.value()).isEqualTo("\t");
    assertThat(header(letter, DeadLetters.OFFSET)).isEqualTo("1");
  }

  // ---- The ways to the node

  private TransportConnector connector(Way way) {
    return way == Way.TCP
        ? dev.ritsem.client.internal.transport.TcpConnector.plaintext(cluster.bootstrapServers())
        : (TransportConnector) cluster.inProcess();
  }

  private ProducerSettings<String, String> producing(Way way) {
    return ProducerSettings.create(new StringSerializer(), new StringSerializer())
        .withConnector(connector(way));
  }

  private ProducerSettings<byte[], byte[]> raw(Way way) {
    return ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
        .withConnector(connector(way));
  }

  private ConsumerSettings<String, String> consuming(Way way) {
    return cluster
        .consumerSettings(new StringDeserializer(), new StringDeserializer())
        .withConnector(connector(way));
  }

  private static ProducerRecord<String, String> record(String topic, String value) {
    return new ProducerRecord<>(topic, value);
  }

  /** An empty key means none. */
  private static List<ProducerRecord<String, String>> keyed(String topic, String... keys) {
    return IntStream.range(0, keys.length)
        .mapToObj(
            i -> new ProducerRecord<>(topic, 0, keys[i].isEmpty() ? null : keys[i], "value " + i))
        .toList();
  }

  private void write(Way way, String topic, List<String> values) throws Exception {
    get(
        Source.from(values)
            .map(value -> record(topic, value))
            .runWith(Producer.sink(producing(way)), system));
  }

  private List<String> values(Way way, String topic) throws Exception {
    return read(way, topic).stream().map(ConsumerRecord::value).toList();
  }

  private List<ConsumerRecord<String, String>> read(Way way, String topic) throws Exception {
    return get(
        Consumer.plainSource(
                consuming(way),
                Subscriptions.topics(topic)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .runWith(Sink.seq(), system));
  }

  private List<String> readPartition(Way way, TopicPartition partition) throws Exception {
    return get(
        Consumer.plainSource(
                consuming(way),
                Subscriptions.assignment(partition)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system));
  }

  private void awaitEnd(String topic, long offset) {
    TopicPartition partition = new TopicPartition(topic, 0);
    Map<TopicPartition, OffsetQuery> latest = Map.of(partition, OffsetQuery.latest());
    Patience.await(() ->
        Objects.requireNonNull(get(cluster.admin().listOffsets(latest)).get(partition)).offset()
            >= offset);
  }

  private void awaitCommitted(String group, TopicPartition partition, long offset) {
    Patience.await(() -> {
      var committed = get(cluster.admin().listConsumerGroupOffsets(group)).get(partition);
      return committed != null && committed.offset() >= offset;
    });
  }

  private static String header(ConsumerRecord<?, ?> record, String name) {
    Header header = record.headers().lastHeader(name);
    return new String(header.value(), StandardCharsets.UTF_8);
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }
}
