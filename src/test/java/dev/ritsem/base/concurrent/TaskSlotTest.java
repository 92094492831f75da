package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskSlotTest {
  private final TaskSlot slot = new TaskSlot();
  private final List<Runnable> queue = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();

  @Test
  void aTaskRunsOnce() {
    slot.offer(() -> ran.add("first"), queue::add);

    slot.runNow();
    queue.forEach(Runnable::run);

    assertThat(ran).containsExactly("first");
    assertThat(slot.drop()).isFalse();
  }

  @Test
  void aDroppedTaskNeverRunsButTheNextDoes() {
    slot.offer(() -> ran.add("first"), queue::add);

    assertThat(slot.drop()).isTrue();
    slot.offer(() -> ran.add("second"), queue::add);
    queue.forEach(Runnable::run);

    assertThat(ran).containsExactly("second");
  }
}
