package dev.ritsem.multijvm.transaction;

import static dev.ritsem.multijvm.Clients.answer;
import static dev.ritsem.multijvm.Clients.at;
import static dev.ritsem.multijvm.Clients.refusal;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The operations of Kafka's admin client on transactions. */
@Tag("pre-merge")
@Timeout(600)
class TransactionAdminIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, TransactionalTopic.watchful());
  }

  @Test
  void aTransactionIsListedAndDescribedWhileItIsOpenAndAfterwards() {
    TransactionalTopic topic = TransactionalTopic.create(node, "described", 2);
    try (Admin admin = Clients.admin(node);
        KafkaProducer<byte[], byte[]> producer =
            TransactionalTopic.initialized(node, "described-id")) {
      assertThat(description(admin, "described-id").state()).isEqualTo(TransactionState.EMPTY);
      producer.beginTransaction();
      topic.sendToAll(producer, "one");

      TransactionDescription open = description(admin, "described-id");
      assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
      assertThat(open.coordinatorId()).isEqualTo(1);
      assertThat(open.transactionTimeoutMs()).isEqualTo(TransactionalTopic.PATIENT_MS);
      assertThat(open.topicPartitions()).isEqualTo(Set.copyOf(topic.partitions()));
      assertThat(open.transactionStartTimeMs()).isPresent();
      assertThat(listed(admin, new ListTransactionsOptions()))
          .contains(
              new TransactionListing("described-id", open.producerId(), TransactionState.ONGOING));
      assertThat(
              listed(
                  admin,
                  new ListTransactionsOptions().filterStates(Set.of(TransactionState.EMPTY))))
          .noneMatch(listing -> listing.transactionalId().equals("described-id"));
      assertThat(
              listed(
                  admin,
                  new ListTransactionsOptions().filterProducerIds(Set.of(open.producerId()))))
          .singleElement()
          .satisfies(one -> assertThat(one.transactionalId()).isEqualTo("described-id"));
      ProducerState state = onlyProducer(admin, topic.partition(1));
      assertThat(state.producerId()).isEqualTo(open.producerId());
      assertThat(state.currentTransactionStartOffset()).hasValue(0);

      producer.commitTransaction();
      topic.awaitQuiet();
      Deadline.in(LIMIT)
          .await(
              "the transaction is complete",
              () -> description(admin, "described-id").state() == TransactionState.COMPLETE_COMMIT);
      assertThat(onlyProducer(admin, topic.partition(1)).currentTransactionStartOffset()).isEmpty();
    }
  }

  @Test
  void anUnknownTransactionalIdIsNotDescribed() {
    try (Admin admin = Clients.admin(node)) {
      assertThat(refusal(admin.describeTransactions(List.of("nobody")).description("nobody")))
          .isInstanceOf(TransactionalIdNotFoundException.class);
    }
  }

  @Test
  void anOperatorEndsATransactionInOnePartition() {
    TransactionalTopic topic = TransactionalTopic.create(node, "ended-by-hand", 1);
    try (Admin admin = Clients.admin(node);
        KafkaProducer<byte[], byte[]> producer =
            TransactionalTopic.initialized(node, "ended-by-hand")) {
      producer.beginTransaction();
      topic.sendToAll(producer, "never seen");
      ProducerState state = onlyProducer(admin, topic.partition(0));
      answer(
          admin
              .abortTransaction(
                  new AbortTransactionSpec(
                      topic.partition(0),
                      state.producerId(),
                      (short) state.producerEpoch(),
                      state.coordinatorEpoch().orElse(0)))
              .all());
      topic.awaitQuiet();
      assertThat(topic.values(0, READ_COMMITTED)).isEmpty();
    }
  }

  @Test
  void anOperatorFencesAProducer() {
    TransactionalTopic topic = TransactionalTopic.create(node, "fenced-by-hand", 1);
    try (Admin admin = Clients.admin(node);
        KafkaProducer<byte[], byte[]> producer =
            TransactionalTopic.initialized(node, "fenced-by-hand")) {
      producer.beginTransaction();
      topic.sendToAll(producer, "never seen");
      answer(admin.fenceProducers(List.of("fenced-by-hand")).all());
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    topic.awaitQuiet();
    assertThat(topic.values(0, READ_COMMITTED)).isEmpty();
  }

  static TransactionDescription description(Admin admin, String transactionalId) {
    return at(transactionalId, answer(admin.describeTransactions(List.of(transactionalId)).all()));
  }

  private static List<TransactionListing> listed(Admin admin, ListTransactionsOptions options) {
    return List.copyOf(answer(admin.listTransactions(options).all()));
  }

  private static ProducerState onlyProducer(Admin admin, TopicPartition partition) {
    List<ProducerState> producers =
        answer(admin.describeProducers(List.of(partition)).partitionResult(partition))
            .activeProducers();
    assertThat(producers).hasSize(1);
    return producers.get(0);
  }
}
