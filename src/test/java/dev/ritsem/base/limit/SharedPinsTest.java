package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import org.junit.jupiter.api.Test;

class SharedPinsTest {
  private final SharedBudget<String> budget = new MemoryBudget(100_000_000).transients();
  private final SharedPins<Integer, String> pins = new SharedPins<>(budget);
  private final SharedPins<Integer, String>.Holder ada = pins.newHolder("ada");
  private final SharedPins<Integer, String>.Holder bob = pins.newHolder("bob");

  @Test
  void theOldestHolderPaysForAll() {
    assertThat(ada.hold(1, "first", 9_000_000)).isEqualTo("first");
    budget.limitTo(0);
    assertThat(bob.hold(1, "copy", 9_000_000)).isEqualTo("first");
    assertThat(budget.byOwner()).containsExactly(entry("ada", 9_000_000L));

    ada.close();
    assertThat(budget.byOwner()).containsExactly(entry("bob", 9_000_000L));

    bob.close();
    assertThat(budget.used()).isZero();
    assertThat(pins.find(1)).isNull();
  }

  @Test
  void largeValuesLeaveTheReserveToOrdinaryOnes() {
    var _ = budget.pin("eve", 80_000_000);

    assertThatThrownBy(() -> bob.hold(1, "large", 3_000_000))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
    assertThat(ada.hold(2, "ordinary", 2_000_000)).isEqualTo("ordinary");
  }

  @Test
  void aLittleIsNeverRefused() {
    budget.limitTo(0);

    assertThat(ada.hold(1, "small", 200_000)).isEqualTo("small");
    assertThatThrownBy(() -> ada.hold(2, "another", 200_000))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @Test
  void aForgottenValueStaysPinnedBesideItsSuccessor() {
    assertThat(ada.hold(1, "old", 1_000)).isEqualTo("old");
    pins.forgetIf(1, "old"::equals);

    assertThat(bob.hold(1, "new", 2_000)).isEqualTo("new");
    assertThat(budget.used()).isEqualTo(3_000);
    ada.close();
    assertThat(pins.find(1)).isEqualTo("new");
  }
}
