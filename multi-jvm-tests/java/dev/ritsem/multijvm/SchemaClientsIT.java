package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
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
import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compatibility with the clients of the schema registry for Python and Node.js. Each reads what the
 * others have written, in all formats, while the node reads the records, too, to validate them.
 */
@Tag("nightly")
@Timeout(900)
class SchemaClientsIT {
  /** Records of Confluent's Python client with the GUID of their schema in a header. */
  private static final String IN_HEADERS = "python-headers";

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  @TempDir static Path serdeDirectory;
  private static RealNode node;
  private static String registry;

  @BeforeAll
  static void startNode() {
    int port = FreePorts.next();
    registry = "http://127.0.0.1:" + port;
    node =
        NODES.start(
            directory,
            NodeOptions.defaults()
                .with("ritsem.http.address", "127.0.0.1:" + FreePorts.next())
                .with("ritsem.registry.port", Integer.toString(port))
                .with("ritsem.rest.port", "0"));
  }

  /** The programs check all responses, and print a line for each. */
  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "KAFKAJS")
  void confluentsClientsFindAllOfTheirApi(SchemaClient client) {
    assertThat(client.run("api", registry).out().lines()).endsWith("gone for good");
  }

  @ParameterizedTest
  @ValueSource(strings = {"avro", "json", "protobuf"})
  void clientsReadTheRecordsOfEachOther(String format) {
    String python = SchemaClient.PYTHON.label();
    String confluent = SchemaClient.CONFLUENT.label();
    String kafkajs = SchemaClient.KAFKAJS.label();
    for (String writer : new String[] {python, IN_HEADERS, confluent, kafkajs}) {
      boolean isComplete = isComplete(format, writer);
      Clients.createTopic(
          node,
          format + "-" + writer,
          1,
          Map.of("ritsem.value.schema.validation", isComplete ? "full" : "none"));
    }
    for (SchemaClient writer : SchemaClient.values()) {
      writer.run("write", registry, node, format);
    }

    if (isComplete(format, kafkajs)) {
      SchemaClient.PYTHON.run(
          "read", registry, node, format, python, IN_HEADERS, confluent, kafkajs);
      SchemaClient.CONFLUENT.run(
          "read", registry, node, format, python, IN_HEADERS, confluent, kafkajs);
      SchemaClient.KAFKAJS.run("read", registry, node, format, python, confluent, kafkajs);
    } else {
      SchemaClient.PYTHON.run("read", registry, node, format, python, IN_HEADERS, confluent);
      SchemaClient.CONFLUENT.run("read", registry, node, format, python, IN_HEADERS, confluent);
      SchemaClient.KAFKAJS.run("read", registry, node, format, kafkajs);
    }
  }

  @Test
  void ritsemsSerdesExchangeRecordsWithConfluents() throws Exception {
    String http = "127.0.0.1:" + FreePorts.next();
    String url = "http://" + http + "/registry";
    RealNode own =
        NODES.start(
            serdeDirectory,
            NodeOptions.defaults()
                .with("ritsem.http.address", http)
                .with("ritsem.registry.port", "0")
                .with("ritsem.rest.port", "0"));
    SchemaRegistry schemas = SchemaRegistry.create(url);
    ActorSystem system = ActorSystem.create("serdes");
    try {
      Exchange exchange = new Exchange(own, url, system);
      exchange.check("avro", AvroSerde.of(ShopSchemas.ORDER_AVRO, schemas), ShopSchemas::avro);
      exchange.check(
          "protobuf", ProtobufSerde.of(ShopSchemas.protobuf(0), schemas), ShopSchemas::protobuf);
      exchange.check(
          "json",
          JsonSchemaSerde.of(
              JsonSerde.of(ShopSchemas.Order.class),
              ShopSchemas.ORDER_JSON,
              schemas,
              ShopSchemas.MONEY_JSON),
          ShopSchemas::json);
    } finally {
      system.terminate();
    }
  }

  private record Exchange(RealNode broker, String url, ActorSystem system) {
    <T> void check(String format, Serde<T> serde, IntFunction<T> order) throws Exception {
      List<T> orders = IntStream.range(0, 3).mapToObj(order).toList();
      for (String writer : List.of("python", IN_HEADERS, "ritsem")) {
        Clients.createTopic(
            broker, format + "-" + writer, 1, Map.of("ritsem.value.schema.validation", "full"));
      }
      SchemaClient.PYTHON.run("write", url, broker, format);
      var consumer =
          ConsumerSettings.create(new StringDeserializer(), serde.deserializer())
              .withBootstrapServers(broker.bootstrap())
              .withAutoOffsetReset("earliest");
      var read =
          Consumer.plainSource(consumer, Subscriptions.topics(format + "-python"))
              .map(ConsumerRecord::value)
              .take(orders.size())
              .runWith(Sink.seq(), system);
      assertThat(read.toCompletableFuture().get()).isEqualTo(orders);

      var producer =
          ProducerSettings.create(new StringSerializer(), serde.serializer())
              .withBootstrapServers(broker.bootstrap());
      Source.from(orders)
          .map(value -> new ProducerRecord<String, T>(format + "-ritsem", value))
          .runWith(Producer.sink(producer), system)
          .toCompletableFuture()
          .get();
      SchemaClient.PYTHON.run("read", url, broker, format, "ritsem");
    }
  }

  /** The client of KafkaJS writes Protobuf without the position of the message in its file. */
  private static boolean isComplete(String format, String writer) {
    return !format.equals("protobuf") || !writer.equals(SchemaClient.KAFKAJS.label());
  }
}
