package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.EventStream;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

class RecordStreamTest {
  private static final String TOPIC = "orders";

  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final ManualClock clock = new ManualClock(0);
  private final CompletableFuture<ApiMessage> fetch = new CompletableFuture<>();
  private final Client client = new Client();

  @Test
  void aPageIsChargedUntilItsStepEndsAlsoIfTheClientHasLeft() {
    beginSearch();
    long page = memory.transients().used();
    assertThat(page).isPositive();
    client.steps.remove().run();

    client.onClose.forEach(Runnable::run);
    assertThat(memory.transients().used()).isGreaterThanOrEqualTo(page);

    fetch.completeExceptionally(new IllegalArgumentException("the fetch has failed"));
    assertThat(memory.transients().used()).isZero();
  }

  private void beginSearch() {
    HttpReply reply =
        RecordStream.open(
            LimitedCalls.of("ada", Map.of("topic", TOPIC), new UserLimit("requests", 10, 10)),
            new RecordBrowser(
                (broker, api, request, version) -> respond(request),
                new BrokerId(1),
                Runnable::run,
                clock),
            new Refreshed<>(
                () -> CompletableFuture.completedFuture(state()),
                Duration.ofSeconds(1),
                clock,
                Runnable::run),
            access -> null,
            clock,
            new RecordStream.Searches(memory));
    ((HttpReply.Events) reply).begin().accept(client);
  }

  private static ClusterState state() {
    var partition = new ClusterState.Partition(0, 1, List.of(1), List.of(1));
    var topic = new ClusterState.Topic(TOPIC, Uuid.ONE_UUID, false, 1, List.of(partition));
    return new ClusterState(
        "c", 1, new TreeMap<>(), new TreeMap<>(Map.of(TOPIC, topic)), List.of(), List.of());
  }

  /** The partition has one record. */
  private CompletionStage<ApiMessage> respond(ApiMessage request) {
    if (!(request instanceof ListOffsetsRequestData lookup)) {
      return fetch;
    }
    long timestamp = lookup.topics().get(0).partitions().get(0).timestamp();
    var partition =
        new ListOffsetsPartitionResponse()
            .setOffset(timestamp == ListOffsetsRequest.LATEST_TIMESTAMP ? 1 : 0);
    var topic = new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(List.of(partition));
    return CompletableFuture.completedFuture(
        new ListOffsetsResponseData().setTopics(List.of(topic)));
  }

  private static final class Client implements EventStream {
    private final Queue<Runnable> steps = new ArrayDeque<>();
    private final List<Runnable> onClose = new ArrayList<>();

    @Override
    public void send(String name, byte[] json) {}

    @Override
    public void send(byte[] events, Runnable next) {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void onClose(Runnable task) {
      onClose.add(task);
    }

    @Override
    public void later(Duration delay, Runnable task) {
      steps.add(task);
    }

    @Override
    public void end() {}
  }
}
