package dev.ritsem.multijvm.transaction;

import static dev.ritsem.multijvm.Clients.answer;
import static dev.ritsem.multijvm.Clients.at;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compatibility with the transactional producer of Kafka's Java client, by the newest protocol. */
@Tag("pre-merge")
@Timeout(600)
class TransactionClientsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, TransactionalTopic.watchful());
  }

  @Test
  void aCommittedTransactionIsSeenWholeAndAnAbortedOneNever() {
    TransactionalTopic topic = TransactionalTopic.create(node, "whole-or-not", 3);
    try (KafkaProducer<byte[], byte[]> producer = TransactionalTopic.initialized(node, "whole")) {
      for (int i = 0; i < 6; i++) {
        producer.beginTransaction();
        topic.sendToAll(producer, "a" + i);
        topic.sendToAll(producer, "b" + i);
        if (i % 3 == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    topic.awaitQuiet();
    for (int p = 0; p < 3; p++) {
      assertThat(topic.values(p, READ_COMMITTED))
          .containsExactly("a0", "b0", "a2", "b2", "a3", "b3", "a5", "b5");
      assertThat(topic.values(p, READ_UNCOMMITTED))
          .containsExactly("a0", "b0", "a1", "b1", "a2", "b2", "a3", "b3", "a4", "b4", "a5", "b5");
    }
  }

  @Test
  void anOpenTransactionDelaysLaterRecords() {
    TransactionalTopic topic = TransactionalTopic.create(node, "held-back", 1);
    try (KafkaProducer<byte[], byte[]> plain = Clients.producer(node, Map.of());
        KafkaProducer<byte[], byte[]> open = TransactionalTopic.initialized(node, "open");
        KafkaProducer<byte[], byte[]> other = TransactionalTopic.initialized(node, "other")) {
      topic.sendToAll(plain, "before");
      open.beginTransaction();
      topic.sendToAll(open, "open");
      topic.sendToAll(plain, "after");
      other.beginTransaction();
      topic.sendToAll(other, "other");
      other.commitTransaction();

      assertThat(topic.end(0, READ_COMMITTED)).isEqualTo(1);
      assertThat(topic.values(0, READ_COMMITTED)).containsExactly("before");
      assertThat(topic.values(0, READ_UNCOMMITTED))
          .containsExactly("before", "open", "after", "other");
      open.commitTransaction();
      topic.awaitQuiet();
      assertThat(topic.values(0, READ_COMMITTED))
          .containsExactly("before", "open", "after", "other");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void offsetsAreCommittedWithTheTransactionOrNotAtAll(String protocol) {
    TransactionalTopic input = TransactionalTopic.create(node, "input-" + protocol, 1);
    TransactionalTopic output = TransactionalTopic.create(node, "output-" + protocol, 1);
    TopicPartition from = input.partition(0);
    try (KafkaProducer<byte[], byte[]> plain = Clients.producer(node, Map.of());
        KafkaProducer<byte[], byte[]> producer = TransactionalTopic.initialized(node, protocol);
        KafkaConsumer<byte[], byte[]> consumer =
            Clients.consumer(
                node,
                Map.of(
                    "group.id",
                    "group-" + protocol,
                    "group.protocol",
                    protocol,
                    "isolation.level",
                    "read_committed"))) {
      for (int i = 0; i < 4; i++) {
        sendOne(input, plain, "r" + i);
      }
      consumer.subscribe(List.of(input.name()));
      awaitRecords(consumer);
      for (int next = 1; next <= 4; next++) {
        producer.beginTransaction();
        sendOne(output, producer, "w" + next);
        producer.sendOffsetsToTransaction(
            Map.of(from, new OffsetAndMetadata(next, "at " + next)), consumer.groupMetadata());
        if (next % 2 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
        long committed = next % 2 == 0 ? next - 1 : next;
        assertThat(at(from, consumer.committed(Set.of(from))))
            .isEqualTo(new OffsetAndMetadata(committed, "at " + committed));
      }
    }
    output.awaitQuiet();
    assertThat(output.values(0, READ_COMMITTED)).containsExactly("w1", "w3");
  }

  @Test
  void aFencedProducersRecordsAreNeverRead() {
    TransactionalTopic topic = TransactionalTopic.create(node, "fenced", 2);
    try (KafkaProducer<byte[], byte[]> zombie = TransactionalTopic.initialized(node, "same-id")) {
      zombie.beginTransaction();
      topic.sendToAll(zombie, "of the zombie");
      try (KafkaProducer<byte[], byte[]> next = TransactionalTopic.initialized(node, "same-id")) {
        assertThatThrownBy(zombie::commitTransaction).isInstanceOf(ProducerFencedException.class);
        next.beginTransaction();
        topic.sendToAll(next, "of the next");
        next.commitTransaction();
      }
    }
    topic.awaitQuiet();
    assertThat(topic.values(0, READ_COMMITTED)).containsExactly("of the next");
    assertThat(topic.values(1, READ_COMMITTED)).containsExactly("of the next");
  }

  @Test
  void aTransactionBeyondItsTimeoutIsAborted() {
    TransactionalTopic topic = TransactionalTopic.create(node, "too-long", 2);
    // Long enough for the records in flight, also on a machine that pauses for a while.
    Map<String, Object> impatient = Map.of("transaction.timeout.ms", 6_000);
    try (KafkaProducer<byte[], byte[]> slow =
        TransactionalTopic.producer(node, "slow", impatient)) {
      slow.initTransactions();
      slow.beginTransaction();
      topic.sendToAll(slow, "too late");
      topic.awaitQuiet();
      assertThatThrownBy(slow::commitTransaction)
          .isInstanceOfAny(InvalidTxnStateException.class, ProducerFencedException.class);
    }
    try (KafkaProducer<byte[], byte[]> next = TransactionalTopic.initialized(node, "slow")) {
      next.beginTransaction();
      topic.sendToAll(next, "in time");
      next.commitTransaction();
    }
    topic.awaitQuiet();
    assertThat(topic.values(0, READ_COMMITTED)).containsExactly("in time");
  }

  @Test
  void aTransactionContinuesAfterAKillOfItsNode() {
    TransactionalTopic topic = TransactionalTopic.create(node, "restarted", 3);
    try (KafkaProducer<byte[], byte[]> committing =
            TransactionalTopic.initialized(node, "committing");
        KafkaProducer<byte[], byte[]> aborting = TransactionalTopic.initialized(node, "aborting")) {
      committing.beginTransaction();
      aborting.beginTransaction();
      topic.sendToAll(committing, "committed before");
      topic.sendToAll(aborting, "aborted before");
      node.kill();
      node.start();
      topic.sendToAll(committing, "committed after");
      topic.sendToAll(aborting, "aborted after");
      aborting.abortTransaction();
      committing.commitTransaction();
    }
    topic.awaitQuiet();
    for (int p = 0; p < 3; p++) {
      assertThat(topic.values(p, READ_COMMITTED))
          .containsExactly("committed before", "committed after");
    }
  }

  @Test
  void protocolTwoIsInForceAndRaisesTheEpochWithEveryTransaction() {
    TransactionalTopic topic = TransactionalTopic.create(node, "epochs", 1);
    try (Admin admin = Clients.admin(node);
        KafkaProducer<byte[], byte[]> producer = TransactionalTopic.initialized(node, "rising")) {
      assertThat(
              at(
                      "transaction.version",
                      answer(admin.describeFeatures().featureMetadata()).finalizedFeatures())
                  .maxVersionLevel())
          .isEqualTo((short) 2);
      Map<String, Integer> epochs = new HashMap<>();
      for (String each : List.of("first", "second", "third")) {
        producer.beginTransaction();
        topic.sendToAll(producer, each);
        producer.commitTransaction();
        topic.awaitQuiet();
        epochs.put(each, TransactionAdminIT.description(admin, "rising").producerEpoch());
      }
      assertThat(at("second", epochs)).isEqualTo(at("first", epochs) + 1);
      assertThat(at("third", epochs)).isEqualTo(at("first", epochs) + 2);
    }
  }

  private static void sendOne(
      TransactionalTopic topic, KafkaProducer<byte[], byte[]> producer, String value) {
    Clients.produce(producer, List.of(topic.record(0, value)));
  }

  private static void awaitRecords(KafkaConsumer<byte[], byte[]> consumer) {
    Deadline.in(LIMIT)
        .await(
            "records are read",
            () -> {
              ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
              return !records.isEmpty();
            });
  }
}
