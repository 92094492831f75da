package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.client.serde.AvroSerde;
import dev.ritsem.client.serde.SchemaRegistry;
import dev.ritsem.client.serde.SchemaRegistryException;
import dev.ritsem.client.serde.ShopSchemas;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RitsemTest(settings = "auto.create.topics.enable=false")
class TransactionalProducerTest {
  private RitsemCluster cluster;
  private String orders;
  private String compacted;

  @BeforeEach
  void createTopics(RitsemCluster cluster) {
    this.cluster = cluster;
    orders = cluster.createTopic(1);
    compacted = orders + "-compacted";
    cluster.createTopic(compacted, 1, 1, Map.of("cleanup.policy", "compact"));
  }

  @Test
  @Tag("nightly")
  void aValueOfAnotherSchemaFailsItsWriteAndARegistryFailureTerminates() throws Exception {
    SchemaRegistry registry = SchemaRegistry.create(cluster.schemaRegistryUrl());
    GenericRecord order = ShopSchemas.avro(1);
    GenericRecord money = (GenericRecord) order.get("price");
    try (var producer = startAvro(order, registry)) {
      var mixed =
          producer.send(
              List.of(new ProducerRecord<>(orders, order), new ProducerRecord<>(orders, money)));
      var valid =
          producer.send(
              List.of(
                  new ProducerRecord<>(orders, order),
                  new ProducerRecord<>(compacted, "k", order)));

      assertThatThrownBy(() -> get(mixed)).hasCauseInstanceOf(SerializationException.class);
      assertThat(get(valid)).hasSize(2);
    }
    var incompatible = startAvro(money, registry);
    var write = incompatible.send(List.of(new ProducerRecord<>(orders, money)));

    assertThatThrownBy(() -> get(write)).hasCauseInstanceOf(SchemaRegistryException.class);
    assertThatThrownBy(() -> get(incompatible.closeAsync()))
        .hasCauseInstanceOf(SchemaRegistryException.class);
  }

  private TransactionalProducer<String, GenericRecord> startAvro(
      GenericRecord example, SchemaRegistry registry) {
    return TransactionalProducer.create(
        cluster.producerSettings(
            new StringSerializer(), AvroSerde.of(example.getSchema(), registry).serializer()),
        orders,
        cluster.system());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRejectedRecordFailsOnlyItsOwnWrite(int protocol) throws Exception {
    var producer = start(settings(protocol).withProperty("max.request.size", "20000"));
    List<CompletionStage<List<ProducerResult<String, String, Done>>>> writes = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      // The broker rejects the missing key, and the client rejects the large key.
      String key = i == 100 ? null : i == 400 ? "k".repeat(30_000) : "k" + i;
      writes.add(
          producer.send(List.of(order("v" + i), new ProducerRecord<>(compacted, key, "v" + i))));
    }
    get(producer.closeAsync());

    assertThatThrownBy(() -> get(writes.remove(400)))
        .hasCauseInstanceOf(RecordTooLargeException.class);
    assertThatThrownBy(() -> get(writes.remove(100)))
        .hasCauseInstanceOf(InvalidRecordException.class);
    for (int part = 0; part < 2; part++) {
      List<String> acknowledged = new ArrayList<>();
      for (var write : writes) {
        var result = get(write).get(part);
        acknowledged.add(result.record().value() + "@" + result.offset());
      }
      var stored = committedUpTo(part == 0 ? orders : compacted, "v599");
      assertThat(stored)
          .map(record -> record.value() + "@" + record.offset())
          .isEqualTo(acknowledged);
      assertThat(stored).map(record -> record.headers().toArray().length).containsOnly(1);
      assertThat(stored.get(597).offset() - stored.get(498).offset())
          .as("100 writes share transactions, so few markers lie between them")
          .isLessThan(190);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aFencedProducerDoesNotRegainItsIdAfterAnAbort(int protocol) throws Exception {
    try (var old = start(settings(protocol))) {
      get(old.send(List.of(order("old"))));
      try (var successor = start(settings(protocol))) {
        get(successor.send(List.of(order("new"))));

        assertThatThrownBy(() -> get(old.send(List.of(order("x".repeat(2_000_000))))))
            .hasCauseInstanceOf(RecordTooLargeException.class);
        assertThatThrownBy(() -> get(old.send(List.of(order("zombie")))))
            .isInstanceOf(ExecutionException.class);
        assertThatThrownBy(() -> get(old.whenTerminated()))
            .hasCauseInstanceOf(ProducerFencedException.class);
        get(successor.send(List.of(order("last"))));
      }
    }
    assertThat(committedUpTo(orders, "last"))
        .map(ConsumerRecord::value)
        .containsExactly("old", "new", "last");
  }

  @Test
  @Tag("nightly")
  void aMissingTopicFailsTheWriteBeforeTheTransactionTimesOut() throws Exception {
    try (var producer = start(settings(2).withProperty("transaction.timeout.ms", "10000"))) {
      var missing = producer.send(List.of(order("aborted"), new ProducerRecord<>("missing", "v")));
      get(producer.send(List.of(order("last"))));
      assertThatThrownBy(() -> get(missing))
          .hasMessageContaining("Topic missing not present in metadata after 5000 ms");
    }
    assertThat(committedUpTo(orders, "last")).hasSize(1);
  }

  @Test
  void aWriteCanBeEmptyOrLargerThanTheBuffer() throws Exception {
    try (var producer = start(settings(2).withProperty("buffer.memory", "32768"))) {
      assertThat(get(producer.send(List.of()))).isEmpty();
      assertThat(get(producer.send(Collections.nCopies(200, order("x".repeat(1_000))))))
          .map(ProducerResult::offset)
          .isEqualTo(LongStream.range(0, 200).boxed().toList());
    }
  }

  private ProducerRecord<String, String> order(String value) {
    return new ProducerRecord<>(orders, value);
  }

  private ProducerSettings<String, String> settings(int protocol) {
    var tcp = TcpConnector.plaintext(cluster.bootstrapServers());
    var addingHeader =
        new StringSerializer() {
          @Override
          public byte[] serialize(String topic, Headers headers, String value) {
            headers.add("type", new byte[0]);
            return serialize(topic, value);
          }
        };
    return ProducerSettings.create(new StringSerializer(), addingHeader)
        .withConnector(protocol == 1 ? new FirstProtocolConnector(tcp) : tcp);
  }

  private TransactionalProducer<String, String> start(ProducerSettings<String, String> settings) {
    return TransactionalProducer.create(settings, orders, cluster.system());
  }

  private List<ConsumerRecord<String, String>> committedUpTo(String topic, String last)
      throws Exception {
    var settings =
        cluster
            .consumerSettings(new StringDeserializer(), new StringDeserializer())
            .with(ConsumerKeys.ISOLATION_LEVEL, "read_committed");
    return get(
        Consumer.plainSource(settings, Subscriptions.topics(topic))
            .takeWhile(record -> !record.value().equals(last), true)
            .runWith(Sink.seq(), cluster.system()));
  }
}
