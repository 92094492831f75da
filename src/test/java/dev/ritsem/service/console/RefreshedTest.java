package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RefreshedTest {
  private final ManualClock clock = new ManualClock(0);
  private CompletableFuture<Integer> reading = new CompletableFuture<>();
  private int readings;
  private final Queue<Runnable> background = new ArrayDeque<>();

  private final Refreshed<Integer> value =
      new Refreshed<>(
          () -> {
            readings++;
            reading = new CompletableFuture<>();
            return reading;
          },
          Duration.ofSeconds(1),
          clock,
          background::add);

  @Test
  void concurrentReadersShareAReading() {
    var first = value.get();
    assertThat(value.get()).isSameAs(first);
    reading.complete(1);
    assertThat(first).isCompletedWithValue(1);
    assertThat(value.get()).isCompletedWithValue(1);
    assertThat(readings).isEqualTo(1);
  }

  @Test
  void theLatestValueDoesNotWaitForTheBeginningOfAReading() {
    assertThat(value.latest()).isEmpty();
    assertThat(readings).as("begun by the caller").isZero();

    background.remove().run();
    reading.complete(1);
    assertThat(value.latest()).contains(1);
    assertThat(background).as("while it is fresh").isEmpty();

    clock.advanceMs(1_000);
    assertThat(value.latest()).as("while it is read again").contains(1);
    assertThat(background).hasSize(1);

    clock.advanceMs(4_000);
    assertThat(value.latest()).as("when newer readings fail").isEmpty();
  }

  @Test
  void aReadingThatTakesLongIsFollowedByALongPause() {
    value.get();
    clock.advanceMs(200);
    reading.complete(1);
    clock.advanceMs(3_900);
    assertThat(value.get()).isCompletedWithValue(1);
    clock.advanceMs(200);
    assertThat(value.get()).isNotDone();
    assertThat(readings).isEqualTo(2);

    clock.advanceMs(60_000);
    reading.complete(2);
    clock.advanceMs(10_000);
    assertThat(value.get()).as("after the longest pause").isNotDone();
  }

  @Test
  void aValueIsReleasedOnceItIsTooOldToBeShown() {
    Integer old = 1_000;
    value.get();
    reading.complete(old);
    clock.advanceMs(4_999);
    value.releaseIfStale();
    assertThat(value.latest()).contains(old);

    clock.advanceMs(1);
    value.releaseIfStale();
    var second = value.get();
    reading.complete(1_000);

    assertThat(second.toCompletableFuture().join()).isEqualTo(old).isNotSameAs(old);
  }

  @Test
  void anEqualValueDoesNotReplaceTheOldOne() {
    Integer old = 1_000;
    value.get();
    reading.complete(old);
    clock.advanceMs(1_000);

    var second = value.get();
    reading.complete(1_000);

    assertThat(second.toCompletableFuture().join()).isSameAs(old);
    assertThat(value.latest().orElseThrow()).isSameAs(old);
  }
}
