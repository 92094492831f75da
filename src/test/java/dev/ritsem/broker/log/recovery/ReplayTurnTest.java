package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A replay on a hung disk does not hold back the others for long. */
class ReplayTurnTest {
  private static final int MANY = 10_000;

  @Test
  void eachLapseAdmitsOneWaiter() throws Exception {
    Duration lapse = Duration.ofMillis(100);
    ReplayTurn.Line line = new ReplayTurn.Line(lapse);
    new ReplayTurn(line).awaitFor(MANY);

    long start = System.nanoTime();
    Waiter second = new Waiter(line);
    Waiter third = new Waiter(line);
    second.awaitTurn();
    third.awaitTurn();

    assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(2 * lapse.toNanos());
  }

  @Test
  void theEndOfALapsedTurnDoesNotEndTheNextOne() throws IOException {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO);
    ReplayTurn lapsed = new ReplayTurn(line);
    lapsed.awaitFor(MANY);

    try (ReplayTurn next = new ReplayTurn(line)) {
      next.awaitFor(MANY);
      lapsed.awaitFor(MANY + 1);
      lapsed.close();
      assertThat(line.isTaken()).isTrue();
    }

    assertThat(line.isTaken()).isFalse();
  }

  @Test
  void interruptedWaitersLeaveTheLine() throws Exception {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ofDays(1));
    ReplayTurn holder = new ReplayTurn(line);
    holder.awaitFor(MANY);
    Waiter first = new Waiter(line);
    Waiter second = new Waiter(line);
    Waiter third = new Waiter(line);

    second.thread.interrupt();
    assertThatThrownBy(second::awaitTurn).hasCauseInstanceOf(InterruptedIOException.class);
    first.thread.interrupt();
    assertThatThrownBy(first::awaitTurn).hasCauseInstanceOf(InterruptedIOException.class);

    assertThat(third.task).isNotDone();
    holder.close();
    third.awaitTurn();
  }

  /** Asks for a turn on another thread, and never ends it. */
  private static final class Waiter {
    final FutureTask<Boolean> task;
    final Thread thread;

    Waiter(ReplayTurn.Line line) {
      task =
          new FutureTask<>(
              () -> {
                new ReplayTurn(line).awaitFor(MANY);
                return true;
              });
      thread = new Thread(task);
      thread.start();
      while (thread.getState() == Thread.State.RUNNABLE) {
        Thread.onSpinWait();
      }
    }

    void awaitTurn() throws Exception {
      assertThat(task.get(30, TimeUnit.SECONDS)).isTrue();
    }
  }
}
