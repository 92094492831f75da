package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimiterTest {
  private final Limiter<String> limiter = new Limiter<>();

  @Test
  void anOwnerAtItsLimitLeavesRoomForOthers() {
    assertThat(limiter.tryAcquire("ada", 5, 10, 5)).isTrue();
    assertThat(limiter.tryAcquire("ada", 1, 10, 5)).isFalse();
    assertThat(limiter.tryAcquire("bob", 5, 10, 5)).isTrue();
    assertThat(limiter.tryAcquire("eve", 1, 10, 5)).isFalse();

    limiter.release("ada", 2);
    assertThat(limiter.tryAcquire("eve", 1, 10, 5)).isTrue();
    assertThat(limiter.heldBy("ada")).isEqualTo(3);
    assertThat(limiter.total()).isEqualTo(9);
  }

  @Test
  void waitingCallsAreAdmittedInOrder() {
    List<String> admitted = new ArrayList<>();
    for (String call : List.of("a1", "a2", "a3", "b1")) {
      var _ =
          limiter
              .acquireWhenFree(call.substring(0, 1), 1, Runnable::run)
              .thenRun(() -> admitted.add(call));
    }
    limiter.release("b", 1);
    assertThat(admitted).containsExactly("a1", "b1");

    limiter.release("a", 1);
    assertThat(admitted).containsExactly("a1", "b1", "a2");
    limiter.release("a", 1);
    limiter.release("a", 1);
    assertThat(admitted).endsWith("a3");
    assertThat(limiter.total()).isZero();
  }

  @Test
  void aWithdrawnCallAcquiresNothing() {
    Limiter<String> calls = new Limiter<>();
    StringBuilder admitted = new StringBuilder();
    Runnable first = () -> admitted.append("a");
    Runnable second = () -> admitted.append("b");
    calls.runWhenFree("eve", 1, first);
    calls.runWhenFree("eve", 1, second);
    calls.runWhenFree("eve", 1, () -> admitted.append("c"));

    assertThat(calls.withdraw("eve", 1, first)).isFalse();
    assertThat(calls.withdraw("eve", 1, second)).isTrue();
    calls.release("eve", 1);

    assertThat(admitted).hasToString("ac");
    assertThat(calls.heldBy("eve")).isOne();
  }
}
