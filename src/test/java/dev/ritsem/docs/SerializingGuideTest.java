package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.fasterxml.jackson.core.type.TypeReference;
import com.google.protobuf.Timestamp;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.serde.AvroSerde;
import dev.ritsem.client.serde.JsonSchemaSerde;
import dev.ritsem.client.serde.JsonSerde;
import dev.ritsem.client.serde.ProtobufSerde;
import dev.ritsem.client.serde.SchemaRegistry;
import dev.ritsem.client.serde.ShopSchemas;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippets of docs/guides/develop/serialize.md. */
@RitsemTest
@Timeout(120)
class SerializingGuideTest {
  record Order(String customer, long cents, Instant at) {}

  private static final Order ORDER = new Order("ada", 790, Instant.EPOCH);

  @Test
  void json(RitsemCluster cluster) throws Exception {
    Serde<Order> serde = JsonSerde.of(Order.class);
    Serde<List<Order>> lists = JsonSerde.of(new TypeReference<List<Order>>() {});

    assertRoundTrip(cluster, "order", "none", serde, ORDER);
    assertRoundTrip(cluster, "orders", "none", lists, List.of(ORDER));
  }

  @Test
  void schemas(RitsemCluster cluster) throws Exception {
    String registryUrl = cluster.schemaRegistryUrl();
    Schema avroSchema = ShopSchemas.ORDER_AVRO;
    String jsonSchema = "{\"type\": \"object\", \"required\": [\"customer\"]}";
    SchemaRegistry registry = SchemaRegistry.create(registryUrl);

    Serde<GenericRecord> avro = AvroSerde.of(avroSchema, registry);
    Serde<Timestamp> protobuf = ProtobufSerde.of(Timestamp.getDefaultInstance(), registry);
    Serde<Order> json = JsonSchemaSerde.of(JsonSerde.of(Order.class), jsonSchema, registry);

    assertRoundTrip(cluster, "avro", "full", avro, ShopSchemas.avro(1));
    assertRoundTrip(
        cluster, "protobuf", "id", protobuf, Timestamp.newBuilder().setSeconds(5).build());
    assertRoundTrip(cluster, "json", "full", json, ORDER);
  }

  private static <T> void assertRoundTrip(
      RitsemCluster cluster, String topic, String validation, Serde<T> serde, T value)
      throws Exception {
    cluster.createTopic(topic, 1, 1, Map.of("ritsem.value.schema.validation", validation));
    String servers = cluster.bootstrapServers();
    var producerSettings =
        ProducerSettings.create(new StringSerializer(), serde.serializer())
            .withBootstrapServers(servers);
    var consumerSettings =
        ConsumerSettings.create(new StringDeserializer(), serde.deserializer())
            .withBootstrapServers(servers);

    Source.single(new ProducerRecord<String, T>(topic, value))
        .runWith(Producer.sink(producerSettings), cluster.system())
        .toCompletableFuture()
        .get();
    var read =
        Consumer.plainSource(
                consumerSettings.withAutoOffsetReset("earliest"), Subscriptions.topics(topic))
            .runWith(Sink.head(), cluster.system());
    assertThat(read.toCompletableFuture().get().value()).isEqualTo(value);
  }
}
