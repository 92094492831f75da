package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.testing.ManualClock;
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

  private void read() {
    readings++;
    clock.advanceMs(40);
  }
}
