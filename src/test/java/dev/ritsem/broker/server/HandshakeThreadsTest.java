package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dispatcher has one thread, so each test also shows that waiting tasks leave it free. */
@Timeout(60)
class HandshakeThreadsTest {
  private static final int SMALL = 500;
  private static final int LARGE = HandshakeTurns.ORDINARY_BYTES_MAX + 1;

  private final ManualClock clock = new ManualClock(0);
  private final HandshakeThreads threads = new HandshakeThreads(1, clock);
  private final ForkJoinPool dispatcher = new ForkJoinPool(1);
  private final CompletableFuture<Void> goOn = new CompletableFuture<>();
  private final List<Thread> callers = new CopyOnWriteArrayList<>();
  private final List<String> ran = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Void>> calls = new ArrayList<>();

  @AfterEach
  void stop() {
    goOn.complete(null);
    dispatcher.shutdown();
  }

  @Test
  void aNodeWaitsForOneSlowTaskOfAnotherAddress() {
    for (int i = 0; i < 5; i++) {
      begin("unauthenticated", SMALL);
    }
    begin("node", SMALL);

    finishAll();

    assertThat(ran).hasSize(6).startsWith("unauthenticated", "node");
  }

  @Test
  void largeHandshakesOfManyAddressesShareTheirTurns() {
    for (int i = 0; i < 5; i++) {
      begin("unauthenticated" + i, LARGE);
    }
    begin("node", SMALL);

    finishAll();

    assertThat(ran).hasSize(6).startsWith("unauthenticated0", "node");
  }

  @Test
  void aClosedConnectionLosesTheTasksThatHaveNotBegun() {
    HandshakeThreads.Tasks running = begin("first", SMALL);
    HandshakeThreads.Tasks waiting = begin("second", SMALL);

    assertThat(running.closeIf(() -> false)).isTrue();
    assertThat(waiting.closeIf(() -> false)).isTrue();

    assertThatThrownBy(calls.remove(1)::join).hasCauseInstanceOf(CancellationException.class);
    finishAll();
    assertThatThrownBy(() -> running.run("first", SMALL, () -> ran.add("later")))
        .isInstanceOf(CancellationException.class);
    assertThat(ran).containsExactly("first");
  }

  /** Returns when the caller waits for the task, and the first task of the test has begun. */
  private HandshakeThreads.Tasks begin(String address, int bytes) {
    HandshakeThreads.Tasks tasks = threads.new Tasks();
    Runnable slow =
        () -> {
          ran.add(address);
          goOn.join();
          clock.advanceMs(300);
        };
    calls.add(
        CompletableFuture.runAsync(
            () -> {
              callers.add(Thread.currentThread());
              tasks.run(address, bytes, slow);
            },
            dispatcher));
    await(
        "the caller waits",
        () ->
            !ran.isEmpty()
                && callers.stream().filter(HandshakeThreadsTest::waits).count() == calls.size());
    return tasks;
  }

  private static boolean waits(Thread caller) {
    return LockSupport.getBlocker(caller) instanceof ForkJoinPool.ManagedBlocker;
  }

  private void finishAll() {
    goOn.complete(null);
    calls.forEach(CompletableFuture::join);
  }
}
