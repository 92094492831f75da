package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowClientsTest {
  @Test
  void aLongTurnIsFollowedByAPause() {
    ManualClock clock = new ManualClock(0);
    SlowClients slow = new SlowClients(clock);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    slow.place(channel.eventLoop(), "alice").execute(() -> clock.advanceMs(1_000));
    var next = CompletableFuture.runAsync(() -> {}, slow.place(channel.eventLoop(), "alice"));

    channel.runPendingTasks();
    assertThat(next).isNotDone();
    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    channel.runPendingTasks();
    assertThat(next).isDone();
  }

  /** A login takes several turns, and all addresses share those of one account. */
  @Test
  void loginsDoNotWaitForATurnOfEachSlowUser() {
    SlowClients slow = new SlowClients(new ManualClock(0));
    EmbeddedChannel channel = new EmbeddedChannel();
    List<String> accounts = new ArrayList<>();
    IntStream.range(0, 60).forEach(user -> accounts.add("user" + user));
    accounts.addAll(Collections.nCopies(5, LongRounds.BEFORE_LOGIN));
    List<String> served = new ArrayList<>();

    accounts.forEach(one -> slow.place(channel.eventLoop(), one).execute(() -> served.add(one)));
    while (served.size() < accounts.size()) {
      channel.runPendingTasks();
    }

    assertThat(served.lastIndexOf(LongRounds.BEFORE_LOGIN)).isLessThan(15);
    assertThat(served.indexOf("user3")).isLessThan(15);
  }

  /** A suspended machine, or a test that advances its clock, makes a turn look endless. */
  @Test
  void aPauseEndsAfterTwoSeconds() {
    ManualClock clock = new ManualClock(0);
    SlowClients slow = new SlowClients(clock);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    slow.place(channel.eventLoop(), "alice").execute(() -> clock.advanceMs(60_000));
    var next = CompletableFuture.runAsync(() -> {}, slow.place(channel.eventLoop(), "bob"));

    channel.runPendingTasks();
    channel.advanceTimeBy(2, TimeUnit.SECONDS);
    channel.runPendingTasks();

    assertThat(next).isDone();
  }
}
