package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.testing.CollidingNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DescribeTransactionsHandler;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class OperationAtBrokerTest {
  @Test
  void theRestIsAskedForAgainAsLongAsItShrinks() {
    List<Integer> asked = new ArrayList<>();
    BrokerClient full =
        (broker, api, request, version) -> {
          List<String> ids = ((DescribeTransactionsRequestData) request).transactionalIds();
          asked.add(ids.size());
          return CompletableFuture.completedFuture(onlyOneOf(ids, "never"));
        };

    var described =
        new OperationAtBroker<>(
                full, new BrokerId(1), new DescribeTransactionsHandler(new LogContext()))
            .run(Stream.of("a", "b", "never").map(CoordinatorKey::byTransactionalId).toList())
            .toCompletableFuture()
            .join();

    assertThat(described.values()).hasSize(2);
    assertThat(described.failures()).containsOnlyKeys(CoordinatorKey.byTransactionalId("never"));
    assertThat(asked).containsExactly(3, 2, 1);
  }

  private static DescribeTransactionsResponseData onlyOneOf(List<String> ids, String unavailable) {
    List<TransactionState> states =
        ids.stream().map(id -> new TransactionState().setTransactionalId(id)).toList();
    states.forEach(one -> one.setErrorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code()));
    states.stream()
        .filter(one -> !one.transactionalId().equals(unavailable))
        .findFirst()
        .ifPresent(one -> one.setErrorCode(ErrorCode.NONE.code()));
    return new DescribeTransactionsResponseData().setTransactionStates(states);
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aTransactionWithCollidingTopicsIsNotReadAgain() {
    TopicDataCollection topics = new TopicDataCollection(8_101);
    for (int i = 0; i < 8_100; i++) {
      topics.add(new TopicData().setTopic(CollidingNames.of(i, 32)));
    }
    var response =
        new DescribeTransactionsResponseData()
            .setTransactionStates(
                List.of(new TransactionState().setTransactionalId("t").setTopics(topics)));
    CoordinatorKey key = CoordinatorKey.byTransactionalId("t");

    var described =
        new OperationAtBroker<>(
                (broker, api, request, version) -> CompletableFuture.completedFuture(response),
                new BrokerId(1),
                new DescribeTransactionsHandler(new LogContext()))
            .run(List.of(key));

    assertThat(described.toCompletableFuture().join().values()).containsOnlyKeys(key);
  }
}
