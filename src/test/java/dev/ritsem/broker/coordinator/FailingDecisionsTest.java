package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.coordinator.Counters.Request;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.testing.QuietLogs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Decisions that no client has asked for, and that fail each time. */
@ExtendWith(QuietLogs.class)
class FailingDecisionsTest {
  private static final String ID = "x".repeat(32_000);
  private static final long SESSION_MS = 12_000;

  private final List<String> fired = new ArrayList<>();
  private final StateMachineDriver<Added, Request, Repeating> driver =
      new StateMachineDriver<>(ID, id -> new Repeating(), Counters.FORMAT);
  private boolean isTooLarge;
  private boolean failsOnTopics;

  @Test
  void aTimerThatThrowsPausesAndSessionsStillEnd() {
    driver.advanceMs(SESSION_MS);

    assertThat(fired).containsExactly("work", "work", "work", "session");
  }

  @Test
  void aTimerThatAppendsTooMuchIsRefusedAndPauses() {
    isTooLarge = true;
    Repeating before = driver.machine();

    driver.advanceMs(SESSION_MS);

    assertThat(fired).containsExactly("work", "work", "work", "session");
    assertThat(driver.machine()).isSameAs(before);
    assertThat(driver.events()).isEmpty();
  }

  @Test
  void aChangeOfTopicsThatAlwaysThrowsStopsNeitherThePartitionNorSessions() {
    failsOnTopics = true;
    driver.advanceMs(SESSION_MS - 1);

    driver.topics(ClusterImage.EMPTY);
    driver.advanceMs(1);

    assertThat(fired).contains("session");
    assertThat(driver.events()).isEmpty();
  }

  /** Asks for its work again at once after each load and rollback. */
  private final class Repeating implements CoordinatorStateMachine<Added, Request> {
    @Override
    public void timer(String name, long nowMs, StateMachineOutput<Added> output) {
      fired.add(name);
      if (name.equals("session")) {
        return;
      }
      if (!isTooLarge) {
        throw new IllegalStateException("broken on purpose");
      }
      for (int i = 0; i < 1_100; i++) {
        output.append(new Added(ID, 1));
      }
    }

    @Override
    public void loaded(long nowMs, StateMachineOutput<Added> output) {
      output.schedule("session", SESSION_MS);
      if (fired.size() < 10) {
        output.schedule("work", 0);
      }
    }

    @Override
    public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<Added> output) {
      if (failsOnTopics) {
        output.append(new Added(ID, 1));
        throw new IllegalStateException("broken on purpose");
      }
    }

    @Override
    public void rollBack(
        Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<Added> output) {
      loaded(nowMs, output);
    }

    @Override
    public void handle(Request request, long nowMs, StateMachineOutput<Added> output) {}

    @Override
    public void replay(Added event, long producerId) {}

    @Override
    public void transactionEnded(long producerId, boolean committed) {}

    @Override
    public Object savepoint() {
      return ID;
    }

    @Override
    public void unloaded() {}

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    public boolean isEmpty() {
      return false;
    }
  }
}
