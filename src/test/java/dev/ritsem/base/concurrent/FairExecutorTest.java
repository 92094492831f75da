package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
  private final Queue<Runnable> handedOn = new ArrayDeque<>();
  private final FairExecutor fair = new FairExecutor(handedOn::add, 2);
  private final List<String> done = new ArrayList<>();
  private long nanos;
  private final FairExecutor timed = FairExecutor.cheapFirst(handedOn::add, 1, () -> nanos);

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
  void aSliceHasTheTasksThatBeginWithinTenMilliseconds() {
    FairExecutor sliced = FairExecutor.inSlices(handedOn::add, 1, () -> nanos);
    for (int i = 0; i < 4; i++) {
      sliced.of("slow").execute(() -> spend("slow", 500));
    }
    for (int i = 0; i < 5; i++) {
      sliced.of("quick").execute(() -> spend("quick", 4));
    }
    runAll();

    assertThat(done)
        .containsExactly(
            "slow", "quick", "quick", "quick", "slow", "quick", "quick", "slow", "slow");
    assertThat(sliced.deferred()).isZero();
  }

  private void spend(String name, long ms) {
    nanos += ms * 1_000_000;
    done.add(name);
  }

  @Test
  void tasksEndQuietlyAfterTheTargetHasStopped() {
    AtomicBoolean stopped = new AtomicBoolean();
    Executor target =
        task -> {
          if (stopped.get()) {
            throw new RejectedExecutionException();
          }
          handedOn.add(task);
        };
    Executor cheap = FairExecutor.cheapFirst(target, 1, () -> nanos).of("cheap");
    for (int i = 0; i < 30; i++) {
      cheap.execute(() -> {});
      runAll();
    }
    for (int i = 0; i < 5; i++) {
      cheap.execute(() -> done.add("cheap"));
    }

    stopped.set(true);
    runAll();

    assertThat(done).as("a regular task and the spare one").hasSize(2);
  }

  private void work(String owner, long ms) {
    timed
        .of(owner)
        .execute(() -> {
          nanos += ms * 1_000_000;
          done.add(owner);
        });
  }

  private void becomeKnown(String owner, long ms) {
    for (int i = 0; i < 30; i++) {
      work(owner, ms);
    }
    runAll();
    done.clear();
  }

  @Test
  void cheapOwnersPassExpensiveAndUnknownOnes() {
    becomeKnown("cheap", 1);
    becomeKnown("also cheap", 1);
    for (int i = 0; i < 100; i++) {
      becomeKnown("slow " + i, 2_000);
      becomeKnown("mixed " + i, 1);
      work("mixed " + i, 2_000);
      work("mixed " + i, 1);
    }
    becomeKnown("cheap", 1);
    for (int i = 0; i < 100; i++) {
      work("slow " + i, 2_000);
      work("mixed " + i, 2_000);
      work("new " + i, 2_000);
    }
    work("cheap", 1);
    work("also cheap", 1);
    runAll();

    assertThat(done.subList(0, 3)).contains("cheap", "also cheap");
  }

  @Test
  void aCheapOwnerDoesNotWaitUntilAnExpensiveTaskEnds() {
    becomeKnown("cheap", 1);
    timed
        .of("slow")
        .execute(() -> {
          work("new", 1);
          work("cheap", 1);
          work("cheap", 1);
          runAll();
          done.add("slow");
        });
    runAll();

    assertThat(done).containsExactly("cheap", "cheap", "slow", "new");
  }

  @Test
  void cheapOwnersDoNotStarveOthers() {
    becomeKnown("cheap", 0);
    for (int i = 0; i < 1_000; i++) {
      work("cheap", 0);
    }
    work("new", 1);
    runAll();

    assertThat(done.indexOf("new")).isBetween(0, 2 * 250 + 1);
  }

  @Test
  void aNewTopicPassesManyOfAnotherPrefix() {
    for (int i = 0; i < 100; i++) {
      timed.of(new TopicOwner("mallory." + i)).execute(() -> done.add("slow"));
    }
    for (int i = 0; i < 2; i++) {
      timed.of(new TopicOwner("alice.orders")).execute(() -> done.add("new"));
    }
    runAll();

    assertThat(done).hasSize(102).startsWith("slow", "new", "slow", "new");
  }

  @Test
  void theOwnerThatRanLongestAgoIsForgotten() {
    becomeKnown("cheap", 1);
    for (int i = 0; i < 10_000; i++) {
      work("other " + i, 1);
    }
    runAll();

    assertThat(timed.of("cheap").recentNanos()).isEqualTo(TimedExecutor.UNKNOWN_NANOS);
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
        .execute(() -> {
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
          .execute(() -> {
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
        FairExecutor.inOrder(task -> {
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
