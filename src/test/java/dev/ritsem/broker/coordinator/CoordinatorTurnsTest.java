package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.coordinator.CoordinatorTurns.Work;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoordinatorTurnsTest {
  private final ManualClock clock = new ManualClock(0);
  private final Limiter<String> loopTurns = new Limiter<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final Queue<Runnable> resting = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final List<String> abandoned = new ArrayList<>();
  private final Host partition = new Host();

  @Test
  void quickWorkNeverWaits() {
    partition.offer("eve", "quick", 1);
    partition.offer("eve", "quick", 2);

    assertThat(done).containsExactly("quick1", "quick2");
    assertThat(loop).isEmpty();
  }

  @Test
  void responsesGoBeforeTheOtherWorkOfTheirEntityAndTakeNoPlaces() {
    List.of(1, 2).forEach(number -> partition.offer("eve", "slow", number));
    for (int i = 0; i < CoordinatorTurns.WAITING_MAX; i++) {
      partition.turns.respond("eve", "slow", new Work(() -> done.add("response"), () -> {}));
    }
    assertThat(partition.turns.isFull("eve", "slow")).isFalse();

    runLoop();

    assertThat(done)
        .hasSize(CoordinatorTurns.WAITING_MAX + 2)
        .startsWith("slow1")
        .endsWith("slow2");
  }

  @Test
  void theWorkOfAPausedAccountWaitsInOrderWithoutTakingTurns() {
    partition.turns.pause("eve");
    List.of(1, 2).forEach(number -> partition.offer("eve", "quick", number));
    partition.offer("ada", "other", 1);
    partition.turns.resumeUnless("eve"::equals);
    runLoop();
    assertThat(done).containsExactly("other1");
    assertThat(loopTurns.total()).isZero();

    partition.turns.resumeUnless(account -> false);
    partition.offer("eve", "quick", 3);
    runLoop();

    assertThat(done).containsExactly("other1", "quick1", "quick2", "quick3");
    assertThat(loopTurns.total()).isZero();
  }

  @Test
  void pausedWorkIsAbandonedWhenTheCoordinatorStops() {
    partition.turns.pause("eve");
    partition.offer("eve", "quick", 1);
    runLoop();

    partition.stop();

    assertThat(abandoned).containsExactly("quick1");
    assertThat(loopTurns.total()).isZero();
  }

  @Test
  void withdrawnWorkFreesItsPlaceAndDoesNotRun() {
    List.of(1, 2).forEach(number -> partition.offer("eve", "slow", number));
    Work late = new Work(() -> done.add("late"), () -> {});
    partition.turns.offer("eve", "slow", late);
    for (int i = 0; i < CoordinatorTurns.WAITING_MAX; i++) {
      partition.turns.offer("eve", i, late);
      partition.turns.withdraw("eve", i, late);
    }
    partition.turns.withdraw("eve", "slow", late);

    assertThat(partition.turns.isFull("eve", "slow")).isFalse();
    runLoop();
    partition.turns.withdraw("eve", "slow", late);
    assertThat(done).containsExactly("slow1", "slow2");
  }

  @Test
  void aWaitingResponseIsAbandonedWhenTheCoordinatorStops() {
    partition.offer("eve", "slow", 1);
    partition.turns.respond("eve", "slow", new Work(() -> {}, () -> abandoned.add("response")));

    partition.stop();

    assertThat(abandoned).containsExactly("response");
  }

  @Test
  void theEntitiesOfAnAccountTakeTurnsAndKeepTheirOrder() {
    for (String entity : List.of("slow-a", "slow-b", "quick")) {
      List.of(1, 2, 3).forEach(number -> partition.offer("eve", entity, number));
    }
    assertThat(done).containsExactly("slow-a1");

    runLoop();

    assertThat(String.join(" ", done))
        .isEqualTo("slow-a1 slow-a2 slow-b1 quick1 slow-a3 slow-b2 quick2 slow-b3 quick3");
    assertThat(loopTurns.total()).isZero();
  }

  @Test
  void anotherAccountWaitsForOneTurnHoweverManyPartitionsHaveSlowWork() {
    for (Host one : Stream.generate(Host::new).limit(50).toList()) {
      loop.add(() -> one.offer("eve", "slow", 1));
    }
    loop.add(() -> partition.offer("bob", "quick", 1));
    for (int i = 0; i < 60; i++) {
      loop.remove().run();
    }
    assertThat(done).startsWith("slow1", "quick1");
    done.clear();

    loop.add(() -> partition.offer("bob", "quick", 2));
    runLoop();

    assertThat(done.indexOf("quick2")).isBetween(0, 1);
    assertThat(done).hasSizeGreaterThan(40);
  }

  @Test
  void thePartitionsOfAnAccountTakeTurns() {
    List.of(1, 2, 3).forEach(number -> partition.offer("eve", "slow-a", number));
    new Host().offer("eve", "slow-b", 1);
    new Host().offer("eve", "quick", 1);

    runLoop();

    assertThat(done).containsExactly("slow-a1", "slow-a2", "slow-b1", "quick1", "slow-a3");
  }

  @Test
  void workThatFollowsASlowTurnAtOnceWaitsToo() {
    partition.offer("eve", "slow", 1);
    partition.offer("eve", "slow", 2);
    loop.remove().run();

    new Host().offer("eve", "slow", 3);

    assertThat(done).containsExactly("slow1", "slow2");
  }

  @Test
  void anAccountRestsInAllPartitionsAfterEachLongTurn() {
    partition.offer("eve", "huge-a", 1);
    new Host().offer("eve", "huge-b", 1);
    new Host().offer("eve", "huge-c", 1);
    runLoop();
    partition.offer("bob", "quick", 1);
    assertThat(done).containsExactly("huge-a1", "quick1");

    partition.stop();
    for (String next : List.of("huge-b1", "huge-c1")) {
      resting.remove().run();
      runLoop();
      assertThat(done).endsWith(next);
    }

    resting.remove().run();
    runLoop();
    assertThat(loopTurns.total()).isZero();
  }

  @Test
  void aFloodOfOneEntityLeavesPlacesForOthers() {
    for (int i = 0; i <= CoordinatorTurns.WAITING_MAX; i++) {
      assertThat(partition.turns.isFull("eve", "slow")).isFalse();
      partition.offer("eve", "slow", i);
    }

    assertThat(partition.turns.isFull("eve", "slow")).isTrue();
    assertThat(partition.turns.isFull("eve", "other")).isFalse();
    assertThat(partition.turns.isFull("bob", "slow")).isFalse();
  }

  @Test
  void aFloodOfManyEntitiesLeavesPlacesForOtherAccounts() {
    for (int i = 0; i <= CoordinatorTurns.WAITING_MAX; i++) {
      partition.offer("eve", "slow" + i, 0);
    }

    assertThat(partition.turns.isFull("eve", "other")).isTrue();
    assertThat(partition.turns.isFull("bob", "other")).isFalse();
  }

  @Test
  void partitionsThatStopAnswerWhatWaitsAndHoldUpNoOthers() {
    Host second = new Host();
    partition.offer("eve", "slow-a", 1);
    partition.offer("eve", "slow-a", 2);
    second.offer("eve", "slow-b", 1);
    new Host().offer("eve", "quick", 1);

    second.stop();
    partition.stop();
    runLoop();

    assertThat(abandoned).containsExactly("slow-b1", "slow-a2");
    assertThat(done).containsExactly("slow-a1", "quick1");
    assertThat(loopTurns.total()).isZero();
  }

  private void runLoop() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  /** Stands for a partition's actor. */
  private final class Host {
    private final CoordinatorTurns turns =
        new CoordinatorTurns(
            clock, loopTurns, loop::add, (delay, action) -> resting.add(action), this::onTurn);
    private boolean isStopped;

    void offer(String account, String entity, int number) {
      Runnable action =
          () -> {
            done.add(entity + number);
            clock.advanceMs(entity.startsWith("slow") ? CoordinatorTurns.TURN.toMillis() : 0);
            clock.advanceMs(entity.startsWith("huge") ? 1_000 : 0);
          };
      turns.offer(account, entity, new Work(action, () -> abandoned.add(entity + number)));
    }

    void stop() {
      isStopped = true;
      turns.abandon();
    }

    private void onTurn(String account) {
      if (!isStopped) {
        turns.next(account);
      }
    }
  }

  @Test
  void requestsWithoutAResponseTakeTheTurnsOfTheirClient() {
    assertThat(
            List.of(new ReleaseHeartbeat("g", "m", "ada"), new MemberDisconnected("g", "m", "ada")))
        .extracting(
            request -> new PartitionCoordinator.Request(request, new CoordinatorHandle()).account())
        .containsOnly("ada");
  }
}
