package dev.ritsem.broker.coordinator.group;

import static dev.ritsem.broker.coordinator.group.GroupDriver.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.Answer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A commit whose append has an unknown result may be lost in a failover, so no consumer may see it
 * before it is replicated.
 */
class UnconfirmedOffsetsTest {
  private static final ErrorCode RETRY = ErrorCode.COORDINATOR_NOT_AVAILABLE;

  private final GroupDriver group = new GroupDriver();

  @BeforeEach
  void commitAndLeaveTheNextCommitOpen() {
    group.commit("t", 0, 1);
    group.driver.holdAppends();
    group.commit("t", 0, 2);
  }

  @Test
  void aFetchWaitsForAnAppendThatConfirmsTheCommit() {
    group.driver.unknownNext(RETRY);

    Answer<?> refused = group.fetch(null, false);
    assertThat(refused.isOpen()).isTrue();
    group.driver.refuseNext(RETRY);
    assertThat(refused.refusal()).isEqualTo(RETRY);

    Answer<?> confirmed = group.fetch(null, false);
    assertThat(confirmed.isOpen()).isTrue();
    group.driver.commitNext();
    assertThat(confirmed.isOpen()).isFalse();
    assertThat(group.offsets().toString()).isEqualTo("{t-0=2}");
  }

  @Test
  void aLaterCommitThatIsTakenBackDoesNotHideTheDoubt() {
    group.driver.memory().heapIsNearlyFull(true);
    group.driver.memory().charge(MemoryBudget.NODE, MemoryUse.GROUPS).resize(100 << 20);
    assertThat(group.commitInTransaction(7, at("t", 0, 5)).response()).containsExactly(RETRY);

    group.driver.unknownNext(RETRY);

    assertThat(group.fetch(null, false).isOpen()).isTrue();
  }

  @Test
  void aLaterCommitConfirmsIt() {
    group.driver.unknownNext(RETRY);
    group.commit("t", 1, 3);
    group.driver.commitNext();

    assertThat(group.offsets().toString()).isEqualTo("{t-0=2, t-1=3}");
  }

  @Test
  void theConfirmationDoesNotOverrideAnOpenTransaction() {
    group.driver.unknownNext(RETRY);
    group.commitInTransaction(7, at("t", 0, 5));
    group.driver.releaseAppends();

    assertThat(group.fetch(null, false).refusal()).isEqualTo(RETRY);
    group.driver.endTransaction(7, true);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=5}");
  }

  @Test
  void aRefusedCommitDoesNotDelayAFetch() {
    group.driver.refuseNext(RETRY);

    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");
  }
}
