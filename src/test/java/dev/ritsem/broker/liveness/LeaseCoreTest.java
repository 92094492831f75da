package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionFixture.MS;
import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseCoreTest {
  private static final ClusterTimings SAFE = ClusterTimings.of(Profile.SAFE);
  private static final long LEASE = SAFE.lease().toNanos();
  private static final long START = -5 * MS;

  private final LeaseCore lease =
      new LeaseCore(List.of(broker(1), broker(2), broker(3)), SAFE, START);
  private long now = START;

  @Test
  void requiresAResponseOfTheControllerAndItsImage() {
    respond(2, 1, 10, false);
    assertThat(held()).isFalse();

    lease.controllerResponded(now, 12, now);
    assertThat(held()).isFalse();

    lease.followed(11, 1, now);
    assertThat(held()).isFalse();

    lease.followed(12, 1, now);
    assertThat(held()).isTrue();
  }

  @Test
  void startsWhenTheHeartbeatWasSent() {
    hold();
    long sentAt = now;
    respond(1, 1, 12, false);
    now += 700 * MS;

    lease.voterResponded(sentAt, new VoterStatus(broker(2), 1, 12, false), now);

    assertThat(lease.heldUntil(now)).isEqualTo(sentAt + LEASE);
  }

  @Test
  void requiresTheResponsesOfAMajority() {
    hold();
    now += LEASE - 1;
    respond(1, 1, 12, false);
    assertThat(held()).isTrue();
    now += 1;
    assertThat(held()).as("one of three voters").isFalse();
  }

  @Test
  void otherVotersDecideWhenTheyAreNamed() {
    hold();
    respond(1, 1, 12, false);
    respond(2, 1, 12, false);
    assertThat(held()).isTrue();
    lease.votersAre(List.of(broker(1), broker(2), broker(3), broker(4)), now);
    assertThat(held()).as("two of four").isFalse();

    lease.votersAre(List.of(broker(1), broker(2), broker(4)), now);
    assertThat(held()).as("only the controller can restore it").isFalse();
    lease.controllerResponded(now, 12, now);
    assertThat(held()).as("two of three").isTrue();
  }

  @Test
  void endsImmediatelyWhenAMajorityOfProcessesHasEnded() {
    hold();
    respond(2, 1, 12, false);
    respond(3, 1, 12, false);
    lease.voterCrashed(broker(2), now);
    assertThat(held()).isTrue();

    lease.voterCrashed(broker(3), now);
    assertThat(held()).isFalse();
  }

  @Test
  void survivesAFailoverOfTheController() {
    hold();
    for (int i = 0; i < 100; i++) {
      now += 400 * MS;
      respond(3, 2, 50, false);
      assertThat(held()).isTrue();
    }
  }

  @Test
  void cannotBeRestoredByVotersAlone() {
    hold();
    long beforeTheGap = now;
    now += LEASE;
    respond(2, 1, 12, false);
    assertThat(held()).isFalse();

    lease.controllerResponded(beforeTheGap, 12, now);
    assertThat(held()).as("the heartbeat was sent before the expiry").isFalse();

    lease.controllerResponded(now, 20, now);
    assertThat(held()).as("what happened meanwhile is not known here yet").isFalse();

    lease.followed(20, 1, now);
    assertThat(held()).isTrue();
  }

  @Test
  void isExpiredAfterAPauseBeforePendingResponsesAreProcessed() {
    hold();
    long sentAt = now;
    now += Duration.ofSeconds(15).toNanos();

    lease.voterResponded(sentAt, new VoterStatus(broker(2), 1, 12, false), now);

    assertThat(held()).isFalse();
    assertThat(lease.isExpired()).isTrue();
  }

  @Test
  void lapsesWhenAVoterHasSeenThisBrokerFenced() {
    hold();
    respond(2, 1, 13, true);
    assertThat(held()).isFalse();

    lease.controllerResponded(now, 12, now);
    assertThat(held()).as("an answer from before the fencing").isFalse();

    lease.followed(13, 1, now);
    assertThat(held()).isTrue();
  }

  @Test
  void acceptsVotersWithOlderImages() {
    hold();
    respond(2, 1, 11, true);
    assertThat(held()).isTrue();
  }

  @Test
  void ignoresAControllerThatAVoterKnowsToBeReplaced() {
    now += LEASE;
    respond(2, 7, 12, false);
    lease.controllerResponded(now, 12, now);
    lease.followed(12, 6, now);
    assertThat(held()).isFalse();

    lease.followed(13, 7, now);
    assertThat(held()).isTrue();
  }

  @Test
  void ignoresResponsesOfBrokersThatAreNoVoters() {
    hold();
    now += LEASE - 1;
    respond(4, 99, 99, true);
    assertThat(held()).isTrue();
    now += 1;
    assertThat(held()).isFalse();
  }

  @Test
  void timingsUnderWhichALeaseOutlastsASessionAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new ClusterTimings(
                Profile.SAFE,
                Duration.ofMillis(500),
                Duration.ofMillis(2_000),
                Duration.ofMillis(1_501)));
  }

  private void hold() {
    lease.followed(12, 1, now);
    respond(2, 1, 12, false);
    lease.controllerResponded(now, 12, now);
    assertThat(held()).isTrue();
  }

  /** Broker 1, which has the lease, is a voter too. */
  private void respond(int voter, int controllerEpoch, long version, boolean fenced) {
    lease.voterResponded(now, new VoterStatus(broker(1), 1, 1, false), now);
    lease.voterResponded(
        now, new VoterStatus(broker(voter), controllerEpoch, version, fenced), now);
  }

  private boolean held() {
    return lease.heldUntil(now) - now > 0;
  }
}
