package dev.ritsem.multijvm.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RunningProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka Streams with {@code exactly_once_v2}, in separate processes: a word count and a join of a
 * stream with a table, while brokers and an instance of the program are killed, and an instance
 * joins while its coordinator fails over. Every word must be counted in steps of one, and every
 * order joined exactly once.
 *
 * <p>The instances form a group of the classic protocol, or a streams group.
 *
 * <p>The program is {@code multi-jvm-tests/external/StreamsExactlyOnce.java}.
 */
@Tag("nightly")
@Timeout(900)
class StreamsExactlyOnceIT {
  private static final int PARTITIONS = 3;
  private static final int CUSTOMERS = 20;
  private static final int ROUND = 600;
  private static final int ROUNDS = 4;
  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final List<String> WORDS =
      List.of("all", "streams", "lead", "to", "kafka", "and", "back", "again");

  @RegisterExtension final RealCluster cluster = RealCluster.of(3).with(TransactionalTopic.quick());

  private final Random random = new Random(5);
  private final Map<String, Integer> said = new HashMap<>();
  private final Map<String, String> ordered = new HashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"classic", "streams"})
  void wordsAreCountedAndOrdersJoinedOnce(String protocol, @TempDir Path directory) {
    cluster.start(directory);
    TransactionalTopic sentences = topic("sentences");
    TransactionalTopic counts = topic("counts");
    TransactionalTopic customers = topic("customers");
    TransactionalTopic orders = topic("orders");
    TransactionalTopic enriched = topic("enriched");
    writeCustomers(customers);
    RunningProgram first = program(directory, "first", protocol);
    RunningProgram second = program(directory, "second", protocol);
    try {
      first.awaitLine("running", START_LIMIT);
      second.awaitLine("running", START_LIMIT);
      for (int round = 0; round < ROUNDS; round++) {
        write(sentences, orders, round);
        switch (round) {
          case 0 -> cluster.node(1).kill();
          case 1 -> {
            int coordinator = coordinator(protocol);
            first.kill();
            cluster.node(coordinator).kill();
            first = program(directory, "first", protocol);
          }
          case 2 -> cluster.node(2).kill();
          default -> {}
        }
        write(sentences, orders, round + ROUNDS);
        cluster.restore();
        first.awaitLine("running", START_LIMIT);
      }
      new CommittedWork(cluster, "streams", sentences).awaitAll(cluster::logTails);
      new CommittedWork(cluster, "streams", orders).awaitAll(cluster::logTails);
      Clients.awaitAllInSync(cluster, counts.name(), 3);
      awaitAllCounted(counts);
      first.finish();
      second.finish();
    } finally {
      first.kill();
      second.kill();
    }
    counts.awaitQuiet(cluster::logTails);
    enriched.awaitQuiet(cluster::logTails);
    assertCountedInSteps(counts);
    assertJoinedOnce(enriched);
  }

  private TransactionalTopic topic(String name) {
    return TransactionalTopic.createReplicated(cluster, name, PARTITIONS);
  }

  private RunningProgram program(Path directory, String instance, String protocol) {
    return ExternalProgram.of("kafka-streams-4.3.1")
        .startSource(
            Checkout.root().resolve("multi-jvm-tests/external/StreamsExactlyOnce.java"),
            cluster.bootstrap(),
            directory.resolve("streams-" + instance).toString(),
            protocol,
            "3");
  }

  private int coordinator(String protocol) {
    List<String> group = List.of("streams");
    try (Admin admin = Clients.admin(cluster)) {
      return protocol.equals("streams")
          ? Clients.answerFor("streams", admin.describeStreamsGroups(group).all())
              .coordinator()
              .id()
          : Clients.answerFor("streams", admin.describeClassicGroups(group).all())
              .coordinator()
              .id();
    }
  }

  private void writeCustomers(TransactionalTopic customers) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(
          producer,
          IntStream.range(0, CUSTOMERS)
              .mapToObj(c -> keyed(customers, "customer-" + c, "name-" + c))
              .toList());
    }
  }

  private void write(TransactionalTopic sentences, TransactionalTopic orders, int part) {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = 0; i < ROUND; i++) {
      String one = WORDS.get(random.nextInt(WORDS.size()));
      String other = WORDS.get(random.nextInt(WORDS.size()));
      said.merge(one, 1, Integer::sum);
      said.merge(other, 1, Integer::sum);
      records.add(sentences.record(i % PARTITIONS, one + " " + other));
      int customer = random.nextInt(CUSTOMERS);
      String order = "order-" + part + "-" + i;
      ordered.put(order, "name-" + customer);
      records.add(keyed(orders, "customer-" + customer, order));
    }
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(cluster, Map.of("reconnect.backoff.max.ms", 200))) {
      Clients.produce(producer, records);
    }
  }

  /** The key decides the partition, so that a stream and a table meet. */
  private static ProducerRecord<byte[], byte[]> keyed(
      TransactionalTopic topic, String key, String value) {
    return new ProducerRecord<>(topic.name(), key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Between the sentences and their counts lies a topic of the program's own. */
  private void awaitAllCounted(TransactionalTopic counts) {
    int words = said.values().stream().mapToInt(Integer::intValue).sum();
    Deadline.in(Duration.ofMinutes(2))
        .await(
            "all words are counted", () -> counts.committed().size() >= words, cluster::logTails);
  }

  private void assertCountedInSteps(TransactionalTopic counts) {
    Map<String, Integer> counted = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : counts.committed()) {
      String word = new String(record.key(), UTF_8);
      int count = Integer.parseInt(new String(record.value(), UTF_8));
      assertThat(count).as(word).isEqualTo(counted.merge(word, 1, Integer::sum));
    }
    assertThat(counted).isEqualTo(said);
  }

  private void assertJoinedOnce(TransactionalTopic enriched) {
    Map<String, String> joined = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : enriched.committed()) {
      String[] fields = new String(record.value(), UTF_8).split("=", 2);
      assertThat(joined.put(fields[0], fields[1])).as(fields[0] + " joined before").isNull();
    }
    assertThat(joined).isEqualTo(ordered);
  }
}
