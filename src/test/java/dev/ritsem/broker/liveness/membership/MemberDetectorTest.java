package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;

class MemberDetectorTest {
  private final ManualClock clock = new ManualClock(0);
  private final MemberDetector detector =
      new MemberDetector(
          ConfigFactory.parseString("quiet = 800 ms, silence = 2400 ms"), clock::nanoTime);

  @Test
  void aMemberWithoutHeartbeatsIsProbedAndThenUnreachable() {
    detector.heartbeat();
    clock.advanceMs(799);
    assertThat(detector.takeRequest()).isFalse();

    clock.advanceMs(1);
    assertThat(detector.takeRequest()).isTrue();
    assertThat(detector.isAvailable()).isTrue();

    runFor(1_500);
    assertThat(detector.isAvailable()).isTrue();
    runFor(100);
    assertThat(detector.isAvailable()).isFalse();

    detector.heartbeat();
    assertThat(detector.takeRequest()).isFalse();
    assertThat(detector.isAvailable()).isTrue();
  }

  @Test
  void aQuietMemberIsNotFloodedWithRequests() {
    detector.heartbeat();
    runFor(800);
    assertThat(detector.takeRequest()).isTrue();

    runFor(300);
    assertThat(detector.takeRequest()).isFalse();
    runFor(100);
    assertThat(detector.takeRequest()).isTrue();
  }

  @Test
  void aPauseOfThisProcessIsNotTheSilenceOfTheMember() {
    detector.heartbeat();
    clock.advanceMs(30_000);
    assertThat(detector.isAvailable()).isTrue();
    assertThat(detector.takeRequest()).isTrue();

    runFor(1_600);
    assertThat(detector.isAvailable()).isFalse();
  }

  @Test
  void aMemberWithoutAnyHeartbeatIsNotUnreachable() {
    clock.advanceMs(10_000);
    assertThat(detector.isMonitoring()).isFalse();
    assertThat(detector.takeRequest()).isFalse();
    assertThat(detector.isAvailable()).isTrue();
  }

  @Test
  void anEndedMemberIsUnreachableUntilAHeartbeat() {
    detector.heartbeat();
    detector.end();
    assertThat(detector.isAvailable()).isFalse();

    detector.heartbeat();
    assertThat(detector.isAvailable()).isTrue();
  }

  /** Advances the time while this process checks the member. */
  private void runFor(int ms) {
    for (int elapsed = 0; elapsed < ms; elapsed += 100) {
      clock.advanceMs(100);
      var _ = detector.isAvailable();
    }
  }
}
