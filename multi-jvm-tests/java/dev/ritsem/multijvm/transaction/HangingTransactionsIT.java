package dev.ritsem.multijvm.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ClassArchive;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions that never end, as they happened before brokers verified them (KIP-890): a batch is
 * in a partition that its producer never added to the transaction. An operator finds and aborts
 * them, with our tool and with Apache Kafka's {@code kafka-transactions}.
 */
@Tag("nightly")
@Timeout(600)
class HangingTransactionsIT {
  private static final String KAFKA_TRANSACTIONS = "org.apache.kafka.tools.TransactionsCommand";
  private static final String TOPIC = "hung";

  /** A coordinator knows this one's producer, but not that it writes to the partition. */
  private static final int OF_A_KNOWN_PRODUCER = 0;

  /** A producer that no coordinator knows. */
  private static final int OF_AN_UNKNOWN_PRODUCER = 1;

  /** This one is open and will be ended by its coordinator, so it does not hang. */
  private static final int IN_ORDER = 2;

  private static final long UNKNOWN_PRODUCER = 4_711;
  private static final short LAST_VERSION_WITHOUT_ADDING = 11;
  private static final int TIMEOUT_MS = 10_000;
  private static final long AGE_MS = TimeUnit.HOURS.toMillis(1);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  private final ExternalProgram tools = ExternalProgram.of("kafka-tools-4.4.0");
  private RealNode node;
  private TransactionalTopic topic;

  /** A tool for transactions, which is given its arguments and gives its rows. */
  private interface Tool {
    List<String> run(String... arguments);
  }

  @BeforeAll
  static void prepareArchive() {
    ClassArchive.TOOLS.prepare();
  }

  @BeforeEach
  void startCredulousNode(@TempDir Path directory) {
    node =
        nodes.start(
            directory,
            TransactionalTopic.watchful()
                .with("transaction.partition.verification.enable", "false"));
    topic = TransactionalTopic.create(node, TOPIC, 3);
  }

  @Test
  void ritsemFindsThemAndEndsThem() throws IOException {
    findsAndEnds(this::ritsem);
  }

  @Test
  void kafkasToolFindsThemAndEndsThem() throws IOException {
    findsAndEnds(this::kafkaTransactions);
  }

  private void findsAndEnds(Tool tool) throws IOException {
    try (KafkaProducer<byte[], byte[]> known = TransactionalTopic.initialized(node, "known");
        KafkaProducer<byte[], byte[]> plain = Clients.producer(node, Map.of())) {
      known.beginTransaction();
      Clients.produce(known, List.of(topic.record(IN_ORDER, "committed")));
      long knownId = producerId("known");
      hang(OF_A_KNOWN_PRODUCER, "known", knownId);
      hang(OF_AN_UNKNOWN_PRODUCER, "unknown", UNKNOWN_PRODUCER);
      topic.sendToAll(plain, "after");
      assertThat(topic.values(OF_A_KNOWN_PRODUCER, READ_COMMITTED)).isEmpty();
      assertThat(topic.values(OF_AN_UNKNOWN_PRODUCER, READ_COMMITTED)).isEmpty();

      List<String> found = tool.run("find-hanging", "--topic", TOPIC);
      assertThat(found)
          .satisfiesExactlyInAnyOrder(
              row -> assertThat(row).matches(hanging(OF_A_KNOWN_PRODUCER, knownId)),
              row -> assertThat(row).matches(hanging(OF_AN_UNKNOWN_PRODUCER, UNKNOWN_PRODUCER)));

      for (int partition : new int[] {OF_A_KNOWN_PRODUCER, OF_AN_UNKNOWN_PRODUCER}) {
        tool.run("abort", "--topic", TOPIC, "--partition", "" + partition, "--start-offset", "0");
        assertThat(topic.values(partition, READ_COMMITTED)).containsExactly("after");
        assertThat(topic.values(partition, READ_UNCOMMITTED)).containsExactly("hangs", "after");
      }
      assertThat(tool.run("find-hanging", "--topic", TOPIC)).isEmpty();
      known.commitTransaction();
    }
    topic.awaitQuiet();
    assertThat(topic.values(IN_ORDER, READ_COMMITTED)).containsExactly("committed", "after");
  }

  /**
   * Topic, partition, producer id, its epoch, the coordinator's, where it begins, the last
   * timestamp, and the minutes since then.
   */
  private static String hanging(int partition, long producerId) {
    return "%s\\s+%d\\s+%d\\s+0\\s+-1\\s+0\\s+\\d+\\s+6\\d\\s*"
        .formatted(TOPIC, partition, producerId);
  }

  private long producerId(String transactionalId) {
    try (Admin admin = Clients.admin(node)) {
      return TransactionAdminIT.description(admin, transactionalId).producerId();
    }
  }

  /** Writes one record with a timestamp of an hour ago in a transaction, without a coordinator. */
  private void hang(int partition, String transactionalId, long producerId) throws IOException {
    TopicPartition to = topic.partition(partition);
    MemoryRecords records =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            producerId,
            (short) 0,
            0,
            new SimpleRecord(System.currentTimeMillis() - AGE_MS, "hangs".getBytes(UTF_8)));
    ProduceRequestData.TopicProduceDataCollection topics =
        new ProduceRequestData.TopicProduceDataCollection();
    topics.add(
        new ProduceRequestData.TopicProduceData()
            .setName(to.topic())
            .setPartitionData(
                List.of(
                    new ProduceRequestData.PartitionProduceData()
                        .setIndex(to.partition())
                        .setRecords(records))));
    try (WireConnection connection = new WireConnection(node.address())) {
      connection.send(
          new ProduceRequest(
              new ProduceRequestData()
                  .setTransactionalId(transactionalId)
                  .setAcks((short) -1)
                  .setTimeoutMs(TIMEOUT_MS)
                  .setTopicData(topics),
              LAST_VERSION_WITHOUT_ADDING));
      ProduceResponseData answer = (ProduceResponseData) connection.receive();
      assertThat(answer.responses())
          .flatExtracting(ProduceResponseData.TopicProduceResponse::partitionResponses)
          .allSatisfy(told -> assertThat(told.errorCode()).isZero());
    }
  }

  private List<String> ritsem(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Checkout.root().resolve("scripts/ritsem").toString());
    command.addAll(List.of("transactions", "--bootstrap-server", node.bootstrap()));
    command.addAll(List.of(arguments));
    return rows(ExternalProgram.command("", command.toArray(String[]::new)).mustSucceed().out());
  }

  private List<String> kafkaTransactions(String... arguments) {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", node.bootstrap()));
    all.addAll(List.of(arguments));
    return rows(tools.run(KAFKA_TRANSACTIONS, all.toArray(String[]::new)).mustSucceed().out());
  }

  /** What stands below the heading. */
  private static List<String> rows(String table) {
    return table.lines().skip(1).filter(line -> !line.isBlank()).toList();
  }
}
