package dev.ritsem.node.internal.akka;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.dispatch.Envelope;
import akka.dispatch.MessageQueue;
import akka.event.Logging;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedLoggerMailboxTest {
  private static final int BURST =
      (int) BoundedLoggerMailbox.BURST.toSeconds() * BoundedLoggerMailbox.EVENTS_PER_SECOND;

  private final ManualClock clock = new ManualClock(0);
  private final MessageQueue mailbox = new BoundedLoggerMailbox.Events(clock);

  @Test
  void aFloodIsCountedAndHidesNoOtherClass() {
    add(BURST + 7, new Logging.Warning("source", String.class, "flood"));
    assertThat(drain()).hasSize(BURST);

    add(1, new Logging.Warning("source", Integer.class, "other"));
    clock.advanceMs(1_000);
    add(1, new Logging.Warning("source", String.class, "later"));

    assertThat(drain()).containsExactly("other", "7 messages suppressed", "later");
  }

  @Test
  void aLoggerThatIsStuckHoldsALimitedNumberOfEvents() {
    add(2 * BoundedLoggerMailbox.WAITING_MAX, new Logging.Info("source", String.class, "flood"));

    assertThat(drain()).hasSize(BoundedLoggerMailbox.WAITING_MAX);
  }

  private void add(int count, Logging.LogEvent event) {
    for (int i = 0; i < count; i++) {
      mailbox.enqueue(ActorRef.noSender(), new Envelope(event, ActorRef.noSender()));
    }
  }

  private List<Object> drain() {
    List<Object> messages = new ArrayList<>();
    while (mailbox.hasMessages()) {
      messages.add(((Logging.LogEvent) mailbox.dequeue().message()).message());
    }
    return messages;
  }

  @Test
  void aNodeLimitsWarningsThatBypassItsFilter() {
    try (CapturedLog log = new CapturedLog(getClass().getName());
        RemotingSystem system = new RemotingSystem()) {
      for (int i = 0; i < 10_000; i++) {
        system.get().eventStream().publish(new Logging.Warning("source", getClass(), "flood"));
      }
      system.get().eventStream().publish(new Logging.Info("source", getClass(), "end"));

      await(() -> log.lines().contains("end"));
      assertThat(log.lines().size()).isLessThan(1_000);
    }
  }
}
