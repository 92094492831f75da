package dev.ritsem.broker.server.handler;

import static dev.ritsem.broker.server.handler.TransactionClient.COMMITTED;
import static dev.ritsem.broker.server.handler.TransactionClient.UNCOMMITTED;
import static dev.ritsem.broker.server.handler.TransactionClient.endOffset;
import static dev.ritsem.broker.server.handler.TransactionClient.fetch;
import static dev.ritsem.broker.server.handler.TransactionClient.fetchRequest;
import static dev.ritsem.broker.server.handler.TransactionClient.fetched;
import static dev.ritsem.broker.server.handler.TransactionClient.offset;
import static dev.ritsem.broker.server.handler.TransactionClient.values;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions through sockets: what producers write, and what readers of both kinds see. */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(180)
class TransactionRequestsTest {
  private static final int FETCH_VERSION = 12;

  @SuppressWarnings("NullAway.Init")
  private WireNode node;

  @BeforeAll
  void start(@TempDir Path data) {
    node = new WireNode(data, Map.of());
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void readCommittedConsumersWaitForTheEndOfTheTransaction() throws Exception {
    try (RawClient client = node.connect();
        RawClient reader = node.connect()) {
      node.createTopic(client, "waited-for");
      TransactionClient producer = new TransactionClient(client, "waited-for-id");
      producer.init();
      assertThat(producer.produce("waited-for", "a").errorCode()).isZero();
      assertThat(producer.produce("waited-for", "b").errorCode()).isZero();

      assertThat(values(fetch(client, "waited-for", 1, UNCOMMITTED))).containsExactly("a", "b");
      assertThat(endOffset(client, "waited-for", UNCOMMITTED)).isEqualTo(3);
      assertThat(endOffset(client, "waited-for", COMMITTED)).isEqualTo(1);
      PartitionData held = fetch(client, "waited-for", 1, COMMITTED);
      assertThat(values(held)).isEmpty();
      assertThat(held.lastStableOffset()).isEqualTo(1);
      assertThat(producers(client, "waited-for").get(0).currentTxnStartOffset()).isEqualTo(1);

      reader.send(ApiKeys.FETCH, FETCH_VERSION, fetchRequest("waited-for", 1, COMMITTED, 120_000));
      producer.end(true);
      PartitionData woken = fetched(reader.receive(ApiKeys.FETCH, FETCH_VERSION).body());
      assertThat(values(woken)).containsExactly("a", "b");
      assertThat(woken.abortedTransactions()).isEmpty();
      assertThat(endOffset(client, "waited-for", COMMITTED)).isEqualTo(4);
      assertThat(producers(client, "waited-for").get(0).producerEpoch())
          .as("the marker's")
          .isEqualTo(producer.producerEpoch());
    }
  }

  @Test
  void abortedTransactionsAreReturnedAndLaterOnesAreIndependent() throws Exception {
    try (RawClient client = node.connect();
        RawClient reader = node.connect()) {
      node.createTopic(client, "aborted");
      TransactionClient producer = new TransactionClient(client, "aborted-id");
      producer.init();
      assertThat(producer.produce("aborted", "never was").errorCode()).isZero();
      reader.send(ApiKeys.FETCH, FETCH_VERSION, fetchRequest("aborted", 1, COMMITTED, 120_000));
      producer.end(false);
      PartitionData woken = fetched(reader.receive(ApiKeys.FETCH, FETCH_VERSION).body());
      assertThat(woken.abortedTransactions()).hasSize(1);
      assertThat(woken.abortedTransactions().get(0).producerId()).isEqualTo(producer.producerId());
      assertThat(woken.abortedTransactions().get(0).firstOffset()).isEqualTo(1);

      assertThat(producer.produce("aborted", "was").errorCode()).isZero();
      producer.end(true);
      TransactionClient zombie = new TransactionClient(client, "aborted-id");
      zombie.init();
      assertThat(ErrorCode.of(producer.produce("aborted", "of a zombie").errorCode()))
          .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }
  }

  @Test
  void offsetsOfAGroupArePartOfATransactionAlsoOverARestart(@TempDir Path data) throws Exception {
    try (WireNode first = new WireNode(data, Map.of());
        RawClient client = first.connect()) {
      first.createTopic(client, "t");
      TransactionClient producer = new TransactionClient(client, "id");
      producer.init();
      assertThat(producer.commitOffset("g", "t", 5)).isEqualTo(ErrorCode.NONE);
      producer.end(true);
      assertThat(producer.commitOffset("g", "t", 8)).isEqualTo(ErrorCode.NONE);
      assertPending(client, 5);
    }
    try (WireNode second = new WireNode(data, Map.of());
        RawClient client = second.connect()) {
      assertPending(client, 5);
      TransactionClient next = new TransactionClient(client, "id");
      // This aborts what its predecessor had begun.
      next.init();
      assertThat(offset(client, "g", "t", true).committedOffset()).isEqualTo(5);
      assertThat(next.commitOffset("g", "t", 9)).isEqualTo(ErrorCode.NONE);
      assertPending(client, 5);
      next.end(true);
      awaitStable(client, 9);
    }
  }

  private static void assertPending(RawClient client, long committed) throws Exception {
    assertThat(ErrorCode.of(offset(client, "g", "t", true).errorCode()))
        .isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    assertThat(offset(client, "g", "t", false).committedOffset()).isEqualTo(committed);
  }

  /** The end of a transaction is answered before its markers are everywhere. */
  private static void awaitStable(RawClient client, long committed) throws Exception {
    await("no transaction holds it", () -> offset(client, "g", "t", true).errorCode() == 0);
    assertThat(offset(client, "g", "t", true).committedOffset()).isEqualTo(committed);
  }

  @Test
  void anAdministratorAbortsAHangingTransaction() throws Exception {
    try (RawClient client = node.connect()) {
      node.createTopic(client, "hanging");
      TransactionClient producer = new TransactionClient(client, "hanging-id");
      producer.init();
      assertThat(producer.produce("hanging", "hangs").errorCode()).isZero();
      ProducerState hanging = producers(client, "hanging").get(0);
      WriteTxnMarkersResponseData ended =
          (WriteTxnMarkersResponseData)
              client.ask(
                  ApiKeys.WRITE_TXN_MARKERS,
                  1,
                  new WriteTxnMarkersRequestData()
                      .setMarkers(
                          List.of(
                              new WritableTxnMarker()
                                  .setProducerId(hanging.producerId())
                                  .setProducerEpoch((short) hanging.producerEpoch())
                                  .setCoordinatorEpoch(Math.max(0, hanging.coordinatorEpoch()))
                                  .setTransactionResult(false)
                                  .setTopics(
                                      List.of(
                                          new WritableTxnMarkerTopic()
                                              .setName("hanging")
                                              .setPartitionIndexes(List.of(0)))))));
      assertThat(ended.markers().get(0).topics().get(0).partitions().get(0).errorCode()).isZero();
      assertThat(endOffset(client, "hanging", COMMITTED))
          .isEqualTo(endOffset(client, "hanging", UNCOMMITTED));
      assertThat(producers(client, "hanging").get(0).currentTxnStartOffset()).isEqualTo(-1);
    }
  }

  private static List<ProducerState> producers(RawClient client, String topic) throws Exception {
    DescribeProducersResponseData response =
        (DescribeProducersResponseData)
            client.ask(
                ApiKeys.DESCRIBE_PRODUCERS,
                0,
                new DescribeProducersRequestData()
                    .setTopics(
                        new TopicRequestCollection(
                            List.of(
                                    new TopicRequest()
                                        .setName(topic)
                                        .setPartitionIndexes(List.of(0)))
                                .iterator())));
    return response.topics().get(0).partitions().get(0).activeProducers();
  }
}
