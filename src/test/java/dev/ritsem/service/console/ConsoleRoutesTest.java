package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** What many requests to the console make the node ask its brokers. */
class ConsoleRoutesTest {
  private static final BrokerId SELF = new BrokerId(1);

  private final FaultyCluster cluster = new FaultyCluster();
  private final ManualClock clock = new ManualClock(0);
  private final List<ApiMessage> held = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();

  @Test
  void requestsForThePlanOfTheBalancerShareAReading() {
    List<CompletableFuture<?>> replies = send("/api/balance", call(""), ApiKeys.METADATA);
    assertThat(held).hasSize(1);

    release.complete(true);

    assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());
  }

  @Test
  void chartsAreReadInTheTurnsOfTheirUser() {
    HttpCall call = call(ClusterHistory.RECORDS);

    List<CompletableFuture<?>> replies = send("/api/history", call, ApiKeys.ENVELOPE);

    assertThat(held).map(PayerTag::in).containsOnly(Optional.of(call.owner()));
    assertThat(held).as("not all at once, at three nodes").hasSizeLessThan(3 * replies.size());
    release.complete(true);
  }

  private static HttpCall call(String series) {
    return LimitedCalls.of("ada", Map.of("series", series), "text/plain", new byte[0]);
  }

  /** Sends 20 requests while the brokers hold their responses for an API. */
  private List<CompletableFuture<?>> send(String path, HttpCall call, ApiKeys slow) {
    BrokerClient brokers =
        (broker, api, request, version) -> {
          CompletionStage<ApiMessage> response = cluster.send(broker, api, request, version);
          if (api != slow) {
            return response;
          }
          held.add(request);
          return release.thenCompose(released -> response);
        };
    HttpRoute route =
        ConsoleRoutes.of(
                SELF,
                () -> "shop",
                new ClusterMonitor(new ClusterReader(brokers, SELF, Runnable::run), clock),
                new RecordBrowser(brokers, SELF, Runnable::run, clock),
                MemoryBudget.unlimited(),
                List::of,
                user -> null,
                clock,
                Runnable::run,
                task -> {})
            .stream()
            .filter(one -> one.toString().contains(path))
            .findFirst()
            .orElseThrow();
    return Stream.<CompletableFuture<?>>generate(
            () -> route.answer().apply(call).toCompletableFuture())
        .limit(20)
        .toList();
  }
}
