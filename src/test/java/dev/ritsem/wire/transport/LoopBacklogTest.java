package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoopBacklogTest {
  private static final long TURN_NANOS = 50;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private long nanos;
  private final LoopBacklog backlog = new LoopBacklog(loop::add, () -> nanos, TURN_NANOS);

  /** The loop polls its sockets only between two of its own tasks. */
  @Test
  void aTurnStaysShortAfterAVerySlowTask() {
    backlog.execute(() -> nanos += 5_000);
    for (int i = 0; i < 1_000; i++) {
      backlog.execute(() -> nanos += 10);
    }
    loop.remove().run();

    while (!loop.isEmpty()) {
      long begun = nanos;
      loop.remove().run();
      assertThat(nanos - begun).isLessThanOrEqualTo(4 * TURN_NANOS);
    }
    assertThat(nanos).isEqualTo(15_000);
  }
}
