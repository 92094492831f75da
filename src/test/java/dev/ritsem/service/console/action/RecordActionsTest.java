package dev.ritsem.service.console.action;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.wire.routing.BrokerClient;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class RecordActionsTest {
  private static final int VALUE_BYTES = 100_000;

  private final MemoryBudget memory = new MemoryBudget(10_000_000);
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private final BrokerClient brokers = (broker, api, request, version) -> response;
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "nodeId" -> new BrokerId(1);
                    case "clock" -> SystemClock.INSTANCE;
                    case "memory" -> memory;
                    case "brokersOf" -> brokers;
                    default -> throw new AssertionError(method);
                  });

  @Test
  void aValueIsChargedUntilItIsWritten() {
    byte[] body = "{\"value\":\"%s\"}".formatted("x".repeat(VALUE_BYTES)).getBytes(UTF_8);
    HttpCall call = LimitedCalls.of("ada", Map.of("topic", "rides"), "application/json", body);
    ConsoleActions.Parts parts =
        new ConsoleActions.Parts(
            node,
            UserThreads.allButOne(Runnable::run, 2),
            Runnable::run,
            CompletableFuture::new,
            List::of);

    CompletableFuture<?> written =
        RecordActions.all()
            .get(0)
            .work()
            .run(call, UserCluster.of(call.access(), parts))
            .toCompletableFuture();

    assertThat(written).isNotDone();
    assertThat(memory.used()).isGreaterThan(VALUE_BYTES);
    response.completeExceptionally(new TimeoutException());
    assertThat(written).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }
}
