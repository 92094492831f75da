package dev.ritsem.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;

class SuspectedBrokersTest {
  private static final BrokerId BROKER = new BrokerId(2);
  private static final ClusterTimings TIMINGS = ClusterTimings.of(ClusterTimings.Profile.SAFE);

  private final ManualClock clock = new ManualClock(1_000);
  private final SuspectedBrokers silent = new SuspectedBrokers(TIMINGS, clock);

  @Test
  void aBrokerIsSuspectedFromTheEndOfItsLeaseUntilAHeartbeat() {
    silent.received(BROKER);
    clock.advanceMs(TIMINGS.lease().toMillis());
    assertThat(silent.contains(BROKER)).isFalse();
    clock.advanceMs(1);
    assertThat(silent.contains(BROKER)).isTrue();

    silent.received(BROKER);
    assertThat(silent.contains(BROKER)).isFalse();
  }

  @Test
  void aBrokerWithAClosedConnectionIsSuspectedUntilAHeartbeat() {
    silent.received(BROKER);
    silent.disconnected(BROKER);
    assertThat(silent.contains(BROKER)).isTrue();
    silent.received(BROKER);
    assertThat(silent.contains(BROKER)).isFalse();

    silent.disconnected(BROKER);
    clock.advanceMs(2 * TIMINGS.session().toMillis());
    assertThat(silent.contains(BROKER)).as("the controller did not fence it").isFalse();
  }

  @Test
  void aBrokerWithoutAnyHeartbeatIsNotSuspected() {
    assertThat(silent.contains(BROKER)).isFalse();
  }

  @Test
  void aBrokerThatOnlyThisNodeCannotReachIsSuspectedShortly() {
    silent.received(BROKER);
    clock.advanceMs(2 * TIMINGS.session().toMillis());

    assertThat(silent.contains(BROKER)).isFalse();
  }
}
