package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoopBacklogTest {
  private static final long TURN_NANOS = 50;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private long nanos;
  private final LoopBacklog backlog =
      new LoopBacklog(loop::add, () -> true, () -> nanos, TURN_NANOS);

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

  @Test
  void unfinishedTasksTakeTurnsAndBuryNoQuickOne() {
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      backlog.execute(endless(backlog, i, order));
    }
    runUntil(order, 1_000);
    order.clear();

    backlog.execute(endless(backlog, 100, order));
    backlog.execute(() -> order.add(-1));
    backlog.execute(endless(backlog, 101, order));
    runUntil(order, 1_000);

    assertThat(order.subList(0, 10)).contains(-1);
    assertThat(order.subList(500, 602)).doesNotHaveDuplicates();
  }

  @Test
  void oneBusyActorLeavesTheLoopToOthersAfterEachSlice() {
    LoopBacklog withLongTurns =
        new LoopBacklog(loop::add, () -> true, () -> nanos, PollingEventLoop.TASK_NANOS_MAX);
    List<Integer> order = new ArrayList<>();
    withLongTurns.execute(endless(withLongTurns, 0, order));
    runUntil(order, 10);
    order.clear();

    withLongTurns.execute(() -> order.add(-1));
    runUntil(order, 10);

    assertThat(order.subList(0, 2)).contains(-1);
  }

  private UnorderedTask endless(LoopBacklog on, int id, List<Integer> order) {
    return new UnorderedTask() {
      @Override
      public void run() {
        order.add(id);
        nanos += SLICE.toNanos();
        on.execute(this);
      }
    };
  }

  private void runUntil(List<Integer> order, int size) {
    while (order.size() < size) {
      loop.remove().run();
    }
  }
}
