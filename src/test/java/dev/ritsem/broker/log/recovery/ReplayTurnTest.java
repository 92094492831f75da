package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replay on a hung disk does not hold back the others for long. */
class ReplayTurnTest {
  private static final int MANY = 10_000;
  private static final Path DIRECTORY = Path.of("/data/topic-0");

  @Test
  void eachLapseAdmitsOneWaiter() throws Exception {
    Duration lapse = Duration.ofMillis(100);
    ReplayTurn.Line line = new ReplayTurn.Line(lapse);
    onOwnDisk(line).awaitFor(MANY);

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
    ReplayTurn lapsed = onOwnDisk(line);
    lapsed.awaitFor(MANY);

    try (ReplayTurn next = onOwnDisk(line)) {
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
    ReplayTurn holder = onOwnDisk(line);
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

  @Test
  void aTurnLapsesOnlyForOtherLogDirectories() throws Exception {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO);
    Disk disk = new SimulatedDisk();
    ReplayTurn slow = new ReplayTurn(line, disk, Path.of("/one/a-0"));
    slow.awaitFor(MANY);
    ReplayTurn next = new ReplayTurn(line, disk, Path.of("/one/b-0"));
    Waiter second = new Waiter(next);
    Waiter third = new Waiter(new ReplayTurn(line, disk, Path.of("/one/c-0")));

    new Waiter(new ReplayTurn(line, disk, Path.of("/two/d-0"))).awaitTurn();
    assertThat(second.task).isNotDone();

    slow.close();
    slow.close();
    second.awaitTurn();
    assertThat(third.task).isNotDone();
    next.close();
    third.awaitTurn();
  }

  @Test
  void anInterruptedWaiterNeitherKeepsNorFreesItsLogDirectory() throws Exception {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO);
    Disk disk = new SimulatedDisk();
    ReplayTurn holder = new ReplayTurn(line, disk, DIRECTORY);
    holder.awaitFor(MANY);
    ReplayTurn interrupted = new ReplayTurn(line, disk, DIRECTORY);
    Waiter first = new Waiter(interrupted);
    first.thread.interrupt();
    assertThatThrownBy(first::awaitTurn).hasCauseInstanceOf(InterruptedIOException.class);
    interrupted.close();

    Waiter second = new Waiter(new ReplayTurn(line, disk, DIRECTORY));
    assertThat(second.task).isNotDone();
    holder.close();
    second.awaitTurn();
  }

  @Test
  void aLongWaitSaysWhatItIsFor() throws Exception {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO, Duration.ZERO, Duration.ofDays(1));
    Disk disk = new SimulatedDisk();
    ReplayTurn slow = new ReplayTurn(line, disk, Path.of("/one/a-0"));
    slow.awaitFor(MANY);

    try (CapturedLog log = new CapturedLog(ReplayTurn.class.getName())) {
      Waiter waiter = new Waiter(new ReplayTurn(line, disk, Path.of("/one/b-0")));
      try {
        Patience.await("the wait is logged", () -> !log.lines().isEmpty());
      } finally {
        slow.close();
      }
      waiter.awaitTurn();
      assertThat(log.lines()).singleElement().asString().contains("/one/b-0", "/one/a-0");
    }
  }

  @Test
  void waitersGiveUpOnAStuckReplayUntilItEnds() throws Exception {
    Duration stuckAfter = Duration.ofMillis(50);
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO, Duration.ZERO, stuckAfter);
    Disk disk = new SimulatedDisk();
    ReplayTurn stuck = new ReplayTurn(line, disk, Path.of("/one/a-0"));
    stuck.awaitFor(MANY);

    try (CapturedLog log = new CapturedLog(ReplayTurn.class.getName())) {
      for (int i = 0; i < 3; i++) {
        try (ReplayTurn turn = new ReplayTurn(line, disk, Path.of("/one/b-" + i))) {
          assertThatThrownBy(new Waiter(turn)::awaitTurn)
              .hasCauseInstanceOf(InterruptedIOException.class)
              .hasMessageContaining("/one/a-0");
        }
      }
      assertThat(log.lines()).as("only the first one waits").hasSize(1);
    }

    stuck.close();
    new Waiter(new ReplayTurn(line, disk, Path.of("/one/b-0"))).awaitTurn();
  }

  @Test
  @Tag("pre-merge")
  void aQueueThatMovesMayTakeLongerThanTheLimit() throws Exception {
    ReplayTurn.Line line = new ReplayTurn.Line(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(2));
    Disk disk = new SimulatedDisk();
    ReplayTurn[] turns = new ReplayTurn[26];
    Waiter[] waiters = new Waiter[turns.length];
    for (int i = 0; i < turns.length; i++) {
      turns[i] = new ReplayTurn(line, disk, Path.of("/one/a-" + i));
      waiters[i] = new Waiter(turns[i]);
    }
    Waiter last = waiters[turns.length - 1];

    for (int i = 0; i < turns.length - 1; i++) {
      waiters[i].awaitTurn();
      assertThatThrownBy(() -> last.task.get(100, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      turns[i].close();
    }

    last.awaitTurn();
  }

  @Test
  void givingUpIsNotAFailedFlush() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);

    FailedFlush.noteIfPossible(disk, DIRECTORY, new InterruptedIOException());

    assertThat(disk.files()).isEmpty();
  }

  private static ReplayTurn onOwnDisk(ReplayTurn.Line line) {
    return new ReplayTurn(line, new SimulatedDisk(), DIRECTORY);
  }

  /** Asks for a turn on another thread, and never ends it. */
  private static final class Waiter {
    final FutureTask<Boolean> task;
    final Thread thread;

    Waiter(ReplayTurn.Line line) {
      this(onOwnDisk(line));
    }

    Waiter(ReplayTurn turn) {
      task =
          new FutureTask<>(() -> {
            turn.awaitFor(MANY);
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
