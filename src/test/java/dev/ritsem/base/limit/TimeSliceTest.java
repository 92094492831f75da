package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.time.Clock;
import org.junit.jupiter.api.Test;

class TimeSliceTest {
  private long passed;
  private long worked;

  @Test
  void aPauseDoesNotCount() {
    TimeSlice time =
        new TimeSlice(
            new Clock() {
              @Override
              public long nowMs() {
                return 0;
              }

              @Override
              public long nanoTime() {
                return passed;
              }

              @Override
              public long threadCpuNanos() {
                return worked;
              }
            },
            50);

    passed = 1_000;
    worked = 49;
    assertThat(time.isOver()).isFalse();

    worked = 50;
    assertThat(time.isOver()).isTrue();
  }
}
