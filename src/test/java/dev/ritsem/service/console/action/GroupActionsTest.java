package dev.ritsem.service.console.action;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.LimitedCalls;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class GroupActionsTest {
  private static final int OFFSETS = 12_000;

  private final MemoryBudget memory = new MemoryBudget(4_000_000);
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private final BrokerClient brokers = (broker, api, request, version) -> response;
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
                            new ClusterClient(brokers, new BrokerId(1)), retries, 1);
                    default -> throw new AssertionError(method);
                  });

  @Test
  void theOffsetsOfAResetAreChargedWhileItWaits() {
    CompletableFuture<?> reset = reset();

    assertThat(reset).isNotDone();
    assertThat(memory.used()).isGreaterThan(OFFSETS * 150L);
    assertThatThrownBy(this::reset)
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("memory");
    response.completeExceptionally(new GroupAuthorizationException("denied"));
    assertThat(reset).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }

  private CompletableFuture<?> reset() {
    String body =
        IntStream.range(0, OFFSETS)
            .mapToObj(partition -> "{\"topic\":\"t\",\"partition\":" + partition + ",\"to\":0}")
            .collect(Collectors.joining(",", "{\"offsets\":[", "]}"));
    HttpCall call =
        LimitedCalls.of("ada", Map.of("group", "g"), "application/json", body.getBytes(UTF_8));
    ConsoleActions.Parts parts =
        new ConsoleActions.Parts(
            node,
            UserThreads.allButOne(Runnable::run, 2, () -> 0),
            new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0)),
            Runnable::run,
            CompletableFuture::new,
            List::of);
    return GroupActions.all()
        .get(0)
        .work()
        .run(call, UserCluster.of(call.access(), parts))
        .toCompletableFuture();
  }
}
