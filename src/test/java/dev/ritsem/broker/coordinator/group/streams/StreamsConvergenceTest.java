package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulated Kafka Streams applications on one coordinator: no task is ever processed by two
 * threads, no process has two copies of one, and a group without faults settles soon.
 */
class StreamsConvergenceTest {
  private static final int PARTITIONS = 6;

  @Test
  void threadsThatStartTogetherHaveTheirTasksWithinTwoSeconds() {
    Application app = new Application(0);
    for (int i = 0; i < 4; i++) {
      app.start("process-" + i, null);
    }
    app.run(2_000);
    app.assertSettled();
  }

  @Test
  void aNewProcessHasItsTasksWithinFourSeconds() {
    Application app = new Application(1);
    app.start("one", null);
    app.run(100_000);
    app.start("two", null);
    app.run(4_000);
    app.assertSettled();
  }

  @Test
  void aTaskWithAnEmptyChangelogMoves() {
    Application app = new Application(0);
    app.restoreMs = 20_000;
    app.start("one", null);
    app.run(100_000);
    app.start("two", null);
    app.threads.get(1).emptyChangelogs();

    app.run(100_000);

    assertThat(app.threads.get(1).tasks.warmup()).isEmpty();
    app.assertSettled();
  }

  @Test
  void aNewProcessRestoresTasksBeforeItProcessesThem() {
    for (int standbys = 0; standbys < 2; standbys++) {
      Application app = new Application(standbys);
      app.restoreMs = 20_000;
      app.start("one", null);
      app.run(100_000);
      app.start("two", null);
      SimulatedThread two = app.threads.get(1);
      boolean hasWarmedUp = false;
      for (int i = 0; i < 2_000; i++) {
        app.run(100);
        hasWarmedUp |= !two.tasks.warmup().isEmpty();
        assertThat(two.tasks.warmup())
            .filteredOn(task -> !two.isRestored(task, app.now()))
            .as("restored at a time")
            .hasSizeLessThanOrEqualTo(2);
        assertThat(two.tasks.active())
            .filteredOn(task -> task.subtopologyId().equals("1"))
            .as("tasks with state that it processes")
            .allMatch(task -> two.isRestored(task, app.now()));
      }
      assertThat(hasWarmedUp).isTrue();
      app.assertSettled();
    }
  }

  @Test
  @Tag("pre-merge")
  void noTaskHasTwoOwnersAndAGroupWithoutFaultsSettles() {
    Seeds.forEach(StreamsConvergenceTest.class, 40, seed -> new Chaos(Seeds.random(seed)).run());
  }

  /** The threads of an application, which send heartbeats when they are due. */
  private static class Application {
    final StreamsGroupDriver group;
    final List<SimulatedThread> threads = new ArrayList<>();
    final int standbys;
    long applyMs = 5;

    /** The restore time of the threads that start next. */
    long restoreMs = -1;

    private int started;

    Application(int standbys) {
      this.standbys = standbys;
      this.group =
          new StreamsGroupDriver(
              Map.of("streams.num.standby.replicas", Integer.toString(standbys)));
      group.topics(PARTITIONS);
    }

    long now() {
      return group.log.nowMs();
    }

    void start(String processId, @Nullable String instanceId) {
      SimulatedThread thread =
          new SimulatedThread("thread-" + started++, processId, instanceId, now());
      thread.restoreMs = restoreMs;
      threads.add(thread);
    }

    boolean loses() {
      return false;
    }

    void run(long ms) {
      assertNoTaskHasTwoOwners();
      long endMs = now() + ms;
      while (now() < endMs) {
        long dueMs = threads.stream().mapToLong(thread -> thread.nextMs).min().orElse(endMs);
        if (dueMs > now()) {
          long timerInMs = Math.max(1, group.log.nextTimerInMs());
          group.log.advanceMs(Math.min(Math.min(dueMs, endMs) - now(), timerInMs));
        }
        for (SimulatedThread thread : List.copyOf(threads)) {
          AssignedTasks before = thread.tasks;
          thread.apply(now(), applyMs);
          if (thread.nextMs <= now() && now() < endMs) {
            thread.beat(group, loses(), applyMs);
          }
          if (!thread.tasks.equals(before)) {
            assertNoTaskHasTwoOwners();
          }
        }
      }
    }

    void assertNoTaskHasTwoOwners() {
      Map<TaskId, String> processors = new HashMap<>();
      Map<List<Object>, String> copies = new HashMap<>();
      for (SimulatedThread thread : threads) {
        for (TaskId task : thread.tasks.active()) {
          assertThat(processors.put(task, thread.id))
              .as("%s is processed by %s and", task, thread.id)
              .isNull();
        }
        thread
            .tasks
            .all()
            .forEach(task ->
                assertThat(copies.put(List.of(task, thread.processId), thread.id))
                    .as("%s has copies in %s of %s and", task, thread.processId, thread.id)
                    .isNull());
      }
    }

    void assertSettled() {
      assertThat(group.describe().state()).isEqualTo("Stable");
      Set<TaskId> active = new TreeSet<>();
      Map<TaskId, Integer> standby = new HashMap<>();
      Set<String> processes = new HashSet<>();
      for (SimulatedThread thread : threads) {
        assertThat(thread.tasks)
            .as("tasks of %s", thread.id)
            .isEqualTo(group.described(thread.id).target());
        active.addAll(thread.tasks.active());
        thread.tasks.standby().forEach(task -> standby.merge(task, 1, Integer::sum));
        processes.add(thread.processId);
      }
      assertThat(active).as("all tasks").hasSize(2 * PARTITIONS);
      int copies = Math.min(standbys, processes.size() - 1);
      assertThat(standby).hasSize(copies == 0 ? 0 : PARTITIONS);
      assertThat(standby.values()).allMatch(count -> count == copies);
      int most = loads().max(Integer::compare).orElse(0);
      int least = loads().min(Integer::compare).orElse(0);
      assertThat(most - least).as("difference between members").isLessThanOrEqualTo(1);
    }

    private Stream<Integer> loads() {
      return threads.stream().map(thread -> thread.tasks.active().size());
    }
  }

  /** An application with all kinds of faults. */
  private static final class Chaos extends Application {
    private static final int THREADS_MAX = 8;
    private static final int PROCESSES = 3;
    private static final String INSTANCE = "static";

    private final Random random;
    private boolean lossy = true;

    Chaos(Random random) {
      super(random.nextInt(3));
      this.random = random;
    }

    @Override
    boolean loses() {
      return lossy && random.nextInt(8) == 0;
    }

    void run() {
      for (int step = 0; step < 40; step++) {
        happen();
        run(random.nextInt(4_000));
      }
      lossy = false;
      applyMs = 5;
      run(StreamsGroupDriver.SESSION_MS + 100_000);
      if (!threads.isEmpty()) {
        assertSettled();
      }
    }

    private void happen() {
      restoreMs = random.nextInt(10_000) - 3_000L;
      threads.stream().filter(thread -> random.nextInt(5) == 0).forEach(t -> t.reconnect(now()));
      applyMs = random.nextInt(3) == 0 ? random.nextInt(8_000) : 5;
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> {
          if (threads.size() < THREADS_MAX) {
            start("process-" + random.nextInt(PROCESSES), null);
          }
        }
        case 3 -> leave();
        case 4 -> crashThread();
        case 5 -> crashCoordinator();
        case 6 -> {
          group.log.compact();
          crashCoordinator();
        }
        case 7 -> rejectAppends();
        case 8 -> restartStatic();
        default -> {
          group.delete("in");
          run(random.nextInt(1_000));
          group.topic("in", PARTITIONS);
        }
      }
    }

    private void leave() {
      if (!threads.isEmpty()) {
        SimulatedThread thread = threads.remove(random.nextInt(threads.size()));
        group.tell(
            StreamsGroupDriver.Beat.of(thread.id, thread.instanceId == null ? -1 : -2)
                .as(thread.instanceId));
      }
    }

    private void crashThread() {
      if (!threads.isEmpty()) {
        threads.remove(random.nextInt(threads.size()));
      }
    }

    private void crashCoordinator() {
      group.log.crash();
      threads.forEach(thread -> thread.reconnect(now()));
    }

    /** The decisions of the coordinator are lost, and members are not notified. */
    private void rejectAppends() {
      group.log.holdAppends();
      for (SimulatedThread thread : List.copyOf(threads)) {
        if (random.nextBoolean()) {
          thread.beat(group, true, applyMs);
        }
      }
      while (group.log.heldAppends() > 0) {
        if (random.nextInt(3) == 0) {
          group.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else {
          group.log.commitNext();
        }
      }
      group.log.releaseAppends();
    }

    private void restartStatic() {
      SimulatedThread old =
          threads.stream().filter(thread -> thread.instanceId != null).findFirst().orElse(null);
      if (old != null) {
        threads.remove(old);
        group.tell(StreamsGroupDriver.Beat.of(old.id, -2).as(INSTANCE));
      }
      start(old == null ? "process-0" : old.processId, INSTANCE);
    }
  }
}
