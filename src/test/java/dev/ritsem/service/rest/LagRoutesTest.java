package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.OnlyGroupTag;
import dev.ritsem.wire.routing.TopicLeaders;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LagRoutesTest {
  private static final int LIST = 0;
  private static final int GROUP = 1;
  private static final int LAGS = 2;

  private final FaultyCluster cluster = new FaultyCluster();
  private final Set<ApiKeys> failing = EnumSet.noneOf(ApiKeys.class);
  private final List<ApiKeys> ofNode = new ArrayList<>();
  private final List<ApiMessage> ofUser = new ArrayList<>();

  /** The node's own listings respond when this completes. */
  private CompletableFuture<Boolean> listing = CompletableFuture.completedFuture(true);

  /** The leaders name their offsets when this completes. */
  private CompletableFuture<Boolean> leaders = CompletableFuture.completedFuture(true);

  private final MemoryBudget memory = new MemoryBudget(4_000_000);
  private int partitions;

  private final ClusterMonitor nodeMonitor =
      monitor((broker, api, request, version) -> {
        ofNode.add(api);
        CompletionStage<ApiMessage> response = send(broker, api, request);
        return api == ApiKeys.LIST_GROUPS ? listing.thenCompose(go -> response) : response;
      });
  private final ClusterMonitor userMonitor =
      monitor((broker, api, request, version) -> {
        ofUser.add(request);
        CompletionStage<ApiMessage> response = send(broker, api, request).thenApply(this::widened);
        return api == ApiKeys.LIST_OFFSETS ? leaders.thenCompose(go -> response) : response;
      });
  private boolean hasOffsetsTopic = true;
  private final LocalMetadata metadata =
      proxy(
          LocalMetadata.class,
          method ->
              hasOffsetsTopic ? new TopicLeaders("offsets", Uuid.ONE_UUID, 0, i -> null) : null);
  private final ServiceContext node =
      proxy(
          ServiceContext.class,
          method ->
              switch (method) {
                case "monitorOf" -> userMonitor;
                case "metadata" -> metadata;
                case "memory" -> memory;
                default -> "c";
              });
  private final LagRoutes routes =
      new LagRoutes(new ClusterRoutes(node), nodeMonitor, user -> Runnable::run);

  @Test
  void listsShareAListingThatBeginsAfterThem() {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    listing = first;
    CompletableFuture<Integer> early = status(LIST, "");
    List<CompletableFuture<Integer>> later =
        Stream.generate(() -> status(LIST, "")).limit(100).toList();
    assertThat(Collections.frequency(ofNode, ApiKeys.LIST_GROUPS)).as("one per node").isEqualTo(3);

    listing = new CompletableFuture<>();
    first.complete(true);
    assertThat(early).isCompletedWithValue(200);
    assertThat(later).noneMatch(CompletableFuture::isDone);

    listing.complete(true);
    assertThat(later).allSatisfy(status -> assertThat(status).isCompletedWithValue(200));
    assertThat(Collections.frequency(ofNode, ApiKeys.LIST_GROUPS)).isEqualTo(6);
    assertThat(Collections.frequency(ofNode, ApiKeys.METADATA)).isEqualTo(2);
  }

  @Test
  void aFailedListingDoesNotFailTheNext() {
    for (ApiKeys api : List.of(ApiKeys.METADATA, ApiKeys.LIST_GROUPS)) {
      failing.add(api);
      assertThat(status(LIST, "")).isCompletedWithValue(503);
      failing.clear();
      assertThat(status(LIST, "")).isCompletedWithValue(200);
    }
  }

  @Test
  void oneGroupIsReadAsItsUserAndWithoutOtherGroupsOrTopics() {
    assertThat(status(LAGS, "billing")).isCompletedWithValue(200);

    assertThat(ofNode).isEmpty();
    assertThat(ofUser)
        .filteredOn(ListGroupsRequestData.class::isInstance)
        .map(request -> OnlyGroupTag.in((ListGroupsRequestData) request))
        .containsExactly(Optional.of("billing"));
    assertThat(ofUser)
        .filteredOn(MetadataRequestData.class::isInstance)
        .flatMap(request -> ((MetadataRequestData) request).topics())
        .containsExactly(new MetadataRequestTopic().setName("orders"));
  }

  /** To look for a coordinator would create the topic. */
  @Test
  void thereIsNoGroupWithoutTheOffsetsTopic() {
    hasOffsetsTopic = false;

    assertThatThrownBy(() -> status(GROUP, "billing").join()).hasMessageContaining("billing");
    assertThat(ofUser).isEmpty();
  }

  @Test
  void aGroupIsOnlyNotFoundIfItsCoordinatorSaysSo() {
    assertThat(status(GROUP, "billing")).isCompletedWithValue(200);
    assertThat(status(GROUP, "other")).isCompletedWithValue(404);

    failing.add(ApiKeys.LIST_GROUPS);

    assertThat(status(GROUP, "billing")).isCompletedWithValue(503);
    assertThat(status(LAGS, "billing")).isCompletedWithValue(503);
  }

  @Test
  void offsetsThatCouldNotBeReadAreNoEmptyList() {
    assertThat(status(LAGS, "billing")).isCompletedWithValue(200);

    failing.add(ApiKeys.OFFSET_FETCH);

    assertThat(status(LAGS, "billing")).isCompletedWithValue(503);
    assertThat(status(GROUP, "billing")).isCompletedWithValue(200);
  }

  @Test
  void theStateOfAGroupIsReadWithoutItsOffsets() {
    assertThat(status(GROUP, "billing")).isCompletedWithValue(200);

    assertThat(ofUser)
        .map(request -> ApiKeys.forId(request.apiKey()))
        .containsExactly(ApiKeys.FIND_COORDINATOR, ApiKeys.LIST_GROUPS);
  }

  @Test
  void thePartitionsOfAGroupAreChargedWhileItsReadingWaits() {
    leaders = new CompletableFuture<>();
    partitions = 4_000;
    CompletableFuture<Integer> wide = status(LAGS, "billing");

    assertThat(memory.used()).isGreaterThan(partitions * 1_000L);
    assertThat(status(LAGS, "billing")).isCompletedWithValue(429);
    partitions = 0;
    CompletableFuture<Integer> small = status(LAGS, "billing");
    leaders.complete(true);
    assertThat(wide).isCompletedWithValue(200);
    assertThat(small).isCompletedWithValue(200);
    assertThat(memory.used()).isZero();
  }

  /** Adds partitions without a leader, in which the group has no offsets. */
  private ApiMessage widened(ApiMessage response) {
    if (!(response.duplicate() instanceof MetadataResponseData copy)) {
      return response;
    }
    for (var topic : copy.topics()) {
      for (int index = topic.partitions().size(); index < partitions; index++) {
        topic
            .partitions()
            .add(new MetadataResponsePartition().setPartitionIndex(index).setLeaderId(-1));
      }
    }
    return copy;
  }

  private CompletionStage<ApiMessage> send(BrokerId broker, ApiKeys api, ApiMessage request) {
    if (failing.contains(api)) {
      return CompletableFuture.failedFuture(new DisconnectException());
    }
    if (request instanceof FindCoordinatorRequestData find) {
      Coordinator found = new Coordinator().setKey(find.coordinatorKeys().get(0)).setNodeId(2);
      return CompletableFuture.completedFuture(
          new FindCoordinatorResponseData().setCoordinators(List.of(found)));
    }
    return cluster.send(broker, api, request);
  }

  private static <T> T proxy(Class<T> type, Function<String, @Nullable Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> result.apply(method.getName())));
  }

  private static ClusterMonitor monitor(BrokerClient brokers) {
    return new ClusterMonitor(
        new ClusterReader(brokers, new BrokerId(1), Runnable::run), new ManualClock(0));
  }

  private CompletableFuture<Integer> status(int route, String group) {
    HttpCall call =
        LimitedCalls.of("ada", Map.of("cluster", "c", "group", group), "text/plain", new byte[0]);
    return routes
        .below("")
        .get(route)
        .answer()
        .apply(call)
        .handle((reply, failure) -> failure == null ? 200 : HttpException.of(failure).status())
        .toCompletableFuture();
  }
}
