package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.LoopShares;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AccountRestTest {
  private final ManualClock clock = new ManualClock(0);
  private final LongRounds rounds = new LongRounds(clock);
  private final EventLoops loops = EventLoops.of(2);
  private final EventLoop loop = loops.group().next();
  private final EventLoop otherLoop = loops.group().next();

  @AfterEach
  void stop() {
    loops.close(Duration.ofSeconds(5)).toCompletableFuture().join();
  }

  @Test
  void slowWorkIsFollowedByARestInAllQueuesInWhichOthersGetTurns() throws Exception {
    otherLoop.submit(() -> work(otherLoop, "alice", 0)).get();
    SlowClients queue = new SlowClients(clock);
    CompletableFuture<Long> ofMallory = new CompletableFuture<>();
    CompletableFuture<Long> ofAlice = new CompletableFuture<>();
    long start = loop.ticker().nanoTime();

    loop.submit(
            () -> {
              work(loop, "mallory", 290);
              queue
                  .place(loop, "mallory")
                  .execute(() -> ofMallory.complete(loop.ticker().nanoTime()));
              queue.place(loop, "alice").execute(() -> ofAlice.complete(loop.ticker().nanoTime()));
            })
        .get();

    assertThat(ofMallory.get() - start).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(240));
    assertThat(ofAlice).isDone();
  }

  @Test
  void manyQuickRequestsTakeTurnsWithoutARest() throws Exception {
    loop.submit(
            () -> {
              work(loop, "alice", 0);
              for (int i = 0; i < 400; i++) {
                work(loop, "mallory", 1);
              }
              assertThat(rounds.culprits().contain(loop, "mallory")).isTrue();
              assertThat(rounds.culprits().contain(loop, "alice")).isFalse();
              assertThat(LoopShares.restNanos(loop, "mallory")).isNotPositive();
            })
        .get();
  }

  @Test
  void ordinaryLargeBatchesTakeTurnsWithoutARest() throws Exception {
    loop.submit(
            () -> {
              work(loop, "alice", 0);
              work(loop, "bob", 25);
              work(loop, "bob", 25);
              assertThat(LoopShares.restNanos(loop, "bob")).isNotPositive();
              assertThat(rounds.culprits().contain(loop, "bob")).isTrue();
              work(loop, "carol", 60);
              assertThat(LoopShares.restNanos(loop, "carol")).isLessThanOrEqualTo(10_000_000);
            })
        .get();
  }

  @Test
  void anAccountThatIsAloneDoesNotWait() throws Exception {
    loop.submit(
            () -> {
              work(loop, "alice", 0);
              clock.advanceMs(2_000);
              work(loop, MemoryBudget.NODE, 0);
              work(loop, "bob", 400);
              assertThat(rounds.culprits().contain(loop, "bob")).isFalse();
            })
        .get();
  }

  @Test
  void workThatHasKeptAllOthersSilentIsFollowedByARest() throws Exception {
    loop.submit(
            () -> {
              work(loop, "alice", 0);
              work(loop, "mallory", 5_000);
              assertThat(LoopShares.restNanos(loop, "mallory")).isPositive();
            })
        .get();
  }

  @Test
  void workWithinWorkCountsOnceAndTheRestIsBounded() throws Exception {
    LongRounds ofHandler = new LongRounds(clock);
    loop.submit(
            () -> {
              work(loop, "alice", 0);
              ofHandler.of(loop).run(() -> "bob", () -> work(loop, "bob", 400));
              assertThat(LoopShares.restNanos(loop, "bob")).isLessThanOrEqualTo(400_000_000);
              work(loop, "alice", 1_900);
              work(loop, "bob", 1_900);
              assertThat(LoopShares.restNanos(loop, "bob")).isLessThanOrEqualTo(2_000_000_000);
            })
        .get();
  }

  private void work(EventLoop on, String account, long ms) {
    rounds.of(on).run(() -> account, () -> clock.advanceMs(ms));
  }
}
