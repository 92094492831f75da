package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's Java client with transactions, on a node in this JVM. */
@Tag("pre-merge")
@RitsemTest(settings = {"offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3"})
@Timeout(180)
class TransactionsTest {
  private static final int PARTITIONS = 3;
  private static final Duration POLL = Duration.ofMillis(50);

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
  void theSecondProtocolOfTransactionsIsAFinalisedFeature() throws Exception {
    FeatureMetadata features = admin.describeFeatures().featureMetadata().get();

    assertThat(
            Objects.requireNonNull(features.finalizedFeatures().get("transaction.version"))
                .maxVersionLevel())
        .isEqualTo((short) 2);
    assertThat(
            Objects.requireNonNull(features.supportedFeatures().get("transaction.version"))
                .maxVersion())
        .isEqualTo((short) 2);
  }

  @Test
  void aCommittedTransactionIsReadCompletelyAndAnAbortedOneIsNot() throws Exception {
    String topic = topic("committed");
    try (KafkaProducer<String, String> producer = producer("commits", Map.of())) {
      producer.initTransactions();
      for (int transaction = 0; transaction < 30; transaction++) {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          send(producer, topic, partition, transaction + "/" + partition);
        }
        // An abort drops records that were not sent yet. In this client a commit directly after the
        // previous one may
        // overtake its own records.
        producer.flush();
        if (transaction % 3 == 2) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }

    List<String> expected =
        IntStream.range(0, 30)
            .filter(transaction -> transaction % 3 != 2)
            .boxed()
            .flatMap(transaction ->
                IntStream.range(0, PARTITIONS).mapToObj(partition -> transaction + "/" + partition))
            .toList();
    assertThat(read(topic, "read_committed", expected.size()))
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(read(topic, "read_uncommitted", 30 * PARTITIONS)).hasSize(30 * PARTITIONS);
  }

  @Test
  void readCommittedConsumersWaitForTheEndOfOpenTransactions() throws Exception {
    String topic = topic("open");
    try (KafkaProducer<String, String> open = producer("open", Map.of());
        KafkaProducer<String, String> plain = producer(null, Map.of());
        KafkaConsumer<String, String> reader = consumer("read_committed", null)) {
      open.initTransactions();
      open.beginTransaction();
      open.send(new ProducerRecord<>(topic, 0, "k", "first")).get();
      plain.send(new ProducerRecord<>(topic, 0, "k", "second")).get();
      TopicPartition partition = new TopicPartition(topic, 0);
      reader.assign(List.of(partition));
      reader.seekToBeginning(List.of(partition));
      assertThat(reader.poll(Duration.ofMillis(300))).as("E24: also plain records wait").isEmpty();
      assertThat(reader.endOffsets(List.of(partition))).containsEntry(partition, 0L);

      open.commitTransaction();

      List<String> values = new ArrayList<>();
      await(() -> {
        reader.poll(POLL).forEach(record -> values.add(record.value()));
        return values.size() == 2;
      });
      assertThat(values).containsExactly("first", "second");
    }
  }

  @Test
  void aProducerFencesThePreviousOneAndAbortsItsOpenTransaction() throws Exception {
    String topic = topic("fenced");
    try (KafkaProducer<String, String> zombie = producer("fenced", Map.of());
        KafkaProducer<String, String> next = producer("fenced", Map.of())) {
      zombie.initTransactions();
      zombie.beginTransaction();
      zombie.send(new ProducerRecord<>(topic, 0, "k", "zombie")).get();

      next.initTransactions();
      next.beginTransaction();
      next.send(new ProducerRecord<>(topic, 0, "k", "next")).get();
      assertThatThrownBy(zombie::commitTransaction)
          .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
      next.commitTransaction();
    }
    assertThat(read(topic, "read_committed", 1)).containsExactly("next");
  }

  @Test
  void offsetsCountOnlyWhenTheirTransactionCommits() throws Exception {
    String source = topic("source");
    String target = topic("target");
    String group = "copies";
    TopicPartition partition = new TopicPartition(source, 0);
    try (KafkaProducer<String, String> producer = producer("copies", Map.of());
        KafkaConsumer<String, String> consumer = consumer("read_committed", group)) {
      producer.initTransactions();
      consumer.subscribe(List.of(source));
      await(() -> {
        consumer.poll(POLL);
        return consumer.assignment().size() == PARTITIONS;
      });
      ConsumerGroupMetadata member = consumer.groupMetadata();

      producer.beginTransaction();
      send(producer, target, 0, "aborted");
      producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(3)), member);
      producer.abortTransaction();
      assertThat(committed(group)).isEmpty();

      producer.beginTransaction();
      send(producer, target, 0, "committed");
      producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7, "m")), member);
      producer.commitTransaction();
      await(() -> committed(group).equals(Map.of(partition, new OffsetAndMetadata(7, "m"))));

      consumer.unsubscribe();
      // A consumer does not wait for the response when it leaves.
      await(() ->
          admin.describeConsumerGroups(List.of(group)).all().get().values().stream()
              .allMatch(one -> one.groupState() == GroupState.EMPTY));

      producer.beginTransaction();
      assertThatThrownBy(() ->
              producer.sendOffsetsToTransaction(
                  Map.of(partition, new OffsetAndMetadata(9)), member))
          .as("a former member cannot commit offsets")
          .isInstanceOf(CommitFailedException.class);
      producer.abortTransaction();
      assertThat(committed(group)).containsEntry(partition, new OffsetAndMetadata(7, "m"));
    }
    assertThat(read(target, "read_committed", 1)).containsExactly("committed");
  }

  @Test
  void aTransactionOverItsTimeIsAborted() throws Exception {
    String topic = topic("late");
    // Long enough for the record in flight, also on a machine that pauses for a while.
    try (KafkaProducer<String, String> producer =
        producer("late", Map.of("transaction.timeout.ms", "6000"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, 0, "k", "late")).get();

      await(() -> state("late") == TransactionState.COMPLETE_ABORT);
      assertThatThrownBy(producer::commitTransaction).isNotNull();
    }
    try (KafkaProducer<String, String> plain = producer(null, Map.of())) {
      plain.send(new ProducerRecord<>(topic, 0, "k", "after")).get();
    }
    assertThat(read(topic, "read_committed", 1)).containsExactly("after");
  }

  @Test
  void administratorsSeeTransactionsAndCanEndThem() throws Exception {
    String topic = topic("administered");
    TopicPartition partition = new TopicPartition(topic, 1);
    try (KafkaProducer<String, String> producer = producer("administered", Map.of())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, 1, "k", "v")).get();

      TransactionDescription described = describe("administered");
      assertThat(described.state()).isEqualTo(TransactionState.ONGOING);
      assertThat(described.topicPartitions()).containsExactly(partition);
      assertThat(listed(new ListTransactionsOptions())).contains("administered");
      assertThat(
              listed(new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING))))
          .contains("administered");
      assertThat(
              listed(new ListTransactionsOptions().filterStates(List.of(TransactionState.EMPTY))))
          .doesNotContain("administered");
      assertThat(listed(new ListTransactionsOptions().filterOnTransactionalIdPattern("admin.*")))
          .containsExactly("administered");
      ProducerState writing =
          Objects.requireNonNull(
                  admin.describeProducers(List.of(partition)).all().get().get(partition))
              .activeProducers()
              .get(0);
      assertThat(writing.producerId()).isEqualTo(described.producerId());
      assertThat(writing.currentTransactionStartOffset()).hasValue(0);

      admin
          .abortTransaction(
              new AbortTransactionSpec(
                  partition,
                  writing.producerId(),
                  (short) writing.producerEpoch(),
                  writing.coordinatorEpoch().orElse(0)))
          .all()
          .get();
      await(() ->
          Objects.requireNonNull(
                  admin.describeProducers(List.of(partition)).all().get().get(partition))
              .activeProducers()
              .stream()
              .allMatch(one -> one.currentTransactionStartOffset().isEmpty()));
    }
    assertThatThrownBy(() -> describe("unheard-of"))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(TransactionalIdNotFoundException.class);
  }

  private static TransactionDescription describe(String transactionalId) throws Exception {
    return Objects.requireNonNull(
        admin.describeTransactions(List.of(transactionalId)).all().get().get(transactionalId));
  }

  private static TransactionState state(String transactionalId) throws Exception {
    return describe(transactionalId).state();
  }

  private static List<String> listed(ListTransactionsOptions options) throws Exception {
    return admin.listTransactions(options).all().get().stream()
        .map(TransactionListing::transactionalId)
        .toList();
  }

  private static Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  private static String topic(String name) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
    return name;
  }

  private static void send(
      KafkaProducer<String, String> producer, String topic, int partition, String value) {
    var _ = producer.send(new ProducerRecord<>(topic, partition, "k", value));
  }

  private static List<String> read(String topic, String isolation, int atLeast) throws Exception {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(isolation, null)) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      await(() -> {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
        return values.size() >= atLeast && isAtEnd(consumer, partitions);
      });
    }
    return values;
  }

  private static boolean isAtEnd(
      KafkaConsumer<String, String> consumer, List<TopicPartition> partitions) {
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    return partitions.stream()
        .allMatch(partition -> consumer.position(partition) >= ends.getOrDefault(partition, 0L));
  }

  private static KafkaProducer<String, String> producer(
      @Nullable String transactionalId, Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", node.bootstrapServers());
    if (transactionalId != null) {
      settings.put("transactional.id", transactionalId);
    }
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(String isolation, @Nullable String group) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", node.bootstrapServers());
    settings.put("isolation.level", isolation);
    settings.put("enable.auto.commit", "false");
    settings.put("auto.offset.reset", "earliest");
    // Requests for offsets and closing wait for the last fetch, which finds no records.
    settings.put("fetch.max.wait.ms", "20");
    if (group != null) {
      settings.put("group.id", group);
    }
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
