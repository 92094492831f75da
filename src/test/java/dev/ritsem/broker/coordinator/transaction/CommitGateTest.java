package dev.ritsem.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommitGateTest {
  private final List<Runnable> polls = new ArrayList<>();
  private final List<Runnable> expiries = new ArrayList<>();
  private final List<ResponseCallback<String>> passed = new ArrayList<>();
  private boolean writesMarkers;
  private final CommitGate gate =
      new CommitGate(
          (delayMs, task) -> (delayMs == CommitGate.HOLD_MS_MAX ? expiries : polls).add(task),
          () -> CompletableFuture.completedFuture(writesMarkers));

  private void commit() {
    gate.pass(
        new ResponseCallback<String>() {
          @Override
          public void send(String response) {}

          @Override
          public void refuse(ErrorCode error, @Nullable String message) {}
        },
        passed::add);
  }

  @Test
  void aHoldWaitsForDecisionsAndThenForTheirMarkers() {
    commit();
    CompletionStage<Void> held = gate.hold(1);
    writesMarkers = true;
    passed.getFirst().send("decided");
    passed.getFirst().refuse(ErrorCode.NOT_COORDINATOR, "only the first call counts");
    polls.removeFirst().run();
    assertThat(held).isNotDone();

    writesMarkers = false;
    polls.removeFirst().run();
    assertThat(held).isCompleted();
  }

  @Test
  void commitsWaitUntilTheirHoldIsReleased() {
    assertThat(gate.hold(1)).isCompleted();
    commit();
    assertThat(gate.release(2)).isFalse();
    assertThat(passed).isEmpty();

    assertThat(gate.release(1)).isTrue();
    assertThat(passed).hasSize(1);
  }

  @Test
  void noCommitWaitsForMoreThanOneHold() {
    var _ = gate.hold(1);
    commit();
    assertThat(gate.hold(2)).isCompletedExceptionally();

    expiries.removeFirst().run();
    assertThat(passed).hasSize(1);
    assertThat(gate.release(1)).isFalse();
    assertThat(gate.hold(3)).isNotDone();
  }

  @Test
  void theTimerOfAnEarlierHoldDoesNotEndALaterOne() {
    var _ = gate.hold(1);
    assertThat(gate.release(1)).isTrue();
    var _ = gate.hold(1);

    expiries.removeFirst().run();
    assertThat(gate.release(1)).isTrue();
  }
}
