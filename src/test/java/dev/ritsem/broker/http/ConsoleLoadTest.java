package dev.ritsem.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.metrics.MetricsRoutes;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.ConsoleRoutes;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.service.console.action.ConsoleActions;
import dev.ritsem.testing.ManualAttempts;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What one user of the console can make a node do at the same time. No broker responds by itself.
 */
class ConsoleLoadTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final BrokerClient REGISTRY =
      (broker, api, request, version) ->
          CompletableFuture.completedFuture(
              RegistryReply.json(Map.of("schema", "\"int\"")).toEnvelope());

  private final FaultyCluster cluster = new FaultyCluster();
  private final ManualClock clock = new ManualClock(0);
  private final List<ApiMessage> requests = new CopyOnWriteArrayList<>();
  private final List<Runnable> resendTasks = new CopyOnWriteArrayList<>();
  private final ManualAttempts attempts = new ManualAttempts();
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private Executor workers = Runnable::run;
  private CompletableFuture<Void> read = new CompletableFuture<>();
  private boolean isConnected = true;
  private BrokerClient brokersOfUsers = REGISTRY;
  private BrokerClient brokers =
      (broker, api, request, version) -> {
        if (!Set.of(ApiKeys.FIND_COORDINATOR, ApiKeys.LIST_OFFSETS, ApiKeys.LIST_TRANSACTIONS)
            .contains(api)) {
          return cluster.send(broker, api, request, version).thenApply(ConsoleLoadTest::withBroker);
        }
        requests.add(request);
        return response;
      };

  @ParameterizedTest
  @CsvSource({"GET, /api/groups/g/members, 2", "DELETE, /api/groups/g, 4"})
  void aUserHasFewRequestsAtTheBrokers(String method, String path, int atATime) {
    HttpRoutes routes = actions();
    List<CompletableFuture<HttpReply>> replies =
        IntStream.range(0, 20).mapToObj(i -> call(routes, "ada", method, path, Map.of())).toList();
    assertThat(requests).hasSize(atATime);

    var _ = call(routes, "bob", method, path, Map.of());
    assertThat(requests).hasSize(atATime + 1);

    response.completeExceptionally(new InvalidRequestException("refused"));
    assertThat(replies)
        .allSatisfy(reply ->
            assertThat(reply)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableOfType(ExecutionException.class));
    assertThat(requests).hasSize(21);
  }

  @Test
  void theCoordinatorsSearchTransactions() {
    var _ = call(actions(), "ada", "GET", "/api/transactions", Map.of("search", List.of("A.b\\E")));

    String pattern = ((ListTransactionsRequestData) requests.get(0)).transactionalIdPattern();
    assertThat(pattern).isNotNull();
    assertThat(
            new PatternThread(Runnable::run, () -> 0)
                .select("ada", pattern, List.of("a.B\\e", "x\na.b\\E-1", "axb\\E"), id -> id)
                .toCompletableFuture()
                .join())
        .containsExactly("a.B\\e", "x\na.b\\E-1");
  }

  @Test
  void aUserHasOneThreadForSchemas() {
    HttpRoutes routes = actions();
    var unused = call(routes, "ada", "GET", "/api/topics/a/schema", Map.of());
    unused = call(routes, "ada", "GET", "/api/topics/b/schema", Map.of());
    assertThat(attempts.quick).hasSize(1);

    unused = call(routes, "bob", "GET", "/api/topics/c/schema", Map.of());
    assertThat(attempts.quick).hasSize(2);
  }

  @Test
  void largeSchemasOfOtherUsersDoNotDelayASmallOne() {
    HttpRoutes routes = actions();
    RegistryReply large = RegistryReply.json(Map.of("schema", "\"int\"" + " ".repeat(500_000)));
    brokersOfUsers =
        (broker, api, request, version) -> CompletableFuture.completedFuture(large.toEnvelope());
    var others =
        List.of(
            call(routes, "eve", "GET", "/api/topics/a/schema", Map.of()),
            call(routes, "bob", "GET", "/api/topics/a/schema", Map.of()));
    brokersOfUsers = REGISTRY;

    var small = call(routes, "ada", "GET", "/api/topics/b/schema", Map.of());
    attempts.runQuick();

    assertThat(small).isCompleted();
    assertThat(others).noneMatch(CompletableFuture::isDone);
    attempts.runAll();
    assertThat(others).allSatisfy(one -> assertThat(one).isCompleted());
  }

  @Test
  void theBatchOfARecordToResendIsReadOnTheUsersThread() {
    brokersOfUsers = brokers;
    String body = "{\"records\":[{\"partition\":0,\"offset\":0}]}";

    var reply = call(actions(), "ada", "POST", "/api/topics/orders/resend", Map.of(), body);

    assertThat(reply).isNotDone();
    assertThat(resendTasks).hasSize(1);
    resendTasks.get(0).run();
    assertThat(reply)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("is not a dead letter");
  }

  /** The bytes end too early, so Kafka's parser would fail. */
  @ParameterizedTest
  @CsvSource({"GET, /api/groups/g/members, 0", "DELETE, /api/groups/g/members/m, 1"})
  void kafkaDoesNotParseTheAssignmentOfAClassicMember(String method, String path, int leaves) {
    DescribedGroup group =
        new DescribedGroup()
            .setGroupId("g")
            .setGroupState("Stable")
            .setProtocolType("consumer")
            .setMembers(
                List.of(
                    new DescribedGroupMember()
                        .setMemberId("m")
                        .setMemberAssignment(new byte[] {0, 0, 0, 0, 0, 1})));
    brokers =
        (broker, api, request, version) -> {
          requests.add(request);
          return switch (api) {
            case FIND_COORDINATOR ->
                CompletableFuture.completedFuture(
                    new FindCoordinatorResponseData()
                        .setCoordinators(List.of(new Coordinator().setKey("g").setNodeId(1))));
            case CONSUMER_GROUP_DESCRIBE ->
                CompletableFuture.failedFuture(new UnsupportedVersionException("classic only"));
            case DESCRIBE_GROUPS ->
                CompletableFuture.completedFuture(
                    new DescribeGroupsResponseData().setGroups(List.of(group)));
            default -> response;
          };
        };

    assertThat(call(actions(), "ada", method, path, Map.of())).isNotCompletedExceptionally();
    assertThat(requests).filteredOn(LeaveGroupRequestData.class::isInstance).hasSize(leaves);
  }

  /** Only the pager of a search, which has the page, refers to its decoder. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("pre-merge")
  void aSearchThatHasEndedIsNotKeptByAClientThatDoesNotRead(boolean isEvicted) {
    List<WeakReference<SchemaDecoder>> decoders = new ArrayList<>();
    HttpRoutes routes =
        views(user -> {
          SchemaDecoder decoder =
              SchemaDecoder.of(
                  new RemoteRegistry(REGISTRY, NODE),
                  Duration.ZERO,
                  1_000,
                  MemoryBudget.unlimited(),
                  clock);
          decoders.add(new WeakReference<>(decoder));
          return decoder;
        });
    response.completeExceptionally(new InvalidRequestException("refused"));
    List<EmbeddedChannel> channels = new ArrayList<>();
    for (int i = 0; i < (isEvicted ? 9 : 1); i++) {
      EmbeddedChannel channel =
          new EmbeddedChannel(
              new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext context) {}
              });
      channel.unsafe().outboundBuffer().setUserDefinedWritability(1, !isEvicted);
      channels.add(channel);
      search(routes, channel);
    }

    System.gc();

    assertThat(channels).allMatch(EmbeddedChannel::isActive);
    assertThat(decoders.get(0).get()).isNull();
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  private HttpRoutes views(Function<RequestAccess, @Nullable SchemaDecoder> schemas) {
    return views(schemas, user -> Runnable::run, Runnable::run);
  }

  private HttpRoutes views(
      Function<RequestAccess, @Nullable SchemaDecoder> schemas,
      Function<String, Executor> decoders,
      Executor background) {
    ClusterReader reader = new ClusterReader(brokers, NODE, Runnable::run);
    List<HttpRoute> paths =
        new ArrayList<>(MetricsRoutes.of(new Metrics(), reader, clock, task -> {}));
    paths.addAll(
        ConsoleRoutes.of(
            NODE,
            () -> "c",
            new ClusterMonitor(reader, clock),
            new RecordBrowser(brokers, NODE, Runnable::run, decoders, clock),
            MemoryBudget.unlimited(),
            List::of,
            schemas,
            clock,
            background,
            task -> {}));
    return new HttpRoutes(paths);
  }

  @Test
  void aUserHasOneThreadForSearches() {
    brokers =
        (broker, api, request, version) ->
            cluster.send(broker, api, request, version).thenApply(ConsoleLoadTest::withBroker);
    List<Runnable> tasks = new ArrayList<>();
    HttpRoutes routes =
        views(user -> null, new UserThreads(tasks::add, 2, () -> 0)::of, Runnable::run);
    List<EmbeddedChannel> channels = new ArrayList<>();
    List<Integer> threads = new ArrayList<>();

    for (String user : List.of("ada", "ada", "bob")) {
      EmbeddedChannel channel = new EmbeddedChannel();
      channels.add(channel);
      search(routes, user, channel);
      channel.runPendingTasks();
      threads.add(tasks.size());
    }

    assertThat(threads).containsExactly(1, 1, 2);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  static List<String> viewsInTurns() {
    return List.of(
        "/api/topics",
        "/api/topics/orders",
        "/api/groups",
        "/api/groups/g",
        "/api/find",
        "/api/history/unknown",
        "/api/health",
        "/api/partitions/orders",
        "/api/clients",
        "/metrics/cluster");
  }

  @ParameterizedTest
  @MethodSource("viewsInTurns")
  @ValueSource(strings = {"/api/nodes", "/api/probe.js", "/api/connectors"})
  void aViewOfASharedReadingIsComputedOnTheWorkersOfItsUser(String path) {
    HttpRoutes routes = viewsOfASlowReading();
    List<Runnable> ofAda = new ArrayList<>();
    workers = ofAda::add;
    List<CompletableFuture<HttpReply>> replies = twentyCalls(routes, path);
    workers = Runnable::run;
    CompletableFuture<HttpReply> other = call(routes, "bob", "GET", path, Map.of());

    read.complete(null);
    assertThat(other).isDone();
    assertThat(replies).noneMatch(CompletableFuture::isDone);

    while (!ofAda.isEmpty()) {
      ofAda.remove(0).run();
    }
    assertThat(replies).allMatch(CompletableFuture::isDone);
  }

  @ParameterizedTest
  @MethodSource("viewsInTurns")
  void theEndOfAReadingComputesFewViewsOfAUser(String path) {
    HttpRoutes routes = viewsOfASlowReading();
    List<Runnable> ofAda = new ArrayList<>();
    workers = ofAda::add;
    var _ = twentyCalls(routes, path);
    read.complete(null);
    int ofTwenty = ofAda.size();

    ofAda.clear();
    routes = viewsOfASlowReading();
    var first = call(routes, "ada", "GET", path, Map.of());
    read.complete(null);

    assertThat(first).isNotDone();
    assertThat(ofTwenty).isEqualTo(2 * ofAda.size());
  }

  @ParameterizedTest
  @MethodSource("viewsInTurns")
  void noViewIsComputedForAClientThatHasLeft(String path) {
    List<CompletableFuture<HttpReply>> replies = twentyCalls(viewsOfASlowReading(), path);

    isConnected = false;
    read.complete(null);

    assertThat(replies)
        .allSatisfy(reply ->
            assertThat(reply)
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("disconnected"));
  }

  private List<CompletableFuture<HttpReply>> twentyCalls(HttpRoutes routes, String path) {
    return IntStream.range(0, 20)
        .mapToObj(i -> call(routes, "ada", "GET", path, Map.of()))
        .toList();
  }

  /** The console and the metrics, whose brokers respond once {@link #read} is complete. */
  private HttpRoutes viewsOfASlowReading() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    read = end;
    brokers =
        (broker, api, request, version) ->
            end.thenCompose(now -> cluster.send(broker, api, request, version))
                .thenApply(ConsoleLoadTest::withBroker);
    return views(user -> null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/api/groups", "/api/groups/g"})
  void aSlowReadingOfTheLagDelaysNoOtherViews(String path) {
    HttpRoutes routes = views(user -> null);
    List<CompletableFuture<HttpReply>> lags =
        IntStream.range(0, 2).mapToObj(i -> call(routes, "ada", "GET", path, Map.of())).toList();

    assertThat(List.of("/api/topics", "/api/topics/orders", "/api/find"))
        .allSatisfy(other -> assertThat(call(routes, "ada", "GET", other, Map.of())).isCompleted());
    assertThat(lags).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void theStepsOfSearchesCountAfterTheirClientsHaveLeft() {
    HttpRoutes routes = views(user -> null);
    search(routes);
    int ofOneStep = requests.size();

    IntStream.range(0, 20).forEach(i -> search(routes));
    assertThat(requests.size()).isEqualTo(2 * ofOneStep);

    response.completeExceptionally(new InvalidRequestException("refused"));
    search(routes);
    assertThat(requests.size()).isEqualTo(3 * ofOneStep);
  }

  /** Of a client that leaves at once. */
  private void search(HttpRoutes routes) {
    EmbeddedChannel channel = new EmbeddedChannel();
    search(routes, channel);
    channel.finishAndReleaseAll();
  }

  private void search(HttpRoutes routes, EmbeddedChannel channel) {
    search(routes, "ada", channel);
  }

  private void search(HttpRoutes routes, String user, EmbeddedChannel channel) {
    HttpReply reply =
        call(routes, user, "GET", "/api/records/orders", Map.of("partition", List.of("0"))).join();
    new ChannelEventStream(
            channel,
            Runnable::run,
            new SharedBudget<String>(1_000).claim(user, 0, () -> {}),
            () -> true)
        .begin((HttpReply.Events) reply);
  }

  private static ApiMessage withBroker(ApiMessage response) {
    if (response instanceof MetadataResponseData metadata) {
      metadata.brokers().add(new MetadataResponseBroker().setNodeId(NODE.value()));
    }
    return response;
  }

  private HttpRoutes actions() {
    Retries retries =
        new Retries((delayMs, task) -> {}, clock, 0, new Backoff(1, 1, Seeds.random(1)));
    ServiceContext node =
        (ServiceContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceContext.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "nodeId" -> NODE;
                      case "clock" -> clock;
                      case "memory" -> MemoryBudget.unlimited();
                      case "brokersOf" -> brokersOfUsers;
                      default -> AdminConnection.over(new ClusterClient(brokers, NODE), retries, 1);
                    });
    return new HttpRoutes(
        ConsoleActions.of(
            new ConsoleActions.Parts(
                node,
                new UserThreads(resendTasks::add, 2, () -> 0),
                attempts.threads,
                Runnable::run,
                CompletableFuture::new,
                List::of)));
  }

  private CompletableFuture<HttpReply> call(
      HttpRoutes routes, String user, String method, String path, Map<String, List<String>> query) {
    return call(routes, user, method, path, query, "");
  }

  private CompletableFuture<HttpReply> call(
      HttpRoutes routes,
      String user,
      String method,
      String path,
      Map<String, List<String>> query,
      String body) {
    HttpRoutes.Found found = routes.find(method, path);
    RequestAccess access =
        new RequestAccess(
            new HttpClient(
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                InetAddress.getLoopbackAddress(),
                false),
            null);
    return found
        .path()
        .answer()
        .apply(
            new HttpCall(found.values(), query, EmptyHttpHeaders.INSTANCE, access, false)
                .countedBy(new UserLimit("pending requests", 100, 100), workers)
                .watched(() -> isConnected)
                .with(body.getBytes(UTF_8)))
        .toCompletableFuture();
  }
}
