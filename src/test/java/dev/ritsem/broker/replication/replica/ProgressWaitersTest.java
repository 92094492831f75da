package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.ArraySlots;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ProgressWaitersTest {
  private final AtomicLong highWatermark = new AtomicLong();
  private final AtomicLong lastStableOffset = new AtomicLong();
  private final ProgressWaiters waiters = new ProgressWaiters();
  private final AtomicInteger fired = new AtomicInteger();

  @Test
  void aWaiterIsNotifiedOnceWhenTheEndChanges() {
    register(0, false, fired::incrementAndGet);
    waiters.fireNews();
    assertThat(fired).hasValue(0);
    highWatermark.set(3);
    waiters.fireNews();
    waiters.fireNews();
    assertThat(fired).hasValue(1);
    assertThat(waiters.isEmpty()).isTrue();
  }

  @Test
  void aWaiterWithAnOldEndIsNotifiedImmediately() {
    highWatermark.set(3);
    register(2, false, fired::incrementAndGet);
    assertThat(fired).hasValue(1);
  }

  @Test
  void aWaiterWithAHigherEndIsNotifiedToo() {
    highWatermark.set(3);
    register(4, false, fired::incrementAndGet);
    assertThat(fired).as("the log was truncated meanwhile").hasValue(1);
  }

  @Test
  void readCommittedWaitersWaitForTheLastStableOffset() {
    register(0, true, fired::incrementAndGet);
    highWatermark.set(3);
    waiters.fireNews();
    assertThat(fired).hasValue(0);
    lastStableOffset.set(3);
    waiters.fireNews();
    assertThat(fired).hasValue(1);
  }

  @Test
  void aChangeOfTheRoleNotifiesAllWaiters() {
    register(0, false, fired::incrementAndGet);
    register(0, true, fired::incrementAndGet);
    waiters.fireAll();
    assertThat(fired).hasValue(2);
  }

  @Test
  void waitersThatRegisterAgainAtOnceWaitForTheNextChange() {
    waitAgainAndAgain();
    waitAgainAndAgain();
    waiters.fireAll();
    assertThat(fired).hasValue(2);
  }

  private void waitAgainAndAgain() {
    if (fired.get() < 100) {
      register(
          0,
          false,
          () -> {
            fired.incrementAndGet();
            waitAgainAndAgain();
          });
    }
  }

  @Test
  void waitersThatHaveGoneLeaveNoLargeTable() throws Exception {
    for (int i = 0; i < ProgressWaiters.MAX_WAITERS; i++) {
      register(0, false, () -> {});
    }
    waiters.fireAll();
    assertThat(waiters.isEmpty()).isTrue();
    assertThat(ArraySlots.of(waiters)).isLessThan(100);
  }

  @Test
  void aCancelledWaiterIsNotNotifiedAndReleasesItsSlot() {
    Waiter waiter = register(0, false, fired::incrementAndGet);
    waiter.cancel();
    waiter.cancel();
    highWatermark.set(1);
    waiters.fireNews();
    assertThat(fired).hasValue(0);
    assertThat(waiters.size()).isZero();
  }

  @Test
  void waitersBeyondTheLimitTimeOut() {
    for (int i = 0; i < ProgressWaiters.MAX_WAITERS; i++) {
      register(0, false, () -> {});
    }
    Waiter beyond = register(0, false, fired::incrementAndGet);
    waiters.fireAll();
    beyond.cancel();
    assertThat(fired).hasValue(0);
    assertThat(waiters.size()).isZero();
    register(0, false, fired::incrementAndGet).cancel();
    assertThat(waiters.size()).isZero();
  }

  /**
   * Readers follow a log end that grows at full speed. A reader with a lost wake-up would wait
   * without end.
   */
  @Test
  @Timeout(60)
  void noWakeUpIsLostBetweenARacingOwnerAndItsReaders() throws Exception {
    long end = 200_000;
    int readers = 3;
    ExecutorService threads = Executors.newFixedThreadPool(readers + 1);
    try {
      CountDownLatch finished = new CountDownLatch(readers);
      for (int i = 0; i < readers; i++) {
        threads.execute(() -> follow(end, finished, threads));
      }
      Future<?> owner =
          threads.submit(() -> {
            for (long offset = 1; offset <= end; offset++) {
              highWatermark.set(offset);
              waiters.fireNews();
            }
          });
      owner.get();
      assertThat(finished.await(30, TimeUnit.SECONDS)).as("all readers saw the end").isTrue();
      assertThat(waiters.size()).isZero();
    } finally {
      threads.shutdownNow();
    }
  }

  private void follow(long end, CountDownLatch finished, ExecutorService threads) {
    long seen = highWatermark.get();
    if (seen == end) {
      finished.countDown();
    } else {
      register(seen, false, () -> threads.execute(() -> follow(end, finished, threads)));
    }
  }

  private Waiter register(long seenEnd, boolean readCommitted, Runnable listener) {
    AtomicLong end = readCommitted ? lastStableOffset : highWatermark;
    return waiters.register(() -> end.get() != seenEnd, listener);
  }
}
