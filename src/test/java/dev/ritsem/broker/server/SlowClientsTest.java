package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
