package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The admin client's operations on transactions, on a real node, over each transport. */
@Timeout(120)
class TransactionAdminTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static KafkaProducer<String, String> producer(String transactionalId) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            cluster.node().bootstrapServers(),
            "transactional.id",
            transactionalId,
            "linger.ms",
            0),
        new StringSerializer(),
        new StringSerializer());
  }

  private static ListTransactionsOptions named(String id) {
    return new ListTransactionsOptions().filterOnTransactionalIdPattern(id);
  }

  private static List<TransactionListing> list(Admin admin, ListTransactionsOptions options)
      throws Exception {
    return get(admin.listTransactions(options)).values().stream().flatMap(List::stream).toList();
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void anOpenTransactionIsListedAndDescribedAndCanBeAbortedInAPartition(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String id = "open-" + way;
    TopicPartition only = new TopicPartition(topic, 0);
    try (Admin admin = cluster.admin(way);
        KafkaProducer<String, String> producer = producer(id)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "k", "v")).get();

      assertThat(list(admin, named(id)))
          .singleElement()
          .extracting(TransactionListing::state)
          .isEqualTo(TransactionState.ONGOING);
      TransactionDescription described = get(admin.describeTransaction(id));
      assertThat(described.state()).isEqualTo(TransactionState.ONGOING);
      assertThat(described.topicPartitions()).containsExactly(only);
      assertThat(described.transactionStartTimeMs()).isPresent();
      ProducerState open =
          get(admin.describeProducers(only, OptionalInt.empty())).stream()
              .filter(state -> state.producerId() == described.producerId())
              .findFirst()
              .orElseThrow();
      assertThat(open.currentTransactionStartOffset()).hasValue(0);
      assertThat(lastStable(way, only)).isZero();

      get(
          admin.abortTransaction(
              new AbortTransactionSpec(only, open.producerId(), (short) open.producerEpoch(), 0)));

      assertThat(get(admin.describeProducers(only, OptionalInt.empty())))
          .allMatch(state -> state.currentTransactionStartOffset().isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void theTransactionOfAProducerThatIsGoneIsTerminated(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String id = "gone-" + way;
    try (Admin admin = cluster.admin(way);
        KafkaProducer<String, String> producer = producer(id)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "k", "v")).get();

      get(admin.terminateTransaction(id));

      assertThat(get(admin.describeTransaction(id)).state()).isNotEqualTo(TransactionState.ONGOING);
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
  }

  /** The highest offset at which read-committed consumers start. */
  private static long lastStable(Way way, TopicPartition partition) throws Exception {
    Control control =
        Consumer.plainSource(
                cluster.consuming(way).with(ConsumerKeys.ISOLATION_LEVEL, "read_committed"),
                Subscriptions.assignment(partition).startingAt(StartAt.latest()))
            .to(Sink.ignore())
            .run(cluster.system());
    long position = get(control.positions()).getOrDefault(partition, -1L);
    get(control.shutdown());
    return position;
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void transactionalIdsAreFilteredByStateAndProducer(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    String id = "done-" + way;
    try (Admin admin = cluster.admin(way);
        KafkaProducer<String, String> producer = producer(id)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "k", "v")).get();
      producer.commitTransaction();

      TransactionListing listed = list(admin, named(id)).get(0);
      assertThat(listed.state())
          .isIn(TransactionState.COMPLETE_COMMIT, TransactionState.PREPARE_COMMIT);
      assertThat(
              list(
                  admin,
                  new ListTransactionsOptions().filterProducerIds(List.of(listed.producerId()))))
          .extracting(TransactionListing::transactionalId)
          .containsExactly(id);
      assertThat(list(admin, named(id).filterStates(List.of(TransactionState.ONGOING)))).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void anUnknownTransactionalIdIsNotFound(Way way) throws Exception {
    try (Admin admin = cluster.admin(way)) {
      assertThatThrownBy(() -> get(admin.describeTransaction("nobody-" + way)))
          .cause()
          .isInstanceOf(TransactionalIdNotFoundException.class)
          .hasMessageContaining("nobody-" + way);
    }
  }
}
