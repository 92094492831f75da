package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionFixture.MS;
import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static dev.ritsem.broker.liveness.SessionFixture.clusterOf;
import static dev.ritsem.broker.liveness.SessionFixture.epoch;
import static dev.ritsem.broker.liveness.SessionFixture.fenced;
import static dev.ritsem.broker.liveness.SessionFixture.registered;
import static dev.ritsem.broker.liveness.SessionFixture.unfenced;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.liveness.BrokerFailureDetectorCore.Fence;
import dev.ritsem.broker.liveness.BrokerFailureDetectorCore.Verdict;
import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BrokerFailureDetectorCoreTest {
  private static final ClusterTimings SAFE = ClusterTimings.of(Profile.SAFE);
  private static final long SESSION = SAFE.session().toNanos();
  private static final long HEARTBEAT = SAFE.heartbeat().toNanos();
  private static final long LOOK = BrokerFailureDetectorCore.checkInterval(SAFE);
  private static final long LIFE = 77;

  private long now = 1_000 * MS;
  private ClusterImage image = clusterOf(1, 2, 3);
  private BrokerFailureDetectorCore watch = new BrokerFailureDetectorCore(SAFE, LIFE, now);

  /** The newest token that each broker got. */
  private final Map<Integer, HeartbeatReplyToken> tokens = new HashMap<>();

  @BeforeEach
  void takeOver() {
    for (int id = 1; id <= 3; id++) {
      watch.member(100 + id, broker(id), true);
    }
    watch.imageChanged(image, now);
  }

  @Test
  void fencesOnlyTheBrokerWithoutHeartbeats() {
    run(4 * SESSION, 1, 2, 3);
    long silentFrom = now;
    List<Fence> fences = run(SESSION + HEARTBEAT, 1, 3);

    assertThat(fences).extracting(Fence::broker).containsExactly(broker(2));
    assertThat(fences.get(0).brokerEpoch()).isEqualTo(epoch(image, 2));
    assertThat(fences.get(0).reason()).startsWith("no heartbeat for");
    assertThat(now - silentFrom).isGreaterThan(SESSION);
  }

  @Test
  void waitsAFullSessionFromTheLastHeartbeat() {
    run(SESSION, 1, 2, 3);
    beat(2, 102, true, tokens.get(2));
    List<Fence> early = run(SESSION, 1, 3);
    assertThat(early).isEmpty();

    assertThat(run(3 * LOOK, 1, 3)).extracting(Fence::broker).containsExactly(broker(2));
  }

  @Test
  void knowsTheRoomOfTheBrokersThatHaveReportedIt() {
    BrokerCondition condition = new BrokerCondition(0, 0, false, Set.of(), new NodeRoom(12, 7));
    watch.received(
        new SessionHeartbeat(broker(2), epoch(image, 2), 102, 1, 0, true, false, condition, null),
        now);

    assertThat(watch.brokers(now).roomOf(broker(2))).contains(new NodeRoom(12, 7));
    assertThat(watch.brokers(now).roomOf(broker(3))).isEmpty();
  }

  @Test
  void aNewControllerGivesEachBrokerASession() {
    assertThat(run(SESSION)).isEmpty();
    assertThat(run(2 * LOOK))
        .extracting(Fence::broker)
        .containsExactly(broker(1), broker(2), broker(3));
  }

  @Test
  void aNewControllerDoesNotWaitForBrokersWithoutAMember() {
    BrokerFailureDetectorCore later = new BrokerFailureDetectorCore(SAFE, LIFE, now);
    later.member(101, broker(1), true);
    later.member(102, broker(2), false);
    later.imageChanged(image, now);

    assertThat(later.due(now + LOOK))
        .extracting(Fence::broker)
        .as("3 is not a member")
        .containsExactly(broker(3));
    assertThat(looks(later, 2 * HEARTBEAT - LOOK)).isEmpty();
    assertThat(looks(later, 2 * LOOK))
        .extracting(Fence::broker)
        .as("2 is unreachable, and silent for two heartbeats")
        .containsExactly(broker(2));
  }

  @Test
  void aNewControllerDoesNotWaitForItsUnreachablePredecessor() {
    BrokerFailureDetectorCore later = new BrokerFailureDetectorCore(SAFE, LIFE, now);
    later.member(101, broker(1), true);
    later.member(102, broker(2), false);
    later.member(103, broker(3), false);
    ClusterImage recovered = image.apply(new ControllerElected(broker(2), 7));
    later.imageChanged(recovered, now);
    later.imageChanged(recovered.apply(new ControllerElected(broker(1), 8)), now);

    assertThat(later.due(now + LOOK)).extracting(Fence::broker).containsExactly(broker(2));
  }

  @Test
  void fencesARemovedMemberImmediately() {
    run(SESSION, 1, 2, 3);
    watch.memberRemoved(103);

    List<Fence> fences = watch.due(now);

    assertThat(fences).extracting(Fence::broker).containsExactly(broker(3));
    assertThat(beat(3, 103, true, tokens.get(3)))
        .as("a late heartbeat of the removed member")
        .isEqualTo(Verdict.IGNORE);
  }

  @Test
  void fencesABrokerWhoseProcessEndedImmediatelyAndIgnoresLateHeartbeats() {
    run(SESSION, 1, 2, 3);
    long epoch = epoch(image, 2);
    watch.crashed(broker(2), epoch, now);

    List<Fence> fences = watch.due(now);
    assertThat(fences).extracting(Fence::broker).containsExactly(broker(2));
    assertThat(watch.brokers(now).alive()).containsExactlyInAnyOrder(broker(1), broker(3));
    change(fenced(image, 2));
    assertThat(heard(2, 102, epoch, true, false, tokens.get(2))).isEqualTo(Verdict.IGNORE);

    now += SESSION;
    assertThat(heard(2, 102, epoch, true, false, watch.token(now)))
        .as("it was a mistake")
        .isEqualTo(Verdict.DECIDE);
  }

  @Test
  void theEndOfAnEarlierProcessDoesNotAffectItsSuccessor() {
    run(SESSION, 1, 2, 3);
    long before = epoch(image, 2);
    change(unfenced(registered(image, 2), 2));
    watch.crashed(broker(2), before, now);

    assertThat(watch.due(now)).isEmpty();
    assertThat(heard(2, 102, epoch(image, 2), true, false, null)).isEqualTo(Verdict.RESPOND);
  }

  @Test
  void anUnreachableMemberIsFencedOnlyWithoutHeartbeats() {
    run(SESSION, 1, 2, 3);
    watch.member(102, broker(2), false);

    assertThat(run(10 * SESSION, 1, 2, 3)).isEmpty();
  }

  @Test
  void fencesABrokerThatSendsHeartbeatsButReceivesNoResponses() {
    run(2 * SESSION, 1, 2, 3);
    HeartbeatReplyToken last = tokens.get(2);
    List<Fence> fences = new ArrayList<>();
    long deafFrom = now;
    while (fences.isEmpty() && now - deafFrom < 10 * SESSION) {
      now += LOOK;
      beat(2, 102, true, last);
      tokens.put(1, answered(1));
      tokens.put(3, answered(3));
      fences.addAll(watch.due(now));
    }

    assertThat(fences).extracting(Fence::broker).containsExactly(broker(2));
    assertThat(fences.get(0).reason()).startsWith("it received no response for");
    assertThat(now - deafFrom).isLessThanOrEqualTo(SESSION + 2 * HEARTBEAT + 2 * LOOK);

    change(fenced(image, 2));
    assertThat(beat(2, 102, true, last))
        .as("it stays fenced while it is deaf")
        .isEqualTo(Verdict.RESPOND);
    assertThat(beat(2, 102, true, watch.token(now))).isEqualTo(Verdict.DECIDE);
  }

  @Test
  void theControllerUnfencesAReadyBrokerThatReceivesResponses() {
    change(fenced(image, 2));

    assertThat(beat(2, 102, true, null)).as("may be deaf").isEqualTo(Verdict.RESPOND);
    assertThat(beat(2, 102, true, new HeartbeatReplyToken(LIFE - 1, now)))
        .as("has heard another controller")
        .isEqualTo(Verdict.RESPOND);
    assertThat(beat(2, 102, false, watch.token(now))).as("not ready").isEqualTo(Verdict.RESPOND);
    assertThat(beat(2, 102, true, watch.token(now))).isEqualTo(Verdict.DECIDE);
  }

  @Test
  void decisionsAboutRegistrationsAreTheControllers() {
    assertThat(heard(2, 102, epoch(image, 2) - 1, true, false, null)).isEqualTo(Verdict.DECIDE);
    assertThat(heard(9, 109, 1, true, false, null)).isEqualTo(Verdict.DECIDE);
    assertThat(heard(2, 102, epoch(image, 2), true, true, null))
        .as("wants to stop")
        .isEqualTo(Verdict.DECIDE);
  }

  @Test
  void aPauseOfTheControllerFencesNoBroker() {
    run(2 * SESSION, 1, 2, 3);
    now += 10 * SESSION;

    assertThat(watch.due(now)).isEmpty();
    assertThat(run(SESSION + HEARTBEAT, 1, 3))
        .extracting(Fence::broker)
        .as("who is really gone is fenced a session later")
        .containsExactly(broker(2));
  }

  @Test
  void watchesANewlyRegisteredIncarnation() {
    run(SESSION, 1, 2, 3);
    watch.memberRemoved(102);
    change(unfenced(registered(image, 2), 2));
    watch.member(202, broker(2), true);
    beat(2, 202, true, null);

    assertThat(watch.due(now)).isEmpty();
    assertThat(run(SESSION + HEARTBEAT, 1, 3)).extracting(Fence::broker).containsExactly(broker(2));
  }

  @Test
  void reportsABrokerAgainIfItIsStillUnfencedASessionLater() {
    assertThat(run(5 * SESSION, 1, 3)).hasSizeGreaterThan(1).hasSizeLessThan(5);
    change(fenced(image, 2));
    assertThat(run(5 * SESSION, 1, 3)).isEmpty();
  }

  @Test
  void aBrokerIsAliveWithAMemberAndHeartbeats() {
    assertThat(watch.brokers(now).alive()).as("nobody was heard yet").isEmpty();
    run(HEARTBEAT, 1, 2, 3);
    assertThat(watch.brokers(now).alive())
        .containsExactlyInAnyOrder(broker(1), broker(2), broker(3));

    watch.memberRemoved(102);
    assertThat(watch.brokers(now).alive()).containsExactlyInAnyOrder(broker(1), broker(3));
    assertThat(watch.brokers(now + SESSION + HEARTBEAT + 1).alive()).isEmpty();
  }

  @Test
  void aLeavingBrokerMayStopWhenAllOthersKnowTheNewLeaders() {
    beatWith(1, 20);
    beatWith(3, 19);
    assertThat(watch.mayStop(broker(2), 20)).isFalse();
    beatWith(3, 20);
    assertThat(watch.mayStop(broker(2), 25))
        .as("by the image that first said so, not by every later one")
        .isTrue();

    beatWith(3, 19);
    change(fenced(image, 3));
    assertThat(watch.mayStop(broker(2), 26)).as("nobody asks a fenced broker").isTrue();
  }

  @Test
  void brokersAboutToBeFencedGetNoResponse() {
    run(SESSION + HEARTBEAT, 1, 3);
    assertThat(beat(2, 102, true, watch.token(now))).isEqualTo(Verdict.IGNORE);
    change(fenced(image, 2));
    assertThat(beat(2, 102, true, watch.token(now))).isEqualTo(Verdict.DECIDE);
  }

  @Test
  void aBrokerWithANewerImageRevealsAnotherController() {
    long newer = image.version() + 1;

    Verdict verdict =
        watch.received(heartbeat(1, 101, epoch(image, 1), true, false, null, newer), now);

    assertThat(verdict).isEqualTo(Verdict.SUPERSEDED);
  }

  @Test
  void aControllerInRecoveryIsNotSuperseded() {
    BrokerFailureDetectorCore fresh = new BrokerFailureDetectorCore(SAFE, LIFE, now);

    Verdict verdict =
        fresh.received(heartbeat(1, 101, epoch(image, 1), true, false, null, image.version()), now);

    assertThat(verdict).isEqualTo(Verdict.DECIDE);
  }

  private void beatWith(int id, long imageVersion) {
    watch.received(heartbeat(id, 100 + id, epoch(image, id), true, false, null, imageVersion), now);
  }

  private List<Fence> looks(BrokerFailureDetectorCore at, long nanos) {
    List<Fence> fences = new ArrayList<>();
    for (long end = now + nanos; now < end; now += LOOK) {
      fences.addAll(at.due(now + LOOK));
    }
    return fences;
  }

  /** Time passes; these brokers send heartbeats and get answers. */
  private List<Fence> run(long nanos, int... brokers) {
    List<Fence> fences = new ArrayList<>();
    long end = now + nanos;
    long nextBeat = now;
    while (now < end) {
      if (now >= nextBeat) {
        for (int id : brokers) {
          tokens.put(id, answered(id));
        }
        nextBeat = now + HEARTBEAT;
      }
      now += LOOK;
      fences.addAll(watch.due(now));
    }
    return fences;
  }

  private HeartbeatReplyToken answered(int id) {
    beat(id, 100 + id, true, tokens.get(id));
    return watch.token(now);
  }

  private Verdict beat(int id, long uid, boolean ready, @Nullable HeartbeatReplyToken confirmed) {
    return heard(id, uid, epoch(image, id), ready, false, confirmed);
  }

  private Verdict heard(
      int id,
      long uid,
      long epoch,
      boolean ready,
      boolean leaves,
      @Nullable HeartbeatReplyToken confirmed) {
    return watch.received(heartbeat(id, uid, epoch, ready, leaves, confirmed, 0), now);
  }

  private static SessionHeartbeat heartbeat(
      int id,
      long uid,
      long epoch,
      boolean ready,
      boolean leaves,
      @Nullable HeartbeatReplyToken confirmed,
      long imageVersion) {
    return new SessionHeartbeat(
        broker(id), epoch, uid, 1, imageVersion, ready, leaves, BrokerCondition.WELL, confirmed);
  }

  private void change(ClusterImage next) {
    image = next;
    watch.imageChanged(next, now);
  }

  @Test
  void aControllerThatHearsNoOtherNodeMovesInsteadOfFencingThem() {
    watch.replaceableOn(101);
    run(SESSION, 1, 2, 3);

    assertThat(run(SESSION + HEARTBEAT, 1)).isEmpty();
    assertThat(watch.isDeaf(now)).isFalse();
    assertThat(run(3 * HEARTBEAT, 1)).isEmpty();
    assertThat(watch.isDeaf(now)).isTrue();
  }

  @Test
  void aControllerThatIsDeafFromItsStartMovesToo() {
    for (int id = 1; id <= 3; id++) {
      watch.memberRemoved(100 + id);
      watch.member(registeredMember(id), broker(id), true);
    }
    watch.replaceableOn(registeredMember(1));

    assertThat(run(SESSION + 4 * HEARTBEAT)).isEmpty();
    assertThat(watch.isDeaf(now)).isTrue();
  }

  @Test
  void aControllerMovesIfTheOnlyOtherBrokerReachesTheVoters() {
    leaveTwoBrokers();

    for (int i = 0; i < 9; i++) {
      assertThat(run(HEARTBEAT, 1)).isEmpty();
      watch.missed(new HeartbeatUnanswered(broker(2), epoch(image, 2)), now);
    }

    assertThat(watch.isDeaf(now)).isTrue();
  }

  @Test
  void theOnlyOtherBrokerIsFencedWhenItsNoticesEnd() {
    leaveTwoBrokers();
    watch.missed(new HeartbeatUnanswered(broker(2), epoch(image, 2)), now);

    assertThat(run(SESSION + 2 * LOOK, 1)).extracting(Fence::broker).containsExactly(broker(2));
    run(4 * HEARTBEAT, 1);
    assertThat(watch.isDeaf(now)).isFalse();
  }

  @Test
  void aNoticeOfAnotherRegistrationSparesNobody() {
    leaveTwoBrokers();
    run(2 * HEARTBEAT, 1);
    watch.missed(new HeartbeatUnanswered(broker(2), epoch(image, 2) + 1), now);

    assertThat(run(SESSION - HEARTBEAT, 1)).extracting(Fence::broker).containsExactly(broker(2));
  }

  private void leaveTwoBrokers() {
    image = clusterOf(1, 2);
    watch.imageChanged(image, now);
    watch.replaceableOn(101);
    run(SESSION, 1, 2);
  }

  private long registeredMember(int id) {
    return Objects.requireNonNull(BrokersImage.of(image).find(broker(id))).memberUid();
  }

  /** As after a restart of the whole cluster. */
  @Test
  void aControllerIsNotDeafWhileTheOtherNodesHaveYetToRegister() {
    watch.replaceableOn(101);

    assertThat(run(SESSION + 4 * HEARTBEAT, 1))
        .extracting(Fence::broker)
        .containsExactly(broker(2), broker(3));
    assertThat(watch.isDeaf(now)).isFalse();
  }

  /** As when the controller's node stops, and closes its port before its logs. */
  @Test
  void oneFailedNodeDoesNotMakeADeafControllerFenceAllOthers() {
    image = clusterOf(1, 2, 3, 4, 5);
    watch.member(104, broker(4), true);
    watch.member(105, broker(5), true);
    watch.imageChanged(image, now);
    watch.replaceableOn(101);
    run(SESSION, 1, 2, 3, 4, 5);
    watch.member(104, broker(4), false);
    watch.memberRemoved(105);

    assertThat(run(SESSION + 4 * HEARTBEAT, 1))
        .extracting(Fence::broker)
        .doesNotContain(broker(2), broker(3));
    assertThat(watch.isDeaf(now)).isTrue();
  }

  @Test
  void aControllerIsNotDeafIfOneOfTwoSilentNodesIsUnreachable() {
    watch.replaceableOn(101);
    run(SESSION, 1, 2, 3);
    watch.member(103, broker(3), false);

    assertThat(run(SESSION + HEARTBEAT, 1))
        .extracting(Fence::broker)
        .containsExactly(broker(2), broker(3));
    run(3 * HEARTBEAT, 1);
    assertThat(watch.isDeaf(now)).isFalse();
  }
}
