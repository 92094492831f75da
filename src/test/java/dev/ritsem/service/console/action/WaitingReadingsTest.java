package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.forwarding.UserResponses;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** What the console's readings keep between calls of brokers is charged to their user. */
class WaitingReadingsTest {
  private final MemoryBudget memory = new MemoryBudget(4_000_000);
  private final CompletableFuture<ApiMessage> slow = new CompletableFuture<>();
  private final BrokerClient brokers = (broker, api, request, version) -> respond(api, request);
  private final Retries retries =
      new Retries((delayMs, task) -> {}, new ManualClock(0), 0, new Backoff(1, 1, Seeds.random(1)));
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "memory" -> memory;
                    case "adminOf" ->
                        AdminConnection.over(
                            new ClusterClient(
                                UserResponses.charging(
                                    ((RequestAccess) arguments[0]).responses(), brokers),
                                new BrokerId(1)),
                            retries,
                            1);
                    default -> throw new AssertionError(method);
                  });

  /** The partitions of the topic, and the transactional IDs. */
  private int count;

  @Test
  void thePreviewOfAReset() {
    assertCharged(GroupActions::previewReset, 750, 2_048);
  }

  @Test
  void theContentOfATopic() {
    assertCharged(TopicActions::content, 1_700, 1_024);
  }

  @Test
  void theListOfTransactions() {
    assertCharged(TransactionViews::list, 25_000, 120);
  }

  private void assertCharged(
      BiFunction<HttpCall, UserCluster, CompletionStage<?>> reading, int many, long bytesEach) {
    count = many;
    CompletableFuture<Integer> large = status(reading, "mallory");

    assertThat(large).isNotDone();
    assertThat(memory.used()).isGreaterThan(many * bytesEach);
    assertThat(status(reading, "eve")).isCompletedWithValue(429);
    count = 10;
    CompletableFuture<Integer> small = status(reading, "ada");
    assertThat(small).isNotDone();
    slow.completeExceptionally(new TopicAuthorizationException("denied"));
    assertThat(large).isDone();
    assertThat(small).isDone();
    assertThat(memory.used()).isZero();
  }

  private CompletableFuture<Integer> status(
      BiFunction<HttpCall, UserCluster, CompletionStage<?>> reading, String user) {
    ConsoleActions.Parts parts =
        new ConsoleActions.Parts(
            node,
            UserThreads.allButOne(Runnable::run, 2, () -> 0),
            new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0)),
            Runnable::run,
            CompletableFuture::new,
            List::of);
    return LimitedCalls.charged(
            user,
            Map.of("group", "g", "topic", "t"),
            memory,
            call ->
                reading.apply(call, UserCluster.of(call.access(), parts)).thenApply(result -> true))
        .handle((reply, failure) -> failure == null ? 200 : HttpException.of(failure).status())
        .toCompletableFuture();
  }

  private CompletionStage<ApiMessage> respond(ApiKeys api, ApiMessage request) {
    return switch (api) {
      case METADATA -> CompletableFuture.completedFuture(metadata((MetadataRequestData) request));
      case FIND_COORDINATOR ->
          CompletableFuture.completedFuture(
              new FindCoordinatorResponseData()
                  .setCoordinators(
                      ((FindCoordinatorRequestData) request)
                          .coordinatorKeys().stream()
                              .map(key -> new Coordinator().setKey(key).setNodeId(1))
                              .toList()));
      case OFFSET_FETCH -> CompletableFuture.completedFuture(oneOffset());
      case LIST_TRANSACTIONS ->
          CompletableFuture.completedFuture(
              new ListTransactionsResponseData()
                  .setTransactionStates(
                      IntStream.range(0, count)
                          .mapToObj(id ->
                              new TransactionState()
                                  .setTransactionalId("id" + id)
                                  .setTransactionState("Empty"))
                          .toList()));
      default -> slow;
    };
  }

  private static ApiMessage oneOffset() {
    OffsetFetchResponseTopics topic =
        new OffsetFetchResponseTopics()
            .setName("t")
            .setPartitions(List.of(new OffsetFetchResponsePartitions()));
    return new OffsetFetchResponseData()
        .setGroups(
            List.of(new OffsetFetchResponseGroup().setGroupId("g").setTopics(List.of(topic))));
  }

  private ApiMessage metadata(MetadataRequestData request) {
    MetadataResponseData response = new MetadataResponseData();
    response.brokers().add(new MetadataResponseBroker().setNodeId(1).setHost("host").setPort(1));
    if (request.topics() == null || !request.topics().isEmpty()) {
      response
          .topics()
          .add(
              new MetadataResponseTopic()
                  .setName("t")
                  .setPartitions(
                      IntStream.range(0, count)
                          .mapToObj(index ->
                              new MetadataResponsePartition()
                                  .setPartitionIndex(index)
                                  .setLeaderId(1)
                                  .setReplicaNodes(List.of(1))
                                  .setIsrNodes(List.of(1)))
                          .toList()));
    }
    return response;
  }
}
