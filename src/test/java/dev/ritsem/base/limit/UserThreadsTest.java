package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class UserThreadsTest {
  @Test
  void aUserLeavesAThreadToTheOthers() {
    Queue<Runnable> threads = new ArrayDeque<>();
    UserThreads workers = new UserThreads(threads::add, 2, () -> 0);
    List<String> done = new ArrayList<>();

    workers.of("ada").execute(() -> done.add("first"));
    workers.of("ada").execute(() -> done.add("second"));
    assertThat(threads).hasSize(1);
    workers.of("bob").execute(() -> done.add("other"));
    assertThat(threads).hasSize(2);

    while (!threads.isEmpty()) {
      threads.remove().run();
    }
    assertThat(done).containsExactly("first", "other", "second");
  }

  @Test
  void aLightUserWaitsForOneSlowTaskHoweverManyUsersHaveThem() {
    Queue<Runnable> threads = new ArrayDeque<>();
    ManualClock clock = new ManualClock(0);
    UserThreads workers = new UserThreads(threads::add, 2, clock::nanoTime);
    List<Integer> slow = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      int user = i % 50;
      workers
          .of(user)
          .execute(() -> {
            clock.advanceMs(1_000);
            slow.add(user);
          });
    }
    while (slow.size() < 60) {
      threads.remove().run();
    }

    List<Long> waitedMs = new ArrayList<>();
    for (int step = 0; step < 3; step++) {
      long begunMs = clock.nowMs();
      workers
          .of("light")
          .execute(() -> {
            waitedMs.add(clock.nowMs() - begunMs);
            clock.advanceMs(1);
          });
      while (waitedMs.size() == step) {
        threads.remove().run();
      }
    }
    while (!threads.isEmpty()) {
      threads.remove().run();
    }

    assertThat(waitedMs).allMatch(ms -> ms <= 1_000);
    assertThat(slow.subList(50, 100)).as("none starves").doesNotHaveDuplicates();
  }

  @Test
  void aUserCanHaveAllThreadsButOne() {
    Queue<Runnable> threads = new ArrayDeque<>();
    UserThreads workers = UserThreads.allButOne(threads::add, 4, () -> 0);

    for (int i = 0; i < 10; i++) {
      workers.of("ada").execute(() -> {});
    }
    assertThat(threads).hasSize(3);
    workers.of("bob").execute(() -> {});
    assertThat(threads).hasSize(4);
  }
}
