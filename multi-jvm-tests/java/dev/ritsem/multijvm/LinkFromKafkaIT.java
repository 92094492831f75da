package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A migration from Apache Kafka to a cluster, whose nodes are killed while producers write to the
 * source.
 */
@Tag("nightly")
@Timeout(600)
class LinkFromKafkaIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 3;
  private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @RegisterExtension static final RealCluster TARGET = RealCluster.of(3);
  @TempDir static Path targetDirectory;

  private final AtomicBoolean isFenced = new AtomicBoolean();

  @BeforeAll
  static void startTarget() {
    TARGET.start(targetDirectory);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsAndGroupsContinueAfterTheSwitch(boolean isOldest, @TempDir Path directory)
      throws Exception {
    RealNode kafka = nodes.prepare(directory, NodeOptions.defaults());
    if (isOldest) {
      kafka.installOldestKafka();
    } else {
      kafka.installKafka();
    }
    kafka.start();
    Clients.createTopic(kafka, TOPIC, PARTITIONS, Map.of());
    String name = isOldest ? "oldest" : "newest";
    List<FutureTask<Void>> producers =
        List.of(
            produce(kafka, Map.of("compression.type", "zstd")),
            produce(kafka, Map.of("transactional.id", "t")));
    long committed;
    try (Admin admin = Clients.admin(kafka)) {
      committed = consumeSome(kafka, name);
      Clients.answer(admin.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(1))).all());
    }

    link("create", name, "--from", kafka.bootstrap(), "--replication-factor", "3").mustSucceed();
    for (RealNode node : TARGET.nodes()) {
      node.kill();
      node.start();
      Clients.awaitAllInSync(TARGET, TOPIC, 3);
    }
    assertThat(link("switch", name, "--wait", "3").err()).contains("not promoted");
    isFenced.set(true);
    for (FutureTask<Void> producer : producers) {
      producer.get();
    }
    link("switch", name).mustSucceed();

    for (int number = 0; number < PARTITIONS; number++) {
      for (String isolation : List.of("read_committed", "read_uncommitted")) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        assertThat(contents(TARGET, partition, isolation))
            .isNotEmpty()
            .isEqualTo(contents(kafka, partition, isolation));
      }
    }
    assertThat(firstOffsetFor(name, isOldest ? "classic" : "consumer")).isEqualTo(committed);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(TARGET, Map.of());
        Admin admin = Clients.admin(TARGET)) {
      assertThat(producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[1])).get().offset())
          .isGreaterThan(committed);
      Clients.answer(admin.deleteTopics(List.of(TOPIC)).all());
    }
  }

  /** Writes until the fence. A transactional producer aborts every third transaction. */
  private FutureTask<Void> produce(RealNode node, Map<String, Object> settings) {
    boolean isTransactional = settings.containsKey("transactional.id");
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, settings)) {
            if (isTransactional) {
              producer.initTransactions();
            }
            for (int round = 0; !isFenced.get(); round++) {
              if (isTransactional) {
                producer.beginTransaction();
              }
              byte[] value = (settings + " " + round).getBytes(UTF_8);
              Clients.produce(
                  producer,
                  IntStream.range(0, 2 * PARTITIONS)
                      .mapToObj(number ->
                          new ProducerRecord<byte[], byte[]>(
                              TOPIC, number % PARTITIONS, null, value))
                      .toList());
              if (isTransactional && round % 3 == 0) {
                producer.abortTransaction();
              } else if (isTransactional) {
                producer.commitTransaction();
              }
              Stopwatch.start().holdUntil(Duration.ofMillis(20));
            }
          }
          return null;
        });
    new Thread(task, "producer").start();
    return task;
  }

  /** Returns the offset that the group has committed for the first partition: that of a record. */
  private static long consumeSome(RealNode node, String group) {
    try (KafkaConsumer<byte[], byte[]> consumer = member(node, group, "classic")) {
      List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
      Deadline.in(LIMIT)
          .await(
              "some records",
              () ->
                  read.addAll(consumer.poll(Duration.ofMillis(100)).records(FIRST))
                      && read.size() > 10);
      ConsumerRecord<byte[], byte[]> last = read.getLast();
      consumer.commitSync(
          Map.of(FIRST, new OffsetAndMetadata(last.offset(), last.leaderEpoch(), "")));
      return last.offset();
    }
  }

  private static long firstOffsetFor(String group, String protocol) {
    try (KafkaConsumer<byte[], byte[]> consumer = member(TARGET, group, protocol)) {
      List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
      Deadline.in(LIMIT)
          .await(
              "a record", () -> read.addAll(consumer.poll(Duration.ofMillis(100)).records(FIRST)));
      return read.getFirst().offset();
    }
  }

  private static KafkaConsumer<byte[], byte[]> member(
      Reachable nodes, String group, String protocol) {
    KafkaConsumer<byte[], byte[]> consumer =
        Clients.consumer(
            nodes,
            Map.of("group.id", group, "group.protocol", protocol, "enable.auto.commit", false));
    consumer.subscribe(List.of(TOPIC));
    return consumer;
  }

  private static List<String> contents(
      Reachable nodes, TopicPartition partition, String isolation) {
    return Clients.readAll(nodes, partition, Map.of("isolation.level", isolation)).stream()
        .map(one ->
            "%s %s %s %s"
                .formatted(
                    one.offset(),
                    one.leaderEpoch(),
                    one.timestamp(),
                    new String(one.value(), UTF_8)))
        .toList();
  }

  private static Verdict link(String... arguments) {
    return ExternalProgram.command(
        "",
        Stream.of(
                List.of(Checkout.root().resolve("scripts/ritsem").toString(), "link"),
                List.of(arguments),
                List.of("--bootstrap-server", TARGET.bootstrap()))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }
}
