package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.diagnostics.Connectors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ConnectorActionsTest {
  @Test
  void aLongSettingIsHiddenWithoutASearch() {
    assertThat(
            ConnectorActions.ConnectorSetting.of(Map.entry("query", "://:".repeat(2_501))).value())
        .isNull();
  }

  private final List<Runnable> queue = new ArrayList<>();

  @Test
  void aConnectorIsOnlyNotFoundInACompleteReading() {
    assertThatThrownBy(() -> ConnectorActions.require(Connectors.NONE, "sink"))
        .isInstanceOfSatisfying(HttpException.class, e -> assertThat(e.status()).isEqualTo(404));
    assertThatThrownBy(() -> ConnectorActions.require(new Connectors(List.of(), "down"), "sink"))
        .isInstanceOfSatisfying(HttpException.class, e -> assertThat(e.status()).isEqualTo(503));
  }

  @Test
  void aRequestThatTimesOutInTheQueueIsNeverSent() {
    AtomicBoolean sent = new AtomicBoolean();
    ConnectorActions.interruptibly(() -> sent.getAndSet(true), queue::add)
        .completeExceptionally(new TimeoutException());

    queue.forEach(Runnable::run);

    assertThat(sent).isFalse();
  }

  @Test
  void aRequestThatTimesOutWhileRunningIsInterrupted() {
    AtomicBoolean interrupted = new AtomicBoolean();
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    results.add(
        ConnectorActions.interruptibly(
            () -> {
              results.get(0).completeExceptionally(new TimeoutException());
              return interrupted.getAndSet(Thread.interrupted());
            },
            queue::add));

    queue.forEach(Runnable::run);

    assertThat(interrupted).isTrue();
  }
}
