package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import org.junit.jupiter.api.Test;

class PendingDecisionsTest {
  private static final BrokerId BROKER = new BrokerId(1);
  private static final long PATIENCE = PendingDecisions.PATIENCE.toNanos();

  private final PendingDecisions pending = new PendingDecisions();

  @Test
  void aBrokersNextHeartbeatWaitsForTheDecision() {
    assertThat(pending.tryBegin(BROKER, 0)).isTrue();
    assertThat(pending.tryBegin(BROKER, 1)).isFalse();
    assertThat(pending.tryBegin(new BrokerId(2), 1)).isTrue();

    pending.end(BROKER, 0);

    assertThat(pending.tryBegin(BROKER, 2)).isTrue();
  }

  @Test
  void aLateDecisionDoesNotEndTheWaitForItsRepetition() {
    pending.tryBegin(BROKER, 0);
    assertThat(pending.tryBegin(BROKER, PATIENCE)).isTrue();

    pending.end(BROKER, 0);

    assertThat(pending.tryBegin(BROKER, PATIENCE + 1)).isFalse();
  }
}
