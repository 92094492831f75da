package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReadingTurnsTest {
  private static final int FETCHES = 100;

  private final ManualClock clock = new ManualClock(0);
  private final SteppedLoop loop = new SteppedLoop();
  private int readings;

  @Test
  void manyReadingsThatAreEachShortLetTheLoopGoRound() {
    LongRounds rounds = new LongRounds(clock);

    for (int i = 0; i < FETCHES; i++) {
      new ReadingTurns(rounds, clock, loop.connection()).take(this::read);
    }

    assertThat(readings).isLessThan(FETCHES / 2);
    loop.runScheduled();
    assertThat(readings).isEqualTo(FETCHES);
  }

  @Test
  void aReadOfAQuickTopicDoesNotWaitForAllSlowTopics() {
    LongRounds rounds = new LongRounds(clock);
    SlowClients slowTopics = new SlowClients(clock, TimeUnit.MINUTES.toNanos(1));
    List<String> order = new ArrayList<>();
    Consumer<String> fetch =
        topic ->
            new ReadingTurns(
                    rounds, clock, loop.connection(), new ReadingTurns.ReadTopic(topic, slowTopics))
                .take(
                    () -> {
                      order.add(topic);
                      clock.advanceMs(topic.equals("quick") ? 1 : 300);
                    });
    List<String> slow = List.of("a", "b", "c", "d", "e");
    slow.forEach(fetch);
    loop.runScheduled();
    order.clear();

    slow.forEach(fetch);
    fetch.accept("quick");
    loop.runScheduled();

    assertThat(order).hasSize(6);
    assertThat(order.indexOf("quick")).isLessThanOrEqualTo(2);
  }

  private void read() {
    readings++;
    clock.advanceMs(40);
  }
}
