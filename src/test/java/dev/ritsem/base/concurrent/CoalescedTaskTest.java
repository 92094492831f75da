package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CoalescedTaskTest {
  private final Queue<Runnable> queue = new ArrayDeque<>();
  private Runnable work = () -> {};
  private final CoalescedTask task = new CoalescedTask(queue::add, () -> work.run());

  @Test
  void requestsBeforeARunShareIt() {
    task.request();
    task.request();
    queue.remove().run();
    assertThat(queue).isEmpty();

    task.request();
    assertThat(queue).hasSize(1);
  }

  @Test
  void requestsDuringARunShareOneThatBeginsAfterIt() {
    work =
        () -> {
          task.request();
          task.request();
          assertThat(queue).isEmpty();
        };
    task.request();
    queue.remove().run();

    work = () -> {};
    queue.remove().run();
    assertThat(queue).isEmpty();
  }

  @Test
  void aFailedRunDoesNotStopLaterOnes() {
    work =
        () -> {
          throw new IllegalStateException();
        };
    task.request();
    assertThatIllegalStateException().isThrownBy(queue.remove()::run);

    task.request();
    assertThat(queue).hasSize(1);
  }
}
