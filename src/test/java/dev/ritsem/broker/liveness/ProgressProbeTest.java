package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProgressProbeTest {
  private final ManualClock clock = new ManualClock(0);
  private final List<CompletableFuture<Void>> tasks = new ArrayList<>();

  private CompletableFuture<Void> start() {
    tasks.add(new CompletableFuture<>());
    return tasks.getLast();
  }

  @Test
  void aTaskThatHangsCountsAndIsNotRepeated() {
    ProgressProbe probe = new ProgressProbe(this::start, clock);
    assertThat(probe.delayMs()).isZero();

    clock.advanceMs(5_000);
    assertThat(probe.delayMs()).isEqualTo(5_000);
    assertThat(tasks).hasSize(1);

    tasks.get(0).complete(null);
    assertThat(probe.delayMs()).isEqualTo(5_000);
    tasks.get(1).complete(null);
    assertThat(probe.delayMs()).isZero();
  }
}
