package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import org.junit.jupiter.api.Test;

class EntityMemoryTest {
  private static final long LIMIT = 1_000_000;
  private static final long STEP = 1_000;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);
  private final EntityMemory entity = new EntityMemory(budget, MemoryUse.GROUPS, "g");

  @Test
  void twoUsersDoNotStaySmallByTakingTurns() {
    for (int i = 1; i * STEP < 2 * LIMIT && entity.admitsInUse("user" + i % 2, STEP); i++) {
      entity.resize(i * STEP);
    }

    assertThat(budget.admit("another", MemoryUse.GROUPS, STEP)).isEmpty();
  }

  @Test
  void theOwnerPaysForWhatTheNodeAdds() {
    entity.require("mallory", STEP, /* exists= */ false);
    entity.resize(budget.accountLimit());

    assertThatThrownBy(() -> entity.require(MemoryBudget.NODE, STEP, /* exists= */ true))
        .isInstanceOf(WireException.class);
  }

  /** As after a failover, when the node holds more than it would have admitted. */
  @Test
  void anEntityOfASmallUserGrowsWhenThereIsNoRoomForNewOnes() {
    entity.resize(STEP);
    budget.charge("mallory", MemoryUse.GROUPS).resize(LIMIT / 5 * 4);
    budget.coordinatorsHave(3);
    for (int user = 0; user < 8; user++) {
      budget.charge("small-" + user, MemoryUse.PRODUCERS).resize(LIMIT / 100);
    }

    assertThatThrownBy(() -> entity.require("alice", STEP, /* exists= */ false))
        .isInstanceOf(WireException.class);
    assertThat(entity.admits("alice", STEP)).isTrue();
    entity.require("alice", STEP, /* exists= */ true);
    assertThat(entity.admits("mallory", STEP)).isFalse();
  }

  @Test
  void twoEntitiesThatGrowAtOnceDoNotGetTheSameRoom() {
    EntityMemory other = new EntityMemory(budget, MemoryUse.GROUPS, "h");
    long most = budget.accountLimit() / 4 * 3;

    assertThat(entity.admits("mallory", most)).isTrue();
    assertThat(entity.admits("mallory", most)).as("asked again").isTrue();
    assertThat(other.admits("mallory", most)).isFalse();

    entity.resize(STEP);
    assertThat(other.admits("mallory", most)).as("the first has not used it").isTrue();
  }

  @Test
  void manySmallUsersStayWithinTheBudget() {
    for (int i = 0; i < 100; i++) {
      EntityMemory one = new EntityMemory(budget, MemoryUse.GROUPS, "g");
      if (one.admitsInUse("user" + i, 15 * STEP)) {
        one.resize(14 * STEP);
      }
    }

    assertThat(budget.used()).isLessThanOrEqualTo(LIMIT);
  }
}
