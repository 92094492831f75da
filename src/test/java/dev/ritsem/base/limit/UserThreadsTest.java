package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class UserThreadsTest {
  @Test
  void aUserLeavesAThreadToTheOthers() {
    Queue<Runnable> threads = new ArrayDeque<>();
    UserThreads workers = new UserThreads(threads::add, 2);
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
  void aUserCanHaveAllThreadsButOne() {
    Queue<Runnable> threads = new ArrayDeque<>();
    UserThreads workers = UserThreads.allButOne(threads::add, 4);

    for (int i = 0; i < 10; i++) {
      workers.of("ada").execute(() -> {});
    }
    assertThat(threads).hasSize(3);
    workers.of("bob").execute(() -> {});
    assertThat(threads).hasSize(4);
  }
}
