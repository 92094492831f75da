package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final int TIMEOUT_MS = 5_000;

  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void endTimers() {
    timers.shutdownNow();
  }

  @Test
  void aClockThatIsSetBackDoesNotProlongThem() {
    Retries retries =
        new Retries(timers, new SlowedClock(), TIMEOUT_MS, new Backoff(1, 1, Seeds.random(1)));

    CompletionStage<Void> result =
        retries.run(
            "Emptying rides",
            () -> CompletableFuture.failedStage(new DisconnectException("no response")));

    assertThatThrownBy(() -> result.toCompletableFuture().get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(TimeoutException.class)
        .hasMessageContaining("Emptying rides failed for 5000 ms; last error: no response");
  }

  @Test
  void furtherAttemptsBeginOnTheExecutorAndEndWithTheOriginal() {
    Queue<Runnable> turns = new ArrayDeque<>();
    Queue<Runnable> due = new ArrayDeque<>();
    Timers manual = (delayMs, task) -> due.add(task);
    Retries retries =
        new Retries(manual, new ManualClock(0), TIMEOUT_MS, new Backoff(1, 1, Seeds.random(1)));
    AtomicLong attempts = new AtomicLong();
    CompletionStage<Void> result =
        retries
            .resumingOn(turns::add)
            .run(
                "Emptying rides",
                () -> {
                  attempts.incrementAndGet();
                  return CompletableFuture.failedStage(new DisconnectException("no response"));
                });

    due.remove().run();
    assertThat(attempts).hasValue(1);
    turns.remove().run();
    assertThat(attempts).hasValue(2);

    retries.close();
    assertThat(result).isCompletedExceptionally();
  }

  /** Each look at it is a second later, and the wall clock is set back by an hour. */
  private static final class SlowedClock implements Clock {
    private final AtomicLong seconds = new AtomicLong();

    @Override
    public long nowMs() {
      return -Duration.ofHours(seconds.incrementAndGet()).toMillis();
    }

    @Override
    public long nanoTime() {
      return Duration.ofSeconds(seconds.incrementAndGet()).toNanos();
    }
  }
}
