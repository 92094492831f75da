package dev.ritsem.node.internal.akka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.dispatch.ExecutionContexts;
import akka.event.NoLogging;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.testing.Patience;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {
  private static final Duration SOON = Duration.ofMillis(5);
  private static final Duration NEVER = Duration.ofDays(1);
  private static final ExecutionContext HERE = ExecutionContexts.fromExecutor(Runnable::run);

  private final AtomicInteger runs = new AtomicInteger();
  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.empty(), NoLogging.getInstance(), Executors.defaultThreadFactory());

  @AfterEach
  void close() {
    scheduler.close();
  }

  @Test
  void aTaskRunsOnceAtItsTime() {
    long begun = System.nanoTime();
    AtomicInteger early = new AtomicInteger();
    Cancellable task =
        scheduler.scheduleOnce(
            SOON,
            () -> {
              early.addAndGet(System.nanoTime() - begun < SOON.toNanos() ? 1 : 0);
              runs.incrementAndGet();
            },
            HERE);
    AtomicInteger later = new AtomicInteger();
    scheduler.scheduleOnce(SOON.multipliedBy(2), later::incrementAndGet, HERE);
    Patience.await(() -> later.get() == 1);
    assertThat(runs).hasValue(1);
    assertThat(early).hasValue(0);
    assertThat(task.cancel()).as("it is too late").isFalse();
    assertThat(task.isCancelled()).isFalse();
  }

  @Test
  void aCancelledTaskIsNotRun() {
    Cancellable task = scheduler.scheduleOnce(SOON, runs::incrementAndGet, HERE);
    boolean inTime = task.cancel();
    AtomicInteger later = new AtomicInteger();
    scheduler.scheduleOnce(SOON.multipliedBy(2), later::incrementAndGet, HERE);
    Patience.await(() -> later.get() == 1);
    assertThat(runs).hasValue(inTime ? 0 : 1);
    assertThat(task.isCancelled()).isEqualTo(inTime);
  }

  @Test
  void seriesGoOnUntilTheyAreCancelled() {
    AtomicInteger delayed = new AtomicInteger();
    Cancellable rate = scheduler.scheduleAtFixedRate(SOON, SOON, runs::incrementAndGet, HERE);
    Cancellable delay =
        scheduler.scheduleWithFixedDelay(SOON, SOON, delayed::incrementAndGet, HERE);
    Patience.await(() -> runs.get() >= 5 && delayed.get() >= 5);
    assertThat(rate.cancel()).isTrue();
    assertThat(delay.cancel()).isTrue();
    assertThat(rate.isCancelled()).isTrue();
    assertThat(rate.cancel()).as("once is enough").isFalse();
    int before = runs.get();
    AtomicInteger later = new AtomicInteger();
    scheduler.scheduleOnce(SOON.multipliedBy(4), later::incrementAndGet, HERE);
    Patience.await(() -> later.get() == 1);
    assertThat(runs.get()).as("one may have been under way").isLessThanOrEqualTo(before + 1);
  }

  @Test
  void aTaskThatThrowsIsNotRepeated() {
    scheduler.scheduleAtFixedRate(
        SOON,
        SOON,
        () -> {
          runs.incrementAndGet();
          throw new IllegalStateException("on purpose");
        },
        HERE);
    AtomicInteger others = new AtomicInteger();
    scheduler.scheduleAtFixedRate(SOON, SOON, others::incrementAndGet, HERE);
    Patience.await(() -> others.get() >= 5);
    assertThat(runs).hasValue(1);
  }

  @Test
  void aTaskRejectedByItsExecutorIsReported() {
    List<Throwable> reported = new CopyOnWriteArrayList<>();
    RejectedExecutionException refusal = new RejectedExecutionException("on purpose");
    scheduler.scheduleOnce(
        SOON,
        runs::incrementAndGet,
        new ExecutionContext() {
          @Override
          public void execute(Runnable task) {
            throw refusal;
          }

          @Override
          public void reportFailure(Throwable cause) {
            reported.add(cause);
          }
        });
    Patience.await(() -> !reported.isEmpty());
    assertThat(reported).containsExactly(refusal);
    assertThat(runs).hasValue(0);
  }

  @Test
  void pendingTasksOfAkkaRunWhenTheSystemTerminates() {
    Scheduler.TaskRunOnClose last = runs::incrementAndGet;
    scheduler.scheduleOnce(NEVER, last, HERE);
    scheduler.scheduleOnce(NEVER, () -> runs.addAndGet(100), HERE);
    scheduler.close();
    assertThat(runs).hasValue(1);
    assertThatThrownBy(() -> scheduler.scheduleOnce(SOON, runs::incrementAndGet, HERE))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has terminated");
  }
}
