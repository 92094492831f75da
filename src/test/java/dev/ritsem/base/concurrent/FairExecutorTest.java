package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
  private final Queue<Runnable> handedOn = new ArrayDeque<>();
  private final FairExecutor fair = new FairExecutor(handedOn::add, 2);
  private final List<String> done = new ArrayList<>();

  private FairExecutor.Place add(String owner, String name) {
    FairExecutor.Place place = fair.place(owner);
    place.execute(() -> done.add(name));
    return place;
  }

  private void runAll() {
    while (!handedOn.isEmpty()) {
      assertThat(handedOn.size()).isLessThanOrEqualTo(2);
      handedOn.remove().run();
    }
  }

  @Test
  void ownersTakeTurnsAndTheNewestTaskOfEachIsFirst() {
    for (int i = 0; i < 4; i++) {
      add("flood", "flood " + i);
    }
    add("honest", "honest 0");
    add("honest", "honest 1");
    runAll();

    assertThat(done)
        .containsExactly("flood 3", "honest 1", "flood 2", "honest 0", "flood 1", "flood 0");
  }

  @Test
  void longWorkLetsOtherOwnersPassButNotItsOwn() {
    FairExecutor inOrder = FairExecutor.inOrder(handedOn::add, 1);
    inOrder.of("one").execute(() -> inOrder.continuing("one").execute(() -> done.add("step 2")));
    inOrder.of("one").execute(() -> done.add("later work"));
    inOrder.of("other").execute(() -> done.add("other"));
    runAll();

    assertThat(done).containsExactly("other", "step 2", "later work");
  }

  @Test
  void theOldestTaskIsFirstWhereResponsesLeaveInOrder() {
    FairExecutor inOrder = FairExecutor.inOrder(Runnable::run, 1);
    inOrder
        .place("one")
        .execute(
            () -> {
              for (int i = 0; i < 3; i++) {
                int number = i;
                inOrder.place("one").execute(() -> done.add("task " + number));
              }
            });

    assertThat(done).containsExactly("task 0", "task 1", "task 2");
  }

  @Test
  void aTaskThatIsGivenUpNeverRuns() {
    add("one", "first");
    FairExecutor.Place second = add("one", "second");
    FairExecutor.Place third = add("other", "third");
    assertThat(second.leave()).isTrue();
    assertThat(second.leave()).isFalse();
    runAll();

    assertThat(done).containsExactly("first", "third");
    assertThat(third.leave()).as("it has run").isFalse();
  }

  @Test
  void aPlaceThatWasGivenUpTakesNoTask() {
    FairExecutor.Place place = fair.place("one");
    assertThat(place.leave()).isTrue();
    place.execute(() -> done.add("late"));
    runAll();

    assertThat(done).isEmpty();
  }

  @Test
  void aFailedTaskMakesRoomForTheNext() {
    for (int i = 0; i < 3; i++) {
      fair.place("one")
          .execute(
              () -> {
                throw new IllegalStateException("on purpose");
              });
    }
    add("one", "last");
    while (!handedOn.isEmpty()) {
      try {
        handedOn.remove().run();
      } catch (IllegalStateException expected) {
        assertThat(expected).hasMessage("on purpose");
      }
    }

    assertThat(done).containsExactly("last");
  }

  @Test
  void tasksBeyondTheParallelismWaitAndRunInOrder() {
    Executor bounded = FairExecutor.inOrder(handedOn::add, 2).of("disk");
    List<String> names = List.of("a", "b", "c", "d", "e");
    names.forEach(name -> bounded.execute(() -> done.add(name)));
    assertThat(handedOn).hasSize(2);

    runAll();
    assertThat(done).isEqualTo(names);
  }

  @Test
  void aFullTargetShedsTheTasksOfTheOwnerWithTheMost() {
    FairExecutor shedding =
        FairExecutor.inOrder(
            task -> {
              if (handedOn.size() == 4) {
                throw new RejectedExecutionException();
              }
              handedOn.add(task);
            });
    for (String name : List.of("a0", "a1", "a2", "a3", "a4", "a5", "b0", "b1")) {
      shedding.executeOrShed(name.charAt(0), () -> done.add(name), () -> done.add("not " + name));
    }
    assertThat(done).containsExactly("not a4", "not a5", "not a3", "not a2");

    done.clear();
    handedOn.forEach(Runnable::run);
    assertThat(done).containsExactly("a0", "b0", "a1", "b1");
  }
}
