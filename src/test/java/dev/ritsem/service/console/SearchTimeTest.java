package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SearchTimeTest {
  @Test
  void onlyTheWaitForAThreadDoesNotCount() {
    ManualClock clock = new ManualClock(0);
    Queue<Runnable> tasks = new ArrayDeque<>();
    SearchTime time = new SearchTime(tasks::add, clock);

    clock.advanceMs(1);
    time.execute(() -> clock.advanceMs(20));
    time.execute(() -> clock.advanceMs(300));
    while (!tasks.isEmpty()) {
      clock.advanceMs(50_000);
      tasks.remove().run();
    }
    clock.advanceMs(4_000);

    assertThat(Duration.ofNanos(time.nanos())).hasMillis(4_321);
  }
}
