package dev.ritsem.node.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.transport.BrokerAddress;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class NodeBrokerClientTest {
  private static final BrokerId SELF = new BrokerId(1);

  private final List<Consumer<ApiMessage>> replies = new ArrayList<>();

  /** Responds when the test does. */
  private final LocalBroker broker =
      new LocalBroker() {
        @Override
        public BrokerAddress address() {
          return new BrokerAddress(SELF.value(), "localhost", 9_092);
        }

        @Override
        public void dispatch(
            ApiKeys api,
            short version,
            String clientId,
            ApiMessage request,
            Consumer<ApiMessage> reply) {
          replies.add(reply);
        }
      };

  @Test
  void recordsThatComeAfterTheEndOfTheRequestAreReleased() {
    NodeBrokerClient client =
        new NodeBrokerClient(
            SELF,
            (other, api, request, version) -> new CompletableFuture<>(),
            (delayMs, task) -> {});
    client.serve(broker);
    CompletionStage<ApiMessage> response = client.send(SELF, ApiKeys.FETCH, new FetchRequestData());
    // In place of the time limit.
    replies.get(0).accept(new FetchResponseData());
    assertThat(response.toCompletableFuture()).isCompleted();

    List<String> calls = new ArrayList<>();
    RecordsSlice records =
        (RecordsSlice)
            Proxy.newProxyInstance(
                RecordsSlice.class.getClassLoader(),
                new Class<?>[] {RecordsSlice.class},
                (slice, method, arguments) -> {
                  calls.add(method.getName());
                  return null;
                });
    PartitionData late = new PartitionData().setRecords(new WireRecords(records));
    replies
        .get(0)
        .accept(
            new FetchResponseData()
                .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(late)))));

    assertThat(calls).containsExactly("release");
  }

  @Test
  void aRequestWithoutAResponseFailsAfterTwoIntervals() {
    Queue<Runnable> timers = new ArrayDeque<>();
    CompletionStage<ApiMessage> response = fetch((delayMs, task) -> timers.add(task));

    timers.remove().run();
    assertThat(response).isNotDone();
    timers.remove().run();
    assertThat(response).isCompletedExceptionally();
    assertThat(timers).isEmpty();
  }

  @Test
  void aRequestFailsIfTheTimersHaveStopped() {
    assertThat(
            fetch((delayMs, task) -> {
              throw new RejectedExecutionException();
            }))
        .isCompletedExceptionally();
  }

  private CompletionStage<ApiMessage> fetch(Timers timers) {
    NodeBrokerClient client =
        new NodeBrokerClient(
            SELF, (other, api, request, version) -> new CompletableFuture<>(), timers);
    client.serve(broker);
    return client.send(SELF, ApiKeys.FETCH, new FetchRequestData());
  }
}
