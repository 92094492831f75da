package dev.ritsem.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's Java client in share groups of a node in this JVM (KIP-932). */
@Tag("pre-merge")
@RitsemTest(
    settings = {
      "offsets.topic.num.partitions=5",
      "share.coordinator.state.topic.num.partitions=" + ShareGroupsTest.STATE_PARTITIONS,
      "share.coordinator.state.topic.prune.interval.ms=200",
      "group.share.max.heartbeat.interval.ms=" + ShareGroupsTest.HEARTBEAT_INTERVAL_MS
    })
@Timeout(120)
class ShareGroupsTest {
  static final int STATE_PARTITIONS = 3;
  static final String HEARTBEAT_INTERVAL_MS = "40000";
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static RitsemNode node;
  private static Admin admin;

  @BeforeAll
  static void open(RitsemNode started) {
    node = started;
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @AfterAll
  static void close() {
    admin.close();
  }

  @Test
  void membersShareOnePartitionAndEachRecordGoesToOneOfThem() throws Exception {
    String topic = topic("jobs", 1);
    startAtTheBeginning("workers");
    produce(topic, 0, 500);
    Map<String, Integer> deliveries = new HashMap<>();
    try (KafkaShareConsumer<String, String> one = consumer("workers", Map.of());
        KafkaShareConsumer<String, String> two = consumer("workers", Map.of())) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      long end = System.nanoTime() + PATIENCE_NANOS;
      while (deliveries.size() < 500 && System.nanoTime() < end) {
        one.poll(POLL).forEach(record -> deliveries.merge(record.value(), 1, Integer::sum));
        two.poll(POLL).forEach(record -> deliveries.merge(record.value(), 1, Integer::sum));
      }
    }
    assertThat(deliveries)
        .hasSize(500)
        .allSatisfy((value, count) -> assertThat(count).isEqualTo(1));
  }

  @Test
  void aReleasedRecordComesAgainAndARejectedOneDoesNot() throws Exception {
    String topic = topic("choices", 1);
    startAtTheBeginning("choosers");
    produce(topic, 0, 3);
    try (KafkaShareConsumer<String, String> consumer =
        consumer("choosers", Map.of("share.acknowledgement.mode", "explicit"))) {
      consumer.subscribe(List.of(topic));
      List<ConsumerRecord<String, String>> first = poll(consumer, 3);
      consumer.acknowledge(first.get(0), AcknowledgeType.ACCEPT);
      consumer.acknowledge(first.get(1), AcknowledgeType.RELEASE);
      consumer.acknowledge(first.get(2), AcknowledgeType.REJECT);
      assertThat(consumer.commitSync()).allSatisfy((id, error) -> assertThat(error).isEmpty());

      List<ConsumerRecord<String, String>> second = poll(consumer, 1);

      assertThat(second).extracting(ConsumerRecord::value).containsExactly("1");
      assertThat(second.get(0).deliveryCount()).contains((short) 2);
      consumer.acknowledge(second.get(0), AcknowledgeType.ACCEPT);
      consumer.commitSync();
    }
  }

  @Test
  void recordsOfOneKeyComeInOrderToManyMembers() throws Exception {
    String topic = topic("accounts", 1);
    startAtTheBeginning("accountants");
    configure("accountants", "ritsem.key.order.enable", "true");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "compression.type", "lz4"),
            new StringSerializer(),
            new StringSerializer())) {
      for (int value = 0; value < 100; value++) {
        var _ =
            producer.send(new ProducerRecord<>(topic, "key" + value % 5, String.valueOf(value)));
      }
    }
    Map<String, List<Integer>> deliveries = new HashMap<>();
    Map<String, Object> explicit = Map.of("share.acknowledgement.mode", "explicit");
    try (KafkaShareConsumer<String, String> one = consumer("accountants", explicit);
        KafkaShareConsumer<String, String> two = consumer("accountants", explicit)) {
      one.subscribe(List.of(topic));
      two.subscribe(List.of(topic));
      int accepted = 0;
      long end = System.nanoTime() + PATIENCE_NANOS;
      while (accepted < 100 && System.nanoTime() < end) {
        for (KafkaShareConsumer<String, String> consumer : List.of(one, two)) {
          for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
            int value = Integer.parseInt(record.value());
            deliveries.computeIfAbsent(record.key(), first -> new ArrayList<>()).add(value);
            // Every seventh record fails the first time, and holds up the later ones of its key.
            boolean fails = value % 7 == 0 && record.deliveryCount().orElseThrow() == 1;
            consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            accepted += fails ? 0 : 1;
          }
        }
      }
      assertThat(accepted).isEqualTo(100);
    }
    assertThat(deliveries)
        .hasSize(5)
        .allSatisfy((key, values) -> assertThat(values).isSorted().hasSizeGreaterThan(20));
  }

  @Test
  void aStreamInTheNodesJvmIsAMemberToo() throws Exception {
    String topic = topic("streamed", 2);
    startAtTheBeginning("streams");
    produce(topic, 0, 20);
    ActorSystem system = ActorSystem.create("share-streams", ConfigFactory.load());
    try {
      List<String> values =
          Consumer.shareSource(
                  ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                      .withGroupId("streams")
                      .withConnector(node.inProcess()),
                  Subscriptions.topics(topic))
              .mapAsync(1, job -> job.accept().send().thenApply(done -> job.record().value()))
              .take(20)
              .runWith(Sink.seq(), system)
              .toCompletableFuture()
              .get(PATIENCE_NANOS, TimeUnit.NANOSECONDS);
      assertThat(values).hasSize(20).doesNotHaveDuplicates();
    } finally {
      system.terminate();
    }
  }

  @Test
  void recordsThatAreGivenUpGoToTheDeadLetterTopic() throws Exception {
    String topic = topic("letters", 1);
    startAtTheBeginning("writers");
    configure("writers", "share.delivery.count.limit", "2");
    configure("writers", "errors.deadletterqueue.topic.name", "dlq.letters");
    configure("writers", "errors.deadletterqueue.copy.record.enable", "true");
    configure(
        new ConfigResource(ConfigResource.Type.BROKER, ""),
        "errors.deadletterqueue.auto.create.topics.enable",
        "true");
    produce(topic, 0, 3);
    try (KafkaShareConsumer<String, String> consumer =
        consumer("writers", Map.of("share.acknowledgement.mode", "explicit"))) {
      consumer.subscribe(List.of(topic));
      List<ConsumerRecord<String, String>> first = poll(consumer, 3);
      consumer.acknowledge(first.get(0), AcknowledgeType.REJECT);
      consumer.acknowledge(first.get(1), AcknowledgeType.ACCEPT);
      consumer.acknowledge(first.get(2), AcknowledgeType.RELEASE);
      consumer.acknowledge(poll(consumer, 1).get(0), AcknowledgeType.RELEASE);
      consumer.commitSync();
    }
    Map<String, Map<String, String>> letters = new HashMap<>();
    try (KafkaConsumer<String, String> reader =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer())) {
      Patience.await(() -> admin.listTopics().names().get().contains("dlq.letters"));
      reader.assign(List.of(new TopicPartition("dlq.letters", 0)));
      Patience.await(() -> {
        reader.poll(POLL).forEach(letter -> letters.put(letter.value(), headers(letter)));
        return letters.size() == 2;
      });
    }
    assertThat(letters.get("0"))
        .containsOnly(
            entry("__dlq.errors.topic", topic),
            entry("__dlq.errors.partition", "0"),
            entry("__dlq.errors.offset", "0"),
            entry("__dlq.errors.group", "writers"),
            entry("__dlq.errors.delivery.count", "1"),
            entry("__dlq.errors.message", "Offset rejected by client."));
    assertThat(letters.get("2"))
        .containsEntry("__dlq.errors.offset", "2")
        .containsEntry("__dlq.errors.delivery.count", "2")
        .containsEntry("__dlq.errors.message", "Offset delivery count exceeded the threshold.");
    Patience.await(() -> offset("writers", new TopicPartition(topic, 0)).startOffset() == 3);
  }

  @Test
  void aDeadLetterSaysThatItsRecordWasTooLargeToCopy() throws Exception {
    String topic = topic("bulky", 1);
    admin
        .createTopics(
            List.of(
                new NewTopic("dlq.bulky", 1, (short) 1)
                    .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
        .all()
        .get();
    startAtTheBeginning("movers");
    configure("movers", "errors.deadletterqueue.topic.name", "dlq.bulky");
    configure("movers", "errors.deadletterqueue.copy.record.enable", "true");
    try (KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of(
                    "bootstrap.servers",
                    node.bootstrapServers(),
                    "compression.type",
                    "zstd",
                    "max.request.size",
                    20 << 20),
                new StringSerializer(),
                new StringSerializer());
        KafkaShareConsumer<String, String> consumer =
            consumer("movers", Map.of("share.acknowledgement.mode", "explicit"))) {
      consumer.subscribe(List.of(topic));
      // Too large for the broker, too large for the dead-letter topic, and small.
      for (int bytes : List.of(17 << 20, 2 << 20, 1)) {
        producer.send(new ProducerRecord<>(topic, "x".repeat(bytes))).get();
        consumer.acknowledge(poll(consumer, 1).get(0), AcknowledgeType.REJECT);
        consumer.commitSync();
      }
    }
    List<ConsumerRecord<String, String>> letters = new ArrayList<>();
    try (KafkaConsumer<String, String> reader =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer())) {
      reader.assign(List.of(new TopicPartition("dlq.bulky", 0)));
      Patience.await(() -> {
        reader.poll(POLL).forEach(letters::add);
        return letters.size() == 3;
      });
    }
    assertThat(letters).extracting(ConsumerRecord::value).containsExactly(null, null, "x");
    assertThat(letters)
        .extracting(letter -> headers(letter).get("ritsem.dead.letter.omitted"))
        .containsExactly("too large", "too large", null);
  }

  private static Map<String, String> headers(ConsumerRecord<String, String> record) {
    Map<String, String> headers = new HashMap<>();
    record
        .headers()
        .forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
    return headers;
  }

  @Test
  void recordsAreGivenUpWithoutADeadLetterWhereTheTopicForbidsIt() throws Exception {
    String topic = topic("unwritten", 1);
    topic("dlq.forbidden", 1);
    startAtTheBeginning("unheard");
    configure("unheard", "errors.deadletterqueue.topic.name", "dlq.forbidden");
    produce(topic, 0, 1);
    try (KafkaShareConsumer<String, String> consumer =
        consumer("unheard", Map.of("share.acknowledgement.mode", "explicit"))) {
      consumer.subscribe(List.of(topic));
      consumer.acknowledge(poll(consumer, 1).get(0), AcknowledgeType.REJECT);
      consumer.commitSync();
    }
    Patience.await(() -> offset("unheard", new TopicPartition(topic, 0)).startOffset() == 1);
    assertThat(
            admin
                .listOffsets(Map.of(new TopicPartition("dlq.forbidden", 0), OffsetSpec.latest()))
                .all()
                .get()
                .values())
        .extracting(ListOffsetsResult.ListOffsetsResultInfo::offset)
        .containsExactly(0L);
  }

  @Test
  void aNewGroupReceivesItsFirstRecordAtOnce() throws Exception {
    String topic = topic("quick", 1);
    startAtTheBeginning("warm");
    startAtTheBeginning("quick-group");
    configure("quick-group", "share.heartbeat.interval.ms", HEARTBEAT_INTERVAL_MS);
    produce(topic, 0, 1);
    // The first group of a cluster creates the topics of the coordinators.
    try (KafkaShareConsumer<String, String> consumer = consumer("warm", Map.of())) {
      consumer.subscribe(List.of(topic));
      poll(consumer, 1);
    }
    try (KafkaShareConsumer<String, String> consumer = consumer("quick-group", Map.of())) {
      long begin = System.nanoTime();
      consumer.subscribe(List.of(topic));
      poll(consumer, 1);
      // Half a second on a machine at rest. Apache Kafka needs a heartbeat interval.
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(39));
    }
  }

  @Test
  void committedReadersGetNoRecordOfAnOpenOrAbortedTransaction() throws Exception {
    String topic = topic("payments", 1);
    startAtTheBeginning("payers");
    configure("payers", "share.isolation.level", "read_committed");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "transactional.id", "payer"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      for (int i = 0; i < 10; i++) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(topic, String.valueOf(i)));
        if (i % 2 == 0) {
          producer.commitTransaction();
        } else {
          producer.flush();
          producer.abortTransaction();
        }
      }
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>(topic, "10"));
      producer.flush();
      try (KafkaShareConsumer<String, String> consumer = consumer("payers", Map.of())) {
        consumer.subscribe(List.of(topic));
        assertThat(poll(consumer, 5))
            .extracting(ConsumerRecord::value)
            .containsExactly("0", "2", "4", "6", "8");
        producer.commitTransaction();
        assertThat(poll(consumer, 1)).extracting(ConsumerRecord::value).containsExactly("10");
      }
    }
  }

  @Test
  void anAdministratorSeesResetsAndDeletesAGroup() throws Exception {
    String topic = topic("administered", 1);
    TopicPartition partition = new TopicPartition(topic, 0);
    startAtTheBeginning("administered-group");
    produce(topic, 0, 10);
    try (KafkaShareConsumer<String, String> consumer = consumer("administered-group", Map.of())) {
      consumer.subscribe(List.of(topic));
      poll(consumer, 10);
      consumer.commitSync();
      ShareGroupDescription group =
          admin.describeShareGroups(List.of("administered-group")).all().get().values().stream()
              .findFirst()
              .orElseThrow();
      assertThat(group.groupState()).isEqualTo(GroupState.STABLE);
      assertThat(group.members())
          .singleElement()
          .satisfies(member ->
              assertThat(member.assignment().topicPartitions()).containsExactly(partition));
    }
    assertThat(offset("administered-group", partition).startOffset()).isEqualTo(10);
    assertThat(offset("administered-group", partition).lag()).contains(0L);
    assertThat(admin.listGroups().all().get())
        .filteredOn(group -> group.groupId().equals("administered-group"))
        .singleElement()
        .satisfies(group -> assertThat(group.type()).contains(GroupType.SHARE));

    awaitEmpty("administered-group");
    admin.alterShareGroupOffsets("administered-group", Map.of(partition, 7L)).all().get();
    assertThat(offset("administered-group", partition).startOffset()).isEqualTo(7);
    try (KafkaShareConsumer<String, String> consumer = consumer("administered-group", Map.of())) {
      consumer.subscribe(List.of(topic));
      assertThat(poll(consumer, 3))
          .extracting(ConsumerRecord::value)
          .containsExactly("7", "8", "9");
    }

    awaitEmpty("administered-group");
    // With -1, the group's settings decide again where it begins.
    admin.alterShareGroupOffsets("administered-group", Map.of(partition, -1L)).all().get();
    assertThat(
            admin
                .listShareGroupOffsets(
                    Map.of("administered-group", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("administered-group")
                .get()
                .get(partition))
        .isNull();

    admin.deleteShareGroups(List.of("administered-group")).all().get();
    assertThat(admin.listGroups().all().get())
        .extracting(GroupListing::groupId)
        .doesNotContain("administered-group");
    // A new group of the same name begins where its settings say.
    try (KafkaShareConsumer<String, String> consumer = consumer("administered-group", Map.of())) {
      consumer.subscribe(List.of(topic));
      poll(consumer, 10);
    }
  }

  /** A consumer does not wait for the response when it leaves. */
  private static void awaitEmpty(String group) {
    Patience.await(
        "the members have left",
        () ->
            admin.describeShareGroups(List.of(group)).all().get().values().stream()
                .allMatch(one -> one.groupState() == GroupState.EMPTY));
  }

  @Test
  void oldRecordsOfTheStoredStateAreDeleted() throws Exception {
    String topic = topic("pruned", 1);
    startAtTheBeginning("pruners");
    produce(topic, 0, 1_500);
    try (KafkaShareConsumer<String, String> consumer =
        consumer(
            "pruners",
            Map.of("share.acknowledgement.mode", "explicit", "max.poll.records", 1_500))) {
      consumer.subscribe(List.of(topic));
      int accepted = 0;
      long end = System.nanoTime() + PATIENCE_NANOS;
      while (accepted < 1_500 && System.nanoTime() < end) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          consumer.acknowledge(record, AcknowledgeType.ACCEPT);
          // On a slow machine the lock of a record can end before its turn.
          boolean inTime = consumer.commitSync().values().stream().allMatch(Optional::isEmpty);
          accepted += inTime ? 1 : 0;
        }
      }
      Patience.await(() -> prunedRecords() > 0);
    }
    // What is left is the whole state.
    assertThat(offset("pruners", new TopicPartition(topic, 0)).startOffset()).isEqualTo(1_500);
  }

  private static long prunedRecords() throws Exception {
    Map<TopicPartition, OffsetSpec> earliest = new HashMap<>();
    for (int i = 0; i < STATE_PARTITIONS; i++) {
      earliest.put(new TopicPartition("__share_group_state", i), OffsetSpec.earliest());
    }
    return admin.listOffsets(earliest).all().get().values().stream()
        .mapToLong(ListOffsetsResult.ListOffsetsResultInfo::offset)
        .sum();
  }

  private static SharePartitionOffsetInfo offset(String group, TopicPartition partition)
      throws Exception {
    return Objects.requireNonNull(
        admin
            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(group)
            .get()
            .get(partition));
  }

  private static List<ConsumerRecord<String, String>> poll(
      KafkaShareConsumer<String, String> consumer, int count) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (records.size() < count && System.nanoTime() < end) {
      consumer.poll(POLL).forEach(records::add);
    }
    assertThat(records).hasSize(count);
    return records;
  }

  private static String topic(String name, int partitions) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
    return name;
  }

  private static void startAtTheBeginning(String group) throws Exception {
    configure(group, "share.auto.offset.reset", "earliest");
  }

  private static void configure(String group, String name, String value) throws Exception {
    configure(new ConfigResource(ConfigResource.Type.GROUP, group), name, value);
  }

  private static void configure(ConfigResource resource, String name, String value)
      throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                resource,
                List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private static void produce(String topic, int from, int to) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int value = from; value < to; value++) {
        var _ = producer.send(new ProducerRecord<>(topic, String.valueOf(value)));
      }
      producer.flush();
    }
  }

  private static KafkaShareConsumer<String, String> consumer(
      String group, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", node.bootstrapServers());
    settings.put("group.id", group);
    return new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
