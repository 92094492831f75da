package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.ArraySlots;
import org.junit.jupiter.api.Test;

class ProgressWaitersMemoryTest {
  @Test
  void waitersThatHaveGoneLeaveNoLargeTable() throws Exception {
    ProgressWaiters waiters = new ProgressWaiters();
    for (int i = 0; i < ProgressWaiters.MAX_WAITERS; i++) {
      waiters.register(() -> false, () -> {});
    }

    waiters.fireAll();

    assertThat(waiters.isEmpty()).isTrue();
    assertThat(ArraySlots.of(waiters)).isLessThan(100);
  }
}
