package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoopBacklogTest {
  private static final long SLICE_NANOS = UnorderedTask.SLICE.toNanos();
  private static final long TURN_NANOS = 5 * SLICE_NANOS;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private long nanos;
  private final LoopBacklog backlog =
      new LoopBacklog(loop::add, () -> true, () -> nanos, TURN_NANOS);
  private final List<String> order = new ArrayList<>();

  /** The loop polls its sockets only between two of its own tasks. */
  @Test
  void aTurnStaysShortAfterAVerySlowTask() {
    for (int i = 0; i < 1_000; i++) {
      backlog.execute(once("a" + i));
    }
    loop.add(() -> nanos += 500 * SLICE_NANOS);
    runUntilTime(500 * SLICE_NANOS);

    while (!loop.isEmpty()) {
      long begun = nanos;
      loop.remove().run();
      assertThat(nanos - begun).isLessThanOrEqualTo(4 * TURN_NANOS);
    }
    assertThat(order).hasSize(1_000).doesNotHaveDuplicates();
  }

  @Test
  void unfinishedTasksTakeTurnsAndBuryNoQuickOne() {
    for (int i = 10; i < 100; i++) {
      backlog.execute(endless("a" + i));
    }
    runUntil(1_000);
    order.clear();

    backlog.execute(once("quick"));
    runUntil(1_000);

    assertThat(order.subList(0, 10)).contains("quick");
    assertThat(order.subList(500, 590)).doesNotHaveDuplicates();
  }

  @Test
  void aTaskAmidABurstWaitsOnlyForOneTaskOfEachOtherPrefix() {
    for (int i = 0; i < 2_000; i++) {
      backlog.execute(once(i == 1_000 ? "b" : "a" + i));
    }

    runUntil(2_000);

    assertThat(order.subList(0, 7)).contains("b");
  }

  @Test
  void oneBusyActorLeavesTheLoopToOthersAfterEachSlice() {
    backlog.execute(endless("busy"));
    runUntil(10);
    order.clear();

    backlog.execute(once("quick"));
    runUntil(10);

    assertThat(order.subList(0, 2)).contains("quick");
  }

  /** Reading sockets, for example. */
  @Test
  void aBusyActorGetsAsMuchTimeAsAllOtherWork() {
    backlog.execute(endless("busy"));
    loop.add(
        new Runnable() {
          @Override
          public void run() {
            nanos += 10 * SLICE_NANOS;
            loop.add(this);
          }
        });

    runUntilTime(2_000 * SLICE_NANOS);

    assertThat(order).hasSizeBetween(950, 1_050);
  }

  private UnorderedTask once(String name) {
    return new Task(name, false);
  }

  private UnorderedTask endless(String name) {
    return new Task(name, true);
  }

  /** Takes a slice. */
  private final class Task implements UnorderedTask {
    private final String name;
    private final boolean isEndless;

    Task(String name, boolean isEndless) {
      this.name = name;
      this.isEndless = isEndless;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void run() {
      order.add(name);
      nanos += SLICE_NANOS;
      if (isEndless) {
        backlog.execute(this);
      }
    }
  }

  private void runUntil(int tasks) {
    while (order.size() < tasks) {
      loop.remove().run();
    }
  }

  private void runUntilTime(long endNanos) {
    while (nanos < endNanos) {
      loop.remove().run();
    }
  }
}
