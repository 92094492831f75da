package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.testing.CollidingNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DescribeTransactionsHandler;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class OperationAtBrokerTest {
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
