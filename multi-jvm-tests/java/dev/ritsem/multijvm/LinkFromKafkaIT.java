package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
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
    ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, name));
    Map<String, FutureTask<List<String>>> consumers = new TreeMap<>();
    for (String protocol : isOldest ? List.of("classic") : List.of("classic", "consumer")) {
      consumers.put(protocol, consumeUntilFenced(kafka, name + protocol, protocol));
    }
    long committed;
    try (Admin admin = Clients.admin(kafka)) {
      committed = consumeSome(kafka, name);
      Clients.answer(admin.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(1))).all());
      Clients.answer(
          admin
              .alterUserScramCredentials(
                  List.of(
                      new UserScramCredentialUpsertion(
                          "ada",
                          new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                          "secret")))
              .all());
      Clients.answer(
          admin
              .alterClientQuotas(
                  List.of(
                      new ClientQuotaAlteration(
                          client,
                          List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e9)))))
              .all());
    }

    assertThat(
            link(
                    "create",
                    name,
                    "--from",
                    kafka.bootstrap(),
                    "--replication-factor",
                    "3",
                    "--access")
                .mustSucceed()
                .err())
        .contains("Set them here: ada.");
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
    for (FutureTask<List<String>> consumer : consumers.values()) {
      assertThat(consumer.get()).isNotEmpty();
    }
    assertThat(link("switch", name, "--verify").mustSucceed().err())
        .contains("equal in every byte");

    for (int number = 0; number < PARTITIONS; number++) {
      for (String isolation : List.of("read_committed", "read_uncommitted")) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        assertThat(contents(TARGET, partition, isolation))
            .isNotEmpty()
            .isEqualTo(contents(kafka, partition, isolation));
      }
    }
    for (var consumer : consumers.entrySet()) {
      assertContinuesExactly(
          name + consumer.getKey(), consumer.getKey(), consumer.getValue().get());
    }
    assertThat(firstOffsetFor(name, isOldest ? "classic" : "consumer")).isEqualTo(committed);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(TARGET, Map.of());
        Admin admin = Clients.admin(TARGET)) {
      assertThat(producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[1])).get().offset())
          .isGreaterThan(committed);
      assertThat(Clients.answer(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()))
          .containsKey(client);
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

  /**
   * Commits after each poll, and returns the positions of the records. It stays behind, so that the
   * switch has a backlog.
   */
  private FutureTask<List<String>> consumeUntilFenced(
      RealNode node, String group, String protocol) {
    FutureTask<List<String>> task =
        new FutureTask<>(() -> {
          List<String> read = new ArrayList<>();
          try (KafkaConsumer<byte[], byte[]> consumer = member(node, group, protocol, 5)) {
            while (!isFenced.get()) {
              consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(positionOf(record)));
              consumer.commitSync();
              Stopwatch.start().holdUntil(Duration.ofMillis(20));
            }
          }
          return read;
        });
    new Thread(task, "consumer").start();
    return task;
  }

  /** The first record may have been deleted before the group read it. */
  private static void assertContinuesExactly(String group, String protocol, List<String> before) {
    List<String> all =
        IntStream.range(0, PARTITIONS)
            .mapToObj(number -> new TopicPartition(TOPIC, number))
            .flatMap(partition ->
                Clients.readAll(TARGET, partition, Map.of("isolation.level", "read_committed"))
                    .stream())
            .map(LinkFromKafkaIT::positionOf)
            .sorted()
            .toList();
    List<String> read = new ArrayList<>(before);
    read.remove("0@0");
    try (KafkaConsumer<byte[], byte[]> consumer = member(TARGET, group, protocol, 500)) {
      Deadline.in(LIMIT)
          .await(
              "the rest of the records",
              () -> {
                consumer
                    .poll(Duration.ofMillis(100))
                    .forEach(record -> read.add(positionOf(record)));
                return read.size() >= all.size();
              });
    }
    assertThat(read.stream().sorted().toList()).as(group).isEqualTo(all);
  }

  private static String positionOf(ConsumerRecord<?, ?> record) {
    return record.partition() + "@" + record.offset();
  }

  /** Returns the offset that the group has committed for the first partition: that of a record. */
  private static long consumeSome(RealNode node, String group) {
    try (KafkaConsumer<byte[], byte[]> consumer = member(node, group, "classic", 500)) {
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
    try (KafkaConsumer<byte[], byte[]> consumer = member(TARGET, group, protocol, 500)) {
      List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
      Deadline.in(LIMIT)
          .await(
              "a record", () -> read.addAll(consumer.poll(Duration.ofMillis(100)).records(FIRST)));
      return read.getFirst().offset();
    }
  }

  private static KafkaConsumer<byte[], byte[]> member(
      Reachable nodes, String group, String protocol, int recordsPerPoll) {
    KafkaConsumer<byte[], byte[]> consumer =
        Clients.consumer(
            nodes,
            Map.of(
                "group.id",
                group,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "max.poll.records",
                recordsPerPoll));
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
