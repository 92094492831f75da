package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.SendProducer;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.ToolRun;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Topics that take only records with registered schemas, with Kafka's clients. */
@RitsemTest
@Timeout(180)
class SchemaValidationTest {
  private static final String VALIDATION = "ritsem.value.schema.validation";

  @TempDir static Path directory;

  @Test
  void onlyRecordsWithASchemaOfTheTopicAreStored(RitsemCluster cluster) throws Exception {
    int ride = register(cluster, "rides-value", "{\"type\":\"array\",\"items\":\"int\"}");
    int other = register(cluster, "others-value", "\"long\"");
    cluster.createTopic("rides", 1, 1, Map.of("confluent.value.schema.validation", "true"));
    try (KafkaProducer<byte[], byte[]> producer = producer(cluster, Map.of())) {
      producer.send(new ProducerRecord<>("rides", value(ride, 0))).get();
      producer.send(new ProducerRecord<>("rides", new byte[] {1}, null)).get();

      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("rides", value(other, 0))).get())
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining(
              "Schema %d is not registered for this topic: register it under subject 'rides-value' first"
                  .formatted(other));
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("rides", value(999, 0))).get())
          .hasMessageContaining("The schema registry has no schema 999");
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("rides", new byte[9])).get())
          .hasMessageContaining("The schema registry has no schema 0");
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("rides", new byte[] {9})).get())
          .hasMessageContaining("Its value has no schema");
      producer.send(new ProducerRecord<>("rides", value(ride, 2))).get();
    }
    assertThat(read(cluster, "rides")).hasSize(3);
  }

  /** The clients are not idempotent, so nothing but the broker keeps the order. */
  @Test
  void recordsKeepTheirOrderWhileTheirSchemasAreLookedUp(RitsemCluster cluster) throws Exception {
    List<Integer> schemas = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      schemas.add(
          register(
              cluster,
              "events-com.acme.E" + i,
              "{\"type\":\"fixed\",\"name\":\"com.acme.E%d\",\"size\":1}".formatted(i)));
    }
    cluster.createTopic(
        "events",
        1,
        1,
        Map.of(
            VALIDATION,
            "id",
            "confluent.value.subject.name.strategy",
            "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"));
    int count = 1_500;
    try (KafkaProducer<byte[], byte[]> producer =
        producer(
            cluster,
            Map.of(
                "enable.idempotence", "false",
                "acks", "1",
                "linger.ms", "0",
                "batch.size", "200",
                "retries", "0",
                "max.in.flight.requests.per.connection", "50"))) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        int schema = schemas.get(i * schemas.size() / count);
        sent.add(producer.send(new ProducerRecord<>("events", number(i), value(schema, 0))));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
    }
    List<ConsumerRecord<byte[], byte[]>> read = read(cluster, "events");
    assertThat(read).hasSize(count);
    for (int i = 0; i < count; i++) {
      assertThat(read.get(i).key()).isEqualTo(number(i));
    }
  }

  @Test
  void valuesAreReadWithTheirSchema(RitsemCluster cluster) throws Exception {
    int flag = register(cluster, "flags-value", "\"boolean\"");
    cluster.createTopic("flags", 1, 1, Map.of(VALIDATION, "full"));
    try (KafkaProducer<byte[], byte[]> producer =
        producer(cluster, Map.of("compression.type", "lz4", "linger.ms", "50"))) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        sent.add(producer.send(new ProducerRecord<>("flags", value(flag, i % 2))));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("flags", value(flag, 2))).get())
          .hasMessageContaining(
              "The record's value does not match schema %d: a boolean is neither 0 nor 1"
                  .formatted(flag));
    }
    assertThat(read(cluster, "flags")).hasSize(100);
  }

  /** Newer serialisers put a global id into a header, and only the data into the value. */
  @Test
  void aSchemaInAHeaderIsFoundOrTheRecordRefused(RitsemCluster cluster) throws Exception {
    int schema = register(cluster, "switches-value", "\"boolean\"");
    String shown =
        ToolRun.of(
                "schemas",
                "show",
                "switches-value",
                "--bootstrap-server",
                cluster.bootstrapServers(),
                "--output",
                "json")
            .out();
    UUID guid = UUID.fromString(shown.replaceAll("(?s).*\"guid\" : \"([^\"]+)\".*", "$1"));
    assertThat(schema).isPositive();
    byte[] header =
        ByteBuffer.allocate(17)
            .put((byte) 1)
            .putLong(guid.getMostSignificantBits())
            .putLong(guid.getLeastSignificantBits())
            .array();
    cluster.createTopic("switches", 1, 1, Map.of(VALIDATION, "full"));
    try (KafkaProducer<byte[], byte[]> producer = producer(cluster, Map.of())) {
      ProducerRecord<byte[], byte[]> right = new ProducerRecord<>("switches", new byte[] {1});
      right.headers().add("__value_schema_id", header);
      ProducerRecord<byte[], byte[]> wrong = new ProducerRecord<>("switches", new byte[] {2});
      wrong.headers().add("__value_schema_id", header);
      ProducerRecord<byte[], byte[]> hidden = new ProducerRecord<>("switches", new byte[] {2});
      for (int i = 0; i < 1_000; i++) {
        hidden.headers().add("a", null);
      }
      hidden.headers().add("__value_schema_id", header);

      producer.send(right).get();
      assertThatThrownBy(() -> producer.send(wrong).get())
          .hasMessageContaining("a boolean is neither 0 nor 1");
      assertThatThrownBy(() -> producer.send(hidden).get())
          .hasMessageContaining("has too many headers");
    }
    assertThat(read(cluster, "switches")).hasSize(1);
  }

  @Test
  void noOtherWayLeadsIntoTheTopic(RitsemCluster cluster) throws Exception {
    int schema = register(cluster, "jobs-value", "\"string\"");
    cluster.createTopic(
        "jobs", 1, 1, Map.of(VALIDATION, "id", "ritsem.delayed.delivery.enable", "true"));
    cluster.createTopic("jobs.delayed", 1, 1, Map.of());
    byte[] wrong = {1, 2, 3};
    try (KafkaProducer<byte[], byte[]> producer =
            producer(cluster, Map.of("transactional.id", "validated"));
        SendProducer<byte[], byte[]> inProcess =
            SendProducer.create(
                cluster.producerSettings(new ByteArraySerializer(), new ByteArraySerializer()),
                cluster.system())) {
      producer.initTransactions();
      producer.beginTransaction();
      Future<RecordMetadata> right = producer.send(new ProducerRecord<>("jobs", value(schema, 0)));
      right.get();
      Future<RecordMetadata> refused = producer.send(new ProducerRecord<>("jobs", wrong));
      assertThatThrownBy(refused::get).hasCauseInstanceOf(InvalidRecordException.class);
      producer.abortTransaction();

      assertThatThrownBy(
              () -> inProcess.send(new ProducerRecord<>("jobs", wrong)).toCompletableFuture().get())
          .isInstanceOf(ExecutionException.class)
          .hasRootCauseInstanceOf(InvalidRecordException.class);
      assertThatThrownBy(() ->
              inProcess
                  .send(new ProducerRecord<>("jobs.delayed", wrong))
                  .toCompletableFuture()
                  .get())
          .hasRootCauseInstanceOf(InvalidRecordException.class);
    }
    assertThat(read(cluster, "jobs")).isEmpty();
  }

  private static int register(RitsemCluster cluster, String subject, String schema)
      throws IOException {
    Path file = Files.writeString(directory.resolve(subject), schema);
    ToolRun run =
        ToolRun.of(
            "schemas",
            "register",
            "--bootstrap-server",
            cluster.bootstrapServers(),
            subject,
            file.toString(),
            "--output",
            "json");
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    return Integer.parseInt(run.out().replaceAll("(?s).*\"id\" : (\\d+).*", "$1"));
  }

  private static byte[] value(int schema, int data) {
    return ByteBuffer.allocate(6).put((byte) 0).putInt(schema).put((byte) data).array();
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static KafkaProducer<byte[], byte[]> producer(
      RitsemCluster cluster, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", cluster.bootstrapServers());
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** The committed records. */
  private static List<ConsumerRecord<byte[], byte[]>> read(RitsemCluster cluster, String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "isolation.level",
                "read_committed"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = end(consumer, partition);
      List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(read::add);
      }
      return read;
    }
  }

  private static long end(KafkaConsumer<?, ?> consumer, TopicPartition partition) {
    @Nullable Long end = consumer.endOffsets(List.of(partition)).get(partition);
    return end == null ? 0 : end;
  }
}
