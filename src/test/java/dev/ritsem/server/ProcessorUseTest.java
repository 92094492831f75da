package dev.ritsem.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProcessorUseTest {
  @Test
  void isTheMeanSinceTheLastButOneSample() {
    ManualClock clock = new ManualClock(0);
    AtomicLong used = new AtomicLong(Duration.ofHours(1).toNanos());
    ProcessorUse use = new ProcessorUse(used::get, 2, clock);
    assertThat(use.percent()).isZero();

    for (int percent : new int[] {100, 20, 40}) {
      use.sample();
      clock.advanceMs(60_000);
      used.addAndGet(Duration.ofMinutes(2).toNanos() * percent / 100);
    }
    assertThat(use.percent()).isEqualTo(30);
  }
}
