package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionFixture.MS;
import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.liveness.BrokerSessionCore.Due;
import dev.ritsem.broker.liveness.BrokerSessionCore.State;
import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BrokerSessionCoreTest {
  private static final ClusterTimings SAFE = ClusterTimings.of(Profile.SAFE);
  private static final long HEARTBEAT = SAFE.heartbeat().toNanos();
  private static final long SESSION = SAFE.session().toNanos();

  private long now = 70 * MS;
  private final BrokerSessionCore session = new BrokerSessionCore(broker(2), SAFE, now);

  @Test
  void repeatsTheRegistrationWithGrowingPausesUntilAResponse() {
    long first = untilNext(Due.REGISTER);
    long second = untilNext(Due.REGISTER);
    long third = untilNext(Due.REGISTER);
    assertThat(first).isZero();
    assertThat(third).isGreaterThan(second);
    for (int i = 0; i < 20; i++) {
      assertThat(untilNext(Due.REGISTER)).isLessThanOrEqualTo(1_000 * MS);
    }

    session.registered(17, now);

    assertThat(session.state()).isEqualTo(State.ACTIVE);
    assertThat(session.brokerEpoch()).isEqualTo(17);
    assertThat(untilNext(Due.HEARTBEAT)).as("at once").isZero();
  }

  @Test
  void waitsForAnEarlierIncarnationUpToATimeout() {
    refuseAsDuplicate(3 * SESSION);
    assertThat(session.state()).isEqualTo(State.REGISTERING);

    refuseAsDuplicate(2 * SESSION);

    assertThat(session.state()).isEqualTo(State.FAILED);
    assertThat(session.dueAt()).isNull();
    WireException failure = Objects.requireNonNull(session.failure());
    assertThat(failure.error()).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
    assertThat(failure).hasMessageContaining("node.id 2 is in use by another live broker");
  }

  @Test
  void failsImmediatelyWithDataOfAnotherCluster() {
    untilNext(Due.REGISTER);
    session.refused(ErrorCode.INCONSISTENT_CLUSTER_ID, "Expected cluster ID a, but got b", now);

    assertThat(session.state()).isEqualTo(State.FAILED);
    assertThat(session.failure()).hasMessage("Expected cluster ID a, but got b");
  }

  @Test
  void retriesWhenTheResultIsUnknown() {
    untilNext(Due.REGISTER);
    session.refused(ErrorCode.REQUEST_TIMED_OUT, "", now);
    assertThat(session.state()).isEqualTo(State.REGISTERING);
    untilNext(Due.REGISTER);
  }

  @Test
  void returnsTheTokenOfTheNewestResponse() {
    register();
    assertThat(session.confirmed()).isNull();
    untilNext(Due.HEARTBEAT);
    session.responded(session.number(), response(true, new HeartbeatReplyToken(1, 5)), now);
    untilNext(Due.HEARTBEAT);
    session.responded(session.number(), response(true, new HeartbeatReplyToken(1, 9)), now);
    session.responded(session.number() - 1, response(true, new HeartbeatReplyToken(1, 7)), now);

    assertThat(session.confirmed()).as("not a late one").isEqualTo(new HeartbeatReplyToken(1, 9));
  }

  @Test
  void confirmsTheFirstResponseAfterLostOnesImmediately() {
    register();
    untilNext(Due.HEARTBEAT);
    answer(false);
    untilNext(Due.HEARTBEAT);
    untilNext(Due.HEARTBEAT);
    answer(false);
    assertThat(untilNext(Due.HEARTBEAT)).isZero();
    answer(false);
    assertThat(untilNext(Due.HEARTBEAT)).isEqualTo(HEARTBEAT);
  }

  @Test
  void sendsFrequentHeartbeatsWhileItIsReadyAndFenced() {
    register();
    untilNext(Due.HEARTBEAT);
    session.ready(now);
    assertThat(untilNext(Due.HEARTBEAT)).isZero();
    answer(true);
    assertThat(session.isActive()).isFalse();
    assertThat(untilNext(Due.HEARTBEAT)).isLessThan(HEARTBEAT / 4);
    answer(false);
    assertThat(session.isActive()).isTrue();
    assertThat(untilNext(Due.HEARTBEAT)).isEqualTo(HEARTBEAT);
  }

  @Test
  void repeatsALostHeartbeatSoonWhileItIsFenced() {
    register();
    untilNext(Due.HEARTBEAT);
    assertThat(untilNext(Due.HEARTBEAT)).isLessThan(HEARTBEAT / 4);
    answer(true);
    assertThat(untilNext(Due.HEARTBEAT)).as("confirms the response").isZero();
    answer(true);
    assertThat(untilNext(Due.HEARTBEAT)).as("its logs are not open").isEqualTo(HEARTBEAT);
  }

  @Test
  void registersAgainWhenTheControllerDoesNotKnowIt() {
    register();
    session.ready(now);
    for (ErrorCode error :
        new ErrorCode[] {ErrorCode.STALE_BROKER_EPOCH, ErrorCode.BROKER_ID_NOT_REGISTERED}) {
      untilNext(Due.HEARTBEAT);
      session.responded(session.number(), response(error, false), now);
      assertThat(untilNext(Due.REGISTER)).isZero();
      session.registered(30, now);
    }
    assertThat(session.brokerEpoch()).isEqualTo(30);
    assertThat(session.isReady()).as("its logs are still open").isTrue();
  }

  @Test
  void leavesWhenItMayStopAndRepeatsThatUntilAResponse() {
    register();
    untilNext(Due.HEARTBEAT);
    session.leave(now);
    assertThat(session.isLeaving()).isTrue();
    assertThat(untilNext(Due.HEARTBEAT)).isZero();
    answer(false);
    assertThat(session.state()).as("others have to take over first").isEqualTo(State.LEAVING);
    untilNext(Due.HEARTBEAT);
    session.responded(session.number(), response(ErrorCode.NONE, true), now);

    assertThat(untilNext(Due.FENCE)).isZero();
    assertThat(untilNext(Due.FENCE)).isPositive();
    session.fenced();

    assertThat(session.state()).isEqualTo(State.LEFT);
    assertThat(session.dueAt()).isNull();
  }

  @Test
  void leavesWithoutARequestIfItNeverRegistered() {
    session.leave(now);
    assertThat(session.state()).isEqualTo(State.LEFT);
    assertThat(session.next(now)).isNull();
  }

  private void register() {
    untilNext(Due.REGISTER);
    session.registered(17, now);
  }

  private void refuseAsDuplicate(long nanos) {
    for (long end = now + nanos; now < end && session.dueAt() != null; ) {
      untilNext(Due.REGISTER);
      session.refused(ErrorCode.DUPLICATE_BROKER_REGISTRATION, "", now);
    }
  }

  /** Advances the clock until the next request is due, and checks it. */
  private long untilNext(Due expected) {
    long from = now;
    Long dueAt = Objects.requireNonNull(session.dueAt());
    if (dueAt > now) {
      assertThat(session.next(dueAt - 1)).as("not yet").isNull();
      now = dueAt;
    }
    assertThat(session.next(now)).isEqualTo(expected);
    return now - from;
  }

  private void answer(boolean fenced) {
    session.responded(session.number(), response(fenced, new HeartbeatReplyToken(1, now)), now);
  }

  private static HeartbeatResponse.FromController response(
      boolean fenced, HeartbeatReplyToken token) {
    return new HeartbeatResponse.FromController(ErrorCode.NONE, null, fenced, false, 40, token);
  }

  private static HeartbeatResponse.FromController response(
      ErrorCode error, boolean shouldShutDown) {
    @Nullable String message = error == ErrorCode.NONE ? null : "because";
    return new HeartbeatResponse.FromController(
        error, message, false, shouldShutDown, 40, new HeartbeatReplyToken(1, 1));
  }
}
