package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.QuietLogs;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLogs.class)
class ListOffsetsHandlerTest {
  @Test
  void aSearchByTimeThatFailsClosesTheConnection() {
    ListOffsetsHandler handler =
        new ListOffsetsHandler(
            new PartitionLookup(new LedPartitions(), new ImagePublisher()),
            ForkJoinPool.commonPool());
    ListOffsetsRequestData byTime =
        new ListOffsetsRequestData()
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName("t")
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(5)))));
    assertThatThrownBy(
            () ->
                HandlerCalls.call(
                    handler,
                    7,
                    byTime,
                    ListOffsetsResponseData.class,
                    new SomeConnection(
                        "PLAINTEXT", null, RequestServices.NONE.with(failingAuthorizer()))))
        .hasMessageContaining("closed: ListOffsets failed");
  }

  private static Authorizer failingAuthorizer() {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) -> {
              throw new IllegalStateException("the policy server cannot be reached");
            });
  }
}
