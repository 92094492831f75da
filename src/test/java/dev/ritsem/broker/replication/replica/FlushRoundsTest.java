package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class FlushRoundsTest {
  private final Queue<Runnable> eventLoop = new ArrayDeque<>();
  private final Queue<Runnable> disk = new ArrayDeque<>();
  private final FlushRounds rounds = new FlushRounds();
  private final List<String> flushed = new ArrayList<>();

  @Test
  void flushesRequestedInOneTurnOfTheLoopRunTogether() {
    request("a");
    request("b");
    assertThat(disk).as("the loop may request more").isEmpty();
    run(eventLoop);
    assertThat(disk).hasSize(2);
    run(disk);
    assertThat(flushed).containsExactly("a", "b");
    assertThat(eventLoop).as("nothing is left to do").isEmpty();
  }

  @Test
  void flushesRequestedDuringARoundRunTogetherAfterIt() {
    request("a");
    request("b");
    run(eventLoop);
    disk.remove().run();
    request("a again");
    request("c");
    run(eventLoop);
    assertThat(disk).as("b is still being flushed").hasSize(1);
    run(disk);
    run(eventLoop);
    assertThat(disk).hasSize(2);
    run(disk);
    assertThat(flushed).containsExactly("a", "b", "a again", "c");
  }

  @Test
  void aFailedFlushEndsItsRound() {
    rounds.execute(
        () -> {
          throw new IllegalStateException("on purpose");
        },
        task -> disk.add(() -> runFailing(task)),
        eventLoop::add);
    run(eventLoop);
    request("a");
    run(disk);
    run(eventLoop);
    run(disk);
    assertThat(flushed).containsExactly("a");
  }

  private void request(String name) {
    rounds.execute(() -> flushed.add(name), disk::add, eventLoop::add);
  }

  private static void run(Queue<Runnable> tasks) {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  private static void runFailing(Runnable task) {
    try {
      task.run();
    } catch (IllegalStateException expected) {
      assertThat(expected).hasMessage("on purpose");
    }
  }
}
