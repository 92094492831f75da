package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class LagRoutesTest {
  private static final int GROUP = 1;
  private static final int LAGS = 2;

  private final FaultyCluster cluster = new FaultyCluster();
  private final Set<ApiKeys> failing = EnumSet.noneOf(ApiKeys.class);
  private final BrokerClient brokers =
      (broker, api, request, version) ->
          failing.contains(api)
              ? CompletableFuture.failedFuture(new DisconnectException())
              : cluster.send(broker, api, request, version);
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) -> "c");
  private final LagRoutes routes = new LagRoutes(new ClusterRoutes(node), monitor(brokers));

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
