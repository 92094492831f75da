package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.ConsoleRoutes;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.service.console.action.ConsoleActions;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What one user of the console can make a node do at the same time. No broker responds by itself.
 */
class ConsoleLoadTest {
  private static final BrokerId NODE = new BrokerId(1);

  private final FaultyCluster cluster = new FaultyCluster();
  private final ManualClock clock = new ManualClock(0);
  private final List<ApiMessage> requests = new CopyOnWriteArrayList<>();
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private final BrokerClient brokers =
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

    var unused = call(routes, "bob", method, path, Map.of());
    assertThat(requests).hasSize(atATime + 1);

    response.completeExceptionally(new InvalidRequestException("refused"));
    assertThat(replies)
        .allSatisfy(
            reply ->
                assertThat(reply)
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class));
    assertThat(requests).hasSize(21);
  }

  @Test
  void theCoordinatorsSearchTransactions() {
    var unused =
        call(actions(), "ada", "GET", "/api/transactions", Map.of("search", List.of("A.b\\E")));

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
  void theStepsOfSearchesCountAfterTheirClientsHaveLeft() {
    HttpRoutes routes =
        new HttpRoutes(
            ConsoleRoutes.of(
                NODE,
                () -> "c",
                new ClusterMonitor(new ClusterReader(brokers, NODE, Runnable::run), clock),
                new RecordBrowser(brokers, NODE, Runnable::run, clock),
                MemoryBudget.unlimited(),
                List::of,
                user -> null,
                clock,
                Runnable::run));
    search(routes);
    int ofOneStep = requests.size();

    IntStream.range(0, 20).forEach(i -> search(routes));
    assertThat(requests.size()).isEqualTo(2 * ofOneStep);

    response.completeExceptionally(new InvalidRequestException("refused"));
    search(routes);
    assertThat(requests.size()).isEqualTo(3 * ofOneStep);
  }

  /** Of a client that leaves at once. */
  private static void search(HttpRoutes routes) {
    HttpReply reply =
        call(routes, "ada", "GET", "/api/records/orders", Map.of("partition", List.of("0"))).join();
    EmbeddedChannel channel = new EmbeddedChannel();
    new ChannelEventStream(
            channel,
            Runnable::run,
            new SharedBudget<String>(1_000).claim("ada", 0, () -> {}),
            () -> true)
        .begin((HttpReply.Events) reply);
    channel.finishAndReleaseAll();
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
                    AdminConnection.over(new ClusterClient(brokers, NODE), retries, 1));
    return new HttpRoutes(
        ConsoleActions.of(
            new ConsoleActions.Parts(
                node, Runnable::run, Runnable::run, CompletableFuture::new, List::of)));
  }

  private static CompletableFuture<HttpReply> call(
      HttpRoutes routes, String user, String method, String path, Map<String, List<String>> query) {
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
        .apply(new HttpCall(found.values(), query, EmptyHttpHeaders.INSTANCE, access, false))
        .toCompletableFuture();
  }
}
