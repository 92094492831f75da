package dev.ritsem.client.internal.source;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.ConsumerMetrics;
import dev.ritsem.client.internal.SourceEndedException;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SourceControlTest {
  private static ConsumerMetrics metrics() {
    return new ConsumerMetrics(1, 2, 3, 4, 5, Map.of());
  }

  /** A stream can run for months, and its metrics are often asked for. */
  @Test
  void answersAreNotKept() {
    SourceControl control =
        new SourceControl(
            command -> ((SourceControl.AskMetrics) command).answer().complete(metrics()));
    WeakReference<ConsumerMetrics> answer =
        new WeakReference<>(control.metrics().toCompletableFuture().join());

    await(() -> {
      System.gc();
      return answer.get() == null;
    });
    assertThat(control.isShutdown().toCompletableFuture()).isNotDone();
  }

  @Test
  void commandsFailWithTheEndOfTheSourceAndAfterIt() {
    SourceControl control = new SourceControl(command -> {});
    CompletableFuture<ConsumerMetrics> before = control.metrics().toCompletableFuture();
    assertThat(before).isNotDone();
    control.onShutdown();

    assertThatThrownBy(before::join).hasCauseInstanceOf(SourceEndedException.class);
    assertThatThrownBy(() -> control.metrics().toCompletableFuture().join())
        .hasCauseInstanceOf(SourceEndedException.class);
  }
}
