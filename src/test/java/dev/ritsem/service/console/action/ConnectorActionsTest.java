package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ConnectorActionsTest {
  private final List<Runnable> queue = new ArrayList<>();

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
