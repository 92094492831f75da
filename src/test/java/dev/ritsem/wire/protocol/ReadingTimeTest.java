package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.time.Clock;
import org.junit.jupiter.api.Test;

class ReadingTimeTest {
  private long passed;
  private long worked;

  private final ReadingTime time =
      new ReadingTime(
          new Clock() {
            @Override
            public long nowMs() {
              return passed / 1_000_000;
            }

            @Override
            public long nanoTime() {
              return passed;
            }

            @Override
            public long threadCpuNanos() {
              return worked;
            }
          });

  @Test
  void pausesDoNotCountButWorkDoes() {
    for (int pause = 0; pause < 10; pause++) {
      assertThat(time.isUsedUp()).isFalse();
      passed += 2 * ReadingTime.NANOS_MAX;
    }

    worked += ReadingTime.NANOS_MAX + 1;

    assertThat(time.isUsedUp()).isTrue();
    assertThat(time.isUsedUp()).isTrue();
  }
}
