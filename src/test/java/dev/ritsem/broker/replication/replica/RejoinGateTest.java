package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejoinGateTest {
  private static final BrokerId FOLLOWER = new BrokerId(2);
  private static final long WAIT_NANOS = RejoinGate.WAIT_MAX.toNanos();

  private final RejoinGate gate = new RejoinGate();
  private int leaderEpoch;
  private int comparisons;

  @Test
  void aFollowerJoinsAfterItsComparison() {
    assertThat(admits(1, 0)).isFalse();
    assertThat(admits(1, 1)).isFalse();
    assertThat(gate.waiting(leaderEpoch, 1)).containsExactly(FOLLOWER);

    gate.letIn(List.of(FOLLOWER), 2);

    assertThat(admits(1, 2)).isTrue();
    assertThat(gate.waiting(leaderEpoch, 2)).isEmpty();
    assertThat(comparisons).isOne();
  }

  @Test
  void aComparisonCountsNeitherAfterARestartNorMuchLater() {
    admits(1, 0);
    gate.letIn(List.of(FOLLOWER), 0);
    assertThat(admits(2, 0)).isFalse();

    gate.letIn(List.of(FOLLOWER), 0);
    assertThat(admits(2, RejoinGate.OPEN_MAX.toNanos() + 1)).isFalse();
  }

  @Test
  void aFollowerIsComparedOnlyInAnEpochInWhichItHasCaughtUp() {
    admits(1, 0);
    leaderEpoch++;
    assertThat(gate.waiting(leaderEpoch, 1)).isEmpty();

    assertThat(admits(1, 1)).isFalse();

    assertThat(gate.waiting(leaderEpoch, 1)).containsExactly(FOLLOWER);
    assertThat(comparisons).isEqualTo(2);
  }

  @Test
  void theWaitIsBounded() {
    admits(1, 0);

    assertThat(admits(1, WAIT_NANOS - 1)).isFalse();
    assertThat(admits(1, WAIT_NANOS)).isTrue();
  }

  @Test
  void aFollowerThatDiffersWaitsLongerAndIsComparedAgain() {
    admits(1, 0);
    gate.hold(List.of(FOLLOWER));
    assertThat(admits(1, WAIT_NANOS)).isFalse();

    gate.turnAwayHeld();

    assertThat(admits(1, WAIT_NANOS)).isFalse();
    assertThat(comparisons).isEqualTo(2);
  }

  private boolean admits(long brokerEpoch, long nowNanos) {
    return gate.admits(FOLLOWER, brokerEpoch, leaderEpoch, nowNanos, () -> comparisons++);
  }
}
