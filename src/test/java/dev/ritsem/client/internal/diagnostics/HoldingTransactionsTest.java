package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Each partition is held by its own transaction, and a response has room for only one of them. */
class HoldingTransactionsTest {
  private static final int TRANSACTIONS = 20;
  private static final ClusterState STATE =
      new ClusterState(
          "c",
          1,
          new TreeMap<>(Map.of(1, new Broker(1, "node", 1, null, true))),
          new TreeMap<>(Map.of("t", GroupReaderTest.topic("t", TRANSACTIONS))),
          List.of(),
          List.of());

  private final ManualClock clock = new ManualClock(0);
  private final List<Describe> describes = new ArrayList<>();
  private final CompletableFuture<Map<TopicPartition, HoldingTransaction>> reading =
      new HoldingTransactions(
              new ClusterReader(
                  (broker, api, request, version) -> respond(request),
                  new BrokerId(1),
                  Runnable::run),
              clock)
          .read(STATE, STATE.allPartitions())
          .toCompletableFuture();

  /** In the last description. */
  private String topic = "";

  private record Describe(List<String> ids, CompletableFuture<ApiMessage> response) {}

  @Test
  void thePartitionsOfTransactionsAreNotCollectedAcrossResponses() {
    describeOne();
    WeakReference<String> ofFirstResponse = new WeakReference<>(topic);
    for (int i = 2; i < TRANSACTIONS; i++) {
      describeOne();
    }

    // Only once: after its time limit, a request lets go of everything.
    System.gc();

    assertThat(ofFirstResponse.get()).isNull();
  }

  @Test
  void allTransactionsAreNamed() {
    for (int i = 0; i < TRANSACTIONS; i++) {
      describeOne();
    }

    assertThat(reading).isCompleted();
    assertThat(reading.join().values())
        .hasSize(TRANSACTIONS)
        .allMatch(one -> ("id-" + one.producerId()).equals(one.transactionalId()));
  }

  @Test
  void aSlowCoordinatorLeavesTheRestUnnamed() {
    clock.advanceMs(2_000);
    describeOne();

    assertThat(reading).isCompleted();
    assertThat(reading.join().values())
        .hasSize(TRANSACTIONS)
        .filteredOn(one -> one.transactionalId() != null)
        .hasSize(1);
  }

  private void describeOne() {
    Describe describe = describes.remove(0);
    topic = "of-" + describe.ids().get(0);
    DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
    for (String id : describe.ids()) {
      TransactionState state = new TransactionState().setTransactionalId(id);
      if (response.transactionStates().isEmpty()) {
        state
            .setTransactionState("Ongoing")
            .setProducerId(Long.parseLong(id.substring("id-".length())))
            .topics()
            .add(new TopicData().setTopic(topic).setPartitions(List.of(0)));
      } else {
        state.setErrorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
      }
      response.transactionStates().add(state);
    }
    describe.response().complete(response);
  }

  private CompletableFuture<ApiMessage> respond(ApiMessage request) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    if (request instanceof DescribeTransactionsRequestData describe) {
      describes.add(new Describe(describe.transactionalIds(), response));
    } else if (request instanceof ListTransactionsRequestData list) {
      response.complete(listing(list.producerIdFilters()));
    } else {
      response.complete(
          producers(
              ((DescribeProducersRequestData) request)
                  .topics()
                  .iterator()
                  .next()
                  .partitionIndexes()
                  .get(0)));
    }
    return response;
  }

  private static ApiMessage listing(List<Long> producers) {
    return new ListTransactionsResponseData()
        .setTransactionStates(
            producers.stream()
                .map(id ->
                    new ListTransactionsResponseData.TransactionState()
                        .setTransactionalId("id-" + id)
                        .setProducerId(id)
                        .setTransactionState("Ongoing"))
                .toList());
  }

  private static ApiMessage producers(int partition) {
    PartitionResponse held =
        new PartitionResponse()
            .setPartitionIndex(partition)
            .setActiveProducers(
                List.of(new ProducerState().setProducerId(partition).setCurrentTxnStartOffset(0)));
    return new DescribeProducersResponseData()
        .setTopics(List.of(new TopicResponse().setName("t").setPartitions(List.of(held))));
  }
}
