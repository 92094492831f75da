package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.Counters.Action;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.broker.coordinator.Counters.Request;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLogs.class)
class StateMachineCoreTest {
  private final StateMachineDriver<Added, Request, Counter> driver =
      new StateMachineDriver<>("sum", Counter::new, Counters.FORMAT);

  @Test
  void aResponseWaitsUntilItsStateIsCommitted() {
    driver.holdAppends();
    Answer<Long> answer = tell(Action.ADD, 5);
    assertThat(answer.isOpen()).isTrue();
    driver.commitNext();
    assertThat(answer.response()).isEqualTo(5);
  }

  @Test
  void aReadOfUncommittedStateWaitsForTheCommit() {
    driver.holdAppends();
    tell(Action.ADD, 5);
    Answer<Long> read = tell(Action.READ, 0);
    assertThat(read.isOpen()).isTrue();
    driver.commitNext();
    assertThat(read.response()).isEqualTo(5);
  }

  @Test
  void growthThatNobodyAskedForIsTakenBackIfThereIsNoRoom() {
    assertThat(tell(Action.ADD, Counters.GROWS_FROM).isOpen()).isFalse();

    assertThat(tell(Action.ADD, 100_000).response()).isEqualTo(Counters.GROWS_FROM + 100_000);
    assertThat(tell(Action.ADD, driver.memory().limit()).refusal())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(driver.machine().total()).isEqualTo(Counters.GROWS_FROM + 100_000);
  }

  @Test
  void growthWithoutAnAppendIsDroppedIfThereIsNoRoom() {
    tell(Action.ADD, 5);
    long before = driver.memory().used();
    assertThat(tell(Action.HOLD, 100_000).response()).isEqualTo(100_000);

    assertThat(tell(Action.HOLD, driver.memory().limit()).refusal())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    assertThat(driver.memory().used()).isEqualTo(before);
    assertThat(driver.machine().total()).isEqualTo(5);
  }

  @Test
  void whatWasAskedForDoesNotCoverAsMuchAgain() {
    tell(Action.ADD, 5);

    assertThat(tell(Action.HOLD_TWICE_THE_ASKED, driver.memory().limit()).refusal())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void smallStepsWithoutAnAppendStayOnAFullNode() {
    tell(Action.ADD, 5);
    driver.memory().charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(driver.memory().limit());

    assertThat(tell(Action.HOLD, 50_000).response()).isEqualTo(50_000);
    assertThat(tell(Action.HOLD, 50_000).response()).isEqualTo(100_000);
  }

  @Test
  void smallStepsThatWereNotAskedForDoNotAddUpBeyondTheBudget() {
    tell(Action.ADD, Counters.GROWS_FROM);

    for (long asked = 0; asked < driver.memory().limit(); asked += 50_000) {
      tell(Action.ADD, 50_000);
    }

    MemoryBudget memory = driver.memory();
    assertThat(memory.used()).isGreaterThan(memory.accountLimit());
    assertThat(memory.admit("another", MemoryUse.GROUPS, 10_000)).isEmpty();
    assertThat(tell(Action.ADD, -1).response()).as("shrinking").isPositive();
  }

  @Test
  void removedStateIsChargedForAsLongAsItCanComeBack() {
    tell(Action.ADD, Counters.GROWS_FROM + 1_000_000);
    long before = driver.memory().used();
    driver.holdAppends();

    tell(Action.ADD, -1_000_000);

    assertThat(driver.memory().used()).isGreaterThanOrEqualTo(before);
    driver.commitNext();
    assertThat(driver.memory().used()).isEqualTo(before - 1_000_000);
  }

  @Test
  void savepointsPileUpOnlyWhileThereIsRoomForThem() {
    tell(Action.ADD, Counters.GROWS_FROM);
    driver.memory().charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(driver.memory().limit());
    driver.holdAppends();

    for (int i = 0; i < 100; i++) {
      tell(Action.ADD, -1);
    }

    assertThat(driver.heldAppends()).isLessThan(100);
    driver.releaseAppends();
    assertThat(tell(Action.ADD, -1).response()).isPositive();
  }

  @Test
  void aRejectedAppendRevertsAllDependentOnes() {
    driver.holdAppends();
    Answer<Long> first = tell(Action.ADD, 1);
    Answer<Long> second = tell(Action.ADD, 10);
    Answer<Long> third = tell(Action.ADD, 100);
    driver.commitNext();
    driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(first.response()).isEqualTo(1);
    assertThat(second.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(third.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(driver.machine().total()).isEqualTo(1);
    assertThat(driver.heldAppends()).isZero();
  }

  @Test
  void onlyTheRefusedRequestGetsTheErrorOfItsProducer() {
    driver.holdAppends();
    Answer<Long> ofFencedProducer = tell(Action.ADD_IN_TRANSACTION, 1);
    Answer<Long> read = tell(Action.READ, 0);
    Answer<Long> later = tell(Action.ADD, 10);
    driver.refuseNext(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(ofFencedProducer.refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(read.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(later.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void anAppendWithAnUnknownResultStaysButIsNotAcknowledged() {
    driver.holdAppends();
    Answer<Long> unknown = tell(Action.ADD, 1);
    Answer<Long> after = tell(Action.ADD, 10);
    driver.unknownNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(unknown.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    driver.commitNext();
    assertThat(after.response()).isEqualTo(11);
  }

  @Test
  void waitingRequestsAreAnsweredWhenTheStateMachineIsUnloaded() {
    driver.holdAppends();
    Answer<Long> write = tell(Action.ADD, 1);
    Answer<Long> timer = tell(Action.READ_LATER, 1_000);
    driver.reload();
    assertThat(write.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(timer.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(driver.machine().total()).isZero();
  }

  @Test
  void timersFireAtTheirTimeAndInTheirOrder() {
    Answer<Long> late = tell(Action.READ_LATER, 500);
    Answer<Long> early = tell(Action.READ_LATER, 200);
    driver.advanceMs(199);
    assertThat(early.isOpen()).isTrue();
    driver.advanceMs(1);
    assertThat(early.response()).isZero();
    assertThat(late.isOpen()).isTrue();
    tell(Action.ADD, 3);
    driver.advanceMs(10_000);
    assertThat(late.response()).isEqualTo(3);
  }

  @Test
  void aRejectionOfTheStateMachineReachesTheClientAndChangesNothing() {
    Answer<Long> refused = tell(Action.REFUSE, 0);
    assertThat(refused.refusal()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused.message()).isEqualTo("no");
    assertThat(driver.events()).isEmpty();
  }

  @Test
  void aFailedStateMachineIsRestoredFromTheLog() {
    tell(Action.ADD, 1);
    Answer<Long> waiting = tell(Action.READ_LATER, 1_000);
    Counter before = driver.machine();
    for (Action fault : List.of(Action.BREAK, Action.OVERFLOW, Action.ADD_AND_REFUSE)) {
      Answer<Long> broken = tell(fault, 10);
      assertThat(broken.refusal()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
      assertThat(driver.machine()).isNotSameAs(before);
      assertThat(driver.machine().total()).isEqualTo(1);
    }
    assertThat(waiting.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(driver.events()).containsExactly(new Added("sum", 1));
    assertThat(tell(Action.ADD, 2).response()).isEqualTo(3);
  }

  @Test
  void aFailedStateMachineKeepsItsAppendsInFlight() {
    driver.holdAppends();
    Answer<Long> before = tell(Action.ADD, 1);
    tell(Action.BREAK, 10);
    driver.releaseAppends();
    assertThat(before.response()).isEqualTo(1);
    assertThat(driver.machine().total()).isEqualTo(1);
  }

  @Test
  void aTransactionTakesEffectWithItsCommitAlsoAfterAReload() {
    tell(Action.ADD_IN_TRANSACTION, 5);
    assertThat(tell(Action.READ, 0).response()).isZero();
    driver.crash();
    driver.endTransaction(7, true);
    assertThat(tell(Action.READ, 0).response()).isEqualTo(5);
    tell(Action.ADD_IN_TRANSACTION, 5);
    driver.endTransaction(7, false);
    driver.crash();
    assertThat(tell(Action.READ, 0).response()).isEqualTo(5);
  }

  @Test
  void theStateEqualsTheLogForAllResultsOfAppends() {
    Seeds.forEach(getClass(), 200, StateMachineCoreTest::runOnce);
  }

  @Test
  void aDecisionThatRepeatsALongIdTooOftenIsRefused() {
    StateMachineDriver<Added, Request, Counter> named =
        new StateMachineDriver<>("x".repeat(32_000), Counter::new, Counters.FORMAT);

    assertThat(tell(named, Action.ADD_ONE_BY_ONE, 200_000).refusal())
        .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    assertThat(tell(named, Action.ADD_ONE_BY_ONE, 3).response()).isEqualTo(3);
  }

  @Test
  void slowTimersStayDueAfterATurn() {
    ManualClock clock = new ManualClock(0);
    var slow = new StateMachineDriver<>("slow", Counter::new, Counters.FORMAT, clock);
    slow.tell(
        new Request(
            "slow",
            Action.READ_LATER,
            1,
            Counters.onResponse(() -> clock.advanceMs(CoordinatorTurns.TURN.toMillis()))));
    Answer<Long> next = new Answer<>();
    slow.tell(new Request("slow", Action.READ_LATER, 1, next));
    clock.advanceMs(1);

    slow.timeReached();

    assertThat(next.isOpen()).isTrue();
    assertThat(slow.nextTimerInMs()).isZero();
    slow.timeReached();
    assertThat(next.response()).isZero();
  }

  private static void runOnce(long seed) {
    Random random = Seeds.random(seed);
    StateMachineDriver<Added, Request, Counter> driver =
        new StateMachineDriver<>("sum", Counter::new, Counters.FORMAT);
    driver.holdAppends();
    List<Answer<Long>> answers = new ArrayList<>();
    long acknowledged = 0;
    for (int step = 0; step < 100; step++) {
      switch (random.nextInt(6)) {
        case 0, 1 -> answers.add(tell(driver, Action.ADD, 1 + random.nextInt(9)));
        case 2 -> {
          if (driver.heldAppends() > 0) {
            driver.commitNext();
          }
        }
        case 3 -> {
          if (driver.heldAppends() > 0 && random.nextInt(4) == 0) {
            driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
          }
        }
        case 4 -> tell(driver, Action.BREAK, 1);
        default -> {
          if (random.nextInt(10) == 0) {
            driver.crash();
          }
        }
      }
      long logged = driver.events().stream().mapToLong(Added::amount).sum();
      for (Answer<Long> answer : answers) {
        if (!answer.isOpen() && answer.refusal() == null) {
          acknowledged = Math.max(acknowledged, answer.response());
        }
      }
      assertThat(acknowledged).as("acknowledged of what is logged").isLessThanOrEqualTo(logged);
      if (driver.heldAppends() == 0) {
        assertThat(driver.machine().total()).isEqualTo(logged);
      }
    }
    driver.releaseAppends();
    driver.crash();
    assertThat(driver.machine().total())
        .isEqualTo(driver.events().stream().mapToLong(Added::amount).sum());
  }

  private Answer<Long> tell(Action action, long amount) {
    return tell(driver, action, amount);
  }

  private static Answer<Long> tell(
      StateMachineDriver<Added, Request, Counter> driver, Action action, long amount) {
    Answer<Long> answer = new Answer<>();
    driver.tell(new Request("sum", action, amount, answer));
    return answer;
  }
}
