package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.Retries;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.junit.jupiter.api.Test;

class KeyReadRouteTest {
  private static final int HEADERS = 130_000;

  private final MemoryBudget memory = new MemoryBudget(1L << 30);
  private final Queue<Runnable> decoding = new ArrayDeque<>();
  private final Queue<Runnable> paused = new ArrayDeque<>();
  private final KeyReadRoute route = route();
  private final KeyPageReply reply =
      new KeyPageReply(
          new KeyRead("topic", 0, new byte[1], 1, 1, 1, false), null, new ManualClock(0));
  private int pagesRead;
  private boolean hasLeader;

  @Test
  void aUserHasFewParsedPagesAtATime() {
    List<CompletionStage<HttpReply>> replies =
        Stream.generate(() -> read("mallory", 1)).limit(15).toList();

    assertThat(pagesRead).isEqualTo(4);
    var _ = read("ada", 1);
    assertThat(pagesRead).isEqualTo(5);
    while (!decoding.isEmpty()) {
      decoding.remove().run();
    }
    assertThat(replies).allSatisfy(one -> assertThat(one).isCompleted());
    assertThat(memory.used()).isZero();
  }

  @Test
  void aReadHoldsNoTurnBetweenItsAttempts() {
    Supplier<CompletionStage<KeyPage>> failingOver =
        () ->
            hasLeader
                ? pageWith(1)
                : CompletableFuture.failedFuture(new LeaderNotAvailableException("none"));
    List<CompletionStage<HttpReply>> replies =
        Stream.generate(() -> read("ada", failingOver)).limit(15).toList();

    var _ = read("ada", 1);
    assertThat(pagesRead).isEqualTo(1);

    hasLeader = true;
    paused.forEach(Runnable::run);
    assertThat(pagesRead).isEqualTo(4);
    while (!decoding.isEmpty()) {
      decoding.remove().run();
    }
    assertThat(replies).allSatisfy(one -> assertThat(one).isCompleted());
    assertThat(memory.used()).isZero();
  }

  @Test
  void aPageIsChargedForItsHeadersWhileItWaits() {
    var _ = read("mallory", HEADERS);

    assertThat(memory.used()).isGreaterThan(80L * HEADERS);
  }

  private CompletionStage<HttpReply> read(String user, int headers) {
    return read(user, () -> pageWith(headers));
  }

  private CompletionStage<HttpReply> read(String user, Supplier<CompletionStage<KeyPage>> page) {
    return route
        .pending()
        .holding(
            user, KeyReadRoute.READING_BYTES, claim -> route.withRetries(user, claim, page, reply));
  }

  private CompletionStage<KeyPage> pageWith(int headers) {
    KeyPage.KeyRecord record =
        new KeyPage.KeyRecord(
            1, 0, 0, null, Collections.nCopies(headers, new KeyPage.KeyHeader("h", null)));
    pagesRead++;
    return CompletableFuture.completedFuture(new KeyPage(1, 0, 1, List.of(record)));
  }

  private KeyReadRoute route() {
    Retries retries =
        new Retries(
            (delayMs, task) -> paused.add(task), new ManualClock(0), 1, new Backoff(1, 1, null));
    ServiceContext node =
        (ServiceContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServiceContext.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("retries")) {
                    return retries;
                  }
                  throw new UnsupportedOperationException(method.getName());
                });
    BrokerClient brokers = (broker, api, request, version) -> new CompletableFuture<>();
    return new KeyReadRoute(
        node,
        brokers,
        new UserTopics(node),
        new UserQuotas(node),
        new UserMemory(memory),
        new Limiter<>(),
        Runnable::run,
        new UserThreads(decoding::add, 2, () -> 0));
  }
}
