package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs in docs/guides/integrate and the shipped Prometheus configuration. */
@Tag("nightly")
@Timeout(900)
class NeighboursGuideIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int RIDES = 200;

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;
  private final int http = FreePorts.next();
  private RealNode node;

  @BeforeEach
  void startNode() {
    node =
        nodes.start(
            directory,
            NodeOptions.defaults()
                .with("ritsem.http.address", "127.0.0.1:" + http)
                .with("ritsem.registry.port", "0"));
  }

  @Test
  void kafkaStreamsCountsEachWordOnceAlthoughTheNodeIsKilled() throws IOException {
    createTopics("lines", "words");
    write("lines", Stream.generate(() -> "to be or not to be").limit(RIDES));
    RunningProgram program =
        program("kafka-streams")
            .start(
                node,
                List.of(
                    "java.util",
                    "org.apache.kafka.common.serialization",
                    "org.apache.kafka.streams",
                    "org.apache.kafka.streams.kstream"));
    try {
      await(program, "words", () -> assertThat(counts()).containsEntry("or", (long) RIDES));
      node.kill();
      node.start();
      write("lines", Stream.generate(() -> "or not").limit(RIDES));

      await(
          program,
          "words",
          () ->
              assertThat(counts())
                  .isEqualTo(
                      Map.of(
                          "to",
                          2L * RIDES,
                          "be",
                          2L * RIDES,
                          "or",
                          2L * RIDES,
                          "not",
                          2L * RIDES)));
    } finally {
      program.kill();
    }
  }

  @Test
  void springRetriesARecordAndPutsItAside() throws IOException {
    createTopics("rides", "invoices");
    write("rides", Stream.of("1", "far", "2", "3"));
    RunningProgram program =
        program("spring-boot")
            .start(
                node,
                List.of(
                    "org.springframework.boot",
                    "org.springframework.boot.autoconfigure",
                    "org.springframework.kafka.annotation",
                    "org.springframework.messaging.handler.annotation"));
    try {
      await(
          program,
          "invoices",
          () -> assertThat(values("invoices")).containsExactly("EUR 2", "EUR 4", "EUR 6"));
      await(program, "rides-dlt", () -> assertThat(values("rides-dlt")).containsExactly("far"));
    } finally {
      program.kill();
    }
  }

  @Test
  void prometheusReadsTheMetricsAndEvaluatesTheAlerts() throws IOException {
    assumeTrue(PrometheusServer.isInstalled(), "Prometheus is not installed");
    createTopics("rides");
    write("rides", rides(0));
    try (Admin admin = Clients.admin(node)) {
      OffsetAndMetadata read = new OffsetAndMetadata(RIDES / 4);
      Clients.answer(
          admin
              .alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("rides", 0), read))
              .all());
    }
    String settings =
        Files.readString(Checkout.root().resolve("conf/monitoring/prometheus.yml"))
            .replaceAll("targets: .*", "targets: [127.0.0.1:" + http + "]")
            .replace("scrape_interval: 15s", "scrape_interval: 1s\n  evaluation_interval: 1s");
    Path alerts = Checkout.root().resolve("conf/monitoring/alerts.yml");
    try (PrometheusServer prometheus = PrometheusServer.start(directory, settings, alerts)) {
      prometheus.awaitValue("sum(up)", "2", LIMIT);
      prometheus.awaitValue(
          "max(kafka_consumergroup_lag{consumergroup='billing'})", "" + RIDES * 3 / 4, LIMIT);
      long count =
          Files.readString(alerts).lines().filter(line -> line.contains("- alert: ")).count();
      prometheus.awaitEvaluated(count, LIMIT);
    }
  }

  @Test
  void flinkCopiesEachRecordOnceAlthoughTheNodeIsKilled() throws IOException {
    createTopics("rides", "copies");
    write("rides", rides(0));
    RunningProgram program =
        program("flink")
            .start(
                node,
                List.of(
                    "org.apache.flink.api.common.eventtime",
                    "org.apache.flink.api.common.serialization",
                    "org.apache.flink.connector.base",
                    "org.apache.flink.connector.kafka.sink",
                    "org.apache.flink.connector.kafka.source",
                    "org.apache.flink.connector.kafka.source.enumerator.initializer",
                    "org.apache.flink.streaming.api.environment"),
                "-Xmx1g");
    try {
      await(program, "copies", () -> assertThat(values("copies")).hasSize(RIDES));
      node.kill();
      node.start();
      write("rides", rides(RIDES));

      await(program, "copies", () -> assertThat(values("copies")).hasSize(2 * RIDES));
      assertThat(values("copies"))
          .containsExactlyInAnyOrderElementsOf(Stream.concat(rides(0), rides(RIDES)).toList());
    } finally {
      program.kill();
    }
  }

  @Test
  void sparkCopiesWhatIsThereAndLaterTheRest() throws IOException {
    createTopics("rides", "copies");
    write("rides", rides(0));
    copyWithSpark();
    assertThat(values("copies")).containsExactlyElementsOf(rides(0).toList());

    write("rides", rides(RIDES));
    copyWithSpark();
    assertThat(values("copies"))
        .containsExactlyElementsOf(Stream.concat(rides(0), rides(RIDES)).toList());
  }

  private void copyWithSpark() throws IOException {
    RunningProgram program =
        program("spark")
            .start(
                node,
                List.of("org.apache.spark.sql", "org.apache.spark.sql.streaming"),
                "-Xmx1g",
                "-Dspark.driver.host=127.0.0.1",
                "-Dspark.driver.bindAddress=127.0.0.1",
                "-Dspark.ui.enabled=false");
    try {
      assertThat(program.awaitEnd(LIMIT)).as("%s", program.said()).isZero();
    } finally {
      program.kill();
    }
  }

  private GuideProgram program(String guide) throws IOException {
    return new GuideProgram(guide, directory);
  }

  private void createTopics(String... names) {
    for (String name : names) {
      Clients.createTopic(node, name, 1, Map.of());
    }
  }

  private static Stream<String> rides(int first) {
    return IntStream.range(first, first + RIDES).mapToObj(ride -> "RIDE " + ride);
  }

  private void write(String topic, Stream<String> values) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of())) {
      Clients.produce(
          producer,
          values
              .map(value -> new ProducerRecord<byte[], byte[]>(topic, value.getBytes(UTF_8)))
              .toList());
    }
  }

  private static void await(RunningProgram program, String topic, Runnable assertion) {
    Deadline.in(LIMIT)
        .await(
            "the records of " + topic,
            () -> {
              assertion.run();
              return true;
            },
            program::said);
  }

  /** The last count of each word. */
  private Map<String, Long> counts() {
    Map<String, Long> counts = new HashMap<>();
    committed("words")
        .forEach(record ->
            counts.put(new String(record.key(), UTF_8), ByteBuffer.wrap(record.value()).getLong()));
    return counts;
  }

  private List<String> values(String topic) {
    return committed(topic).stream().map(record -> new String(record.value(), UTF_8)).toList();
  }

  private List<ConsumerRecord<byte[], byte[]>> committed(String topic) {
    return Clients.readAll(
        node, new TopicPartition(topic, 0), Map.of("isolation.level", "read_committed"));
  }
}
