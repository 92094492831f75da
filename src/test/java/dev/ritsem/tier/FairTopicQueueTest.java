package dev.ritsem.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FairTopicQueueTest {
  private static final int WAITING_MAX = 4;

  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final FairTopicQueue turns =
      new FairTopicQueue(
          task -> {
            if (threads.size() == WAITING_MAX) {
              throw new RejectedExecutionException();
            }
            threads.add(task);
          });
  private final List<String> done = new ArrayList<>();

  private void read(int topic, String name) {
    turns.execute(new Uuid(0, topic), () -> done.add(name), () -> done.add("not " + name));
  }

  @Test
  void readersOfOneTopicDoNotStopThoseOfOthers() {
    for (int i = 0; i < 6; i++) {
      read(1, "a" + i);
    }
    assertThat(done).containsExactly("not a4", "not a5");
    done.clear();

    read(2, "b0");
    read(2, "b1");
    assertThat(done).containsExactly("not a3", "not a2");
    done.clear();

    threads.forEach(Runnable::run);
    assertThat(done).containsExactly("a0", "b0", "a1", "b1");
  }
}
