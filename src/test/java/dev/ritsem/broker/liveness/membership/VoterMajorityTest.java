package dev.ritsem.broker.liveness.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.Reachability;
import akka.cluster.UniqueAddress;
import akka.util.Version;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.akkainternal.VoterMajority;
import dev.ritsem.broker.liveness.ClusterRoles;
import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

/** Decisions of the first of three voters. */
class VoterMajorityTest {
  private static final UniqueAddress SELF = address(1);
  private static final UniqueAddress SECOND = address(2);
  private static final UniqueAddress THIRD = address(3);

  /** Has no vote. */
  private static final UniqueAddress FOURTH = address(4);

  private static final UniqueAddress FIFTH = address(5);

  private static final int STABLE_MS = 1_000;
  private static final int BUSY_MS = 10_000;
  private static final int STARTING_MS = 30_000;
  private static final int TIMEOUT_MS = 60_000;

  /** Empty until they are known. */
  private Set<BrokerId> voters = Set.of();

  private boolean isStarting;

  private final ManualClock clock = new ManualClock(0);
  private final Set<Address> ended = new HashSet<>();
  private final Set<UniqueAddress> lost = new HashSet<>();
  private final VoterMajority majority =
      new VoterMajority(
          "default", SELF, DowningByMajority.ROLES, () -> voters, delay(SELF, TIMEOUT_MS));

  @BeforeEach
  void join() {
    for (UniqueAddress voter : Set.of(SELF, SECOND, THIRD)) {
      majority.add(member(voter, MemberStatus.up()));
    }
  }

  @Test
  void anUnreachableMemberIsDownedOnce() {
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(Reachability.empty().unreachable(SELF, THIRD));
    clock.advanceMs(TIMEOUT_MS);
    assertThat(unreachable()).containsExactly(THIRD);
    assertThat(downed()).containsExactly(THIRD);

    majority.addUnreachable(member(THIRD, MemberStatus.down()));
    assertThat(unreachable()).as("what is left to decide").isEmpty();
  }

  @Test
  void membersThatLostOnlyEachOtherStay() {
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty().unreachable(SECOND, THIRD).unreachable(THIRD, SECOND));
    clock.advanceMs(TIMEOUT_MS);

    assertThat(downed()).isEmpty();
    assertThat(unreachable()).isEmpty();
  }

  @Test
  void aMemberWithoutAMajorityDownsItself() {
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty().unreachable(SELF, SECOND).unreachable(SELF, THIRD));

    assertThat(downed()).containsExactly(SELF);
    assertThat(unreachable()).containsExactlyInAnyOrder(SECOND, THIRD);
  }

  @Test
  void aStarvedMemberWithoutAVoteIsDownedAlone() {
    majority.add(broker(FOURTH));
    majority.addUnreachable(broker(FOURTH));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty().unreachable(THIRD, FOURTH).unreachable(FOURTH, SECOND));
    clock.advanceMs(TIMEOUT_MS);

    assertThat(downed()).containsExactly(FOURTH);
    assertThat(unreachable()).containsExactly(FOURTH);
  }

  @Test
  void whatOnlyAMemberWithoutAVoteMissesStays() {
    majority.add(broker(FOURTH));
    majority.setReachability(
        Reachability.empty().unreachable(FOURTH, SECOND).unreachable(FOURTH, THIRD));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    clock.advanceMs(TIMEOUT_MS);
    assertThat(downed()).isEmpty();
    assertThat(unreachable()).isEmpty();

    majority.setReachability(
        Reachability.empty().unreachable(FOURTH, SECOND).unreachable(SELF, SECOND));
    assertThat(downed()).as("a voter misses it, too").containsExactly(SECOND);
  }

  @Test
  void aStarvedVoterIsDownedAlone() {
    UniqueAddress starved = address(5);
    majority.add(member(FOURTH, MemberStatus.up()));
    majority.add(member(starved, MemberStatus.up()));
    for (UniqueAddress missed : Set.of(SECOND, THIRD, FOURTH, starved)) {
      majority.addUnreachable(member(missed, MemberStatus.up()));
    }
    Reachability reports =
        Reachability.empty()
            .unreachable(SECOND, starved)
            .unreachable(FOURTH, starved)
            .unreachable(starved, SECOND)
            .unreachable(starved, THIRD)
            .unreachable(starved, FOURTH);
    majority.setReachability(reports);
    assertThat(downed()).containsExactly(starved);

    majority.addUnreachable(member(starved, MemberStatus.down()));
    majority.setReachability(reports);
    assertThat(downed()).isSubsetOf(starved);
    assertThat(unreachable()).as("what is left to decide").isEmpty();
  }

  @Test
  void whatADownedVoterReportedIsForgotten() {
    majority.addUnreachable(member(THIRD, MemberStatus.down()));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.setReachability(Reachability.empty().unreachable(THIRD, SECOND));

    assertThat(downed()).isEmpty();
  }

  @Test
  void aStarvedMemberDownsNobodyElse() {
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty()
            .unreachable(SELF, SECOND)
            .unreachable(SELF, THIRD)
            .unreachable(SECOND, SELF));

    assertThat(downed()).containsExactly(SELF);
  }

  @Test
  void manyStarvedMembersWithoutAVoteDownNoVoter() {
    Reachability missed = Reachability.empty();
    for (int number = 4; number < 9; number++) {
      majority.add(broker(address(number)));
      missed = missed.unreachable(address(number), THIRD);
    }
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(missed);

    assertThat(downed()).isEmpty();
  }

  @Test
  void aMemberThatWasOnceMissedDownsItselfAfterAPause() {
    missSelfForAMoment();

    miss(SECOND, THIRD);

    assertThat(unreachable()).containsExactlyInAnyOrder(SECOND, THIRD);
    assertThat(downed()).containsExactly(SELF);
  }

  @Test
  void aMemberThatWasOnceMissedStillCountsForTheMajority() {
    missSelfForAMoment();
    assertThat(downed()).isEmpty();

    miss(THIRD);

    assertThat(downed()).containsExactly(THIRD);
  }

  @Test
  void spareControllersMakeNoMajority() {
    votersAre(SELF, SECOND, THIRD);
    majority.add(member(FOURTH, MemberStatus.up()));
    majority.add(member(FIFTH, MemberStatus.up()));

    miss(Set.of(SELF, FOURTH, FIFTH), SECOND, THIRD);

    assertThat(downed()).containsExactlyInAnyOrder(SELF, FOURTH, FIFTH);
  }

  @Test
  void theCurrentVotersDecide() {
    majority.add(member(FOURTH, MemberStatus.up()));
    majority.add(member(FIFTH, MemberStatus.up()));
    votersAre(SELF, SECOND, THIRD);
    miss(Set.of(SELF, SECOND), THIRD, FOURTH, FIFTH);
    assertThat(downed()).containsExactlyInAnyOrder(THIRD, FOURTH, FIFTH);

    votersAre(SELF, THIRD, FOURTH);

    assertThat(downed()).containsExactlyInAnyOrder(SELF, SECOND);
  }

  @Test
  void whatOnlyASpareControllerMissesStays() {
    votersAre(SELF, SECOND, THIRD);
    majority.add(member(FOURTH, MemberStatus.up()));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.setReachability(Reachability.empty().unreachable(FOURTH, SECOND));

    assertThat(downed()).isEmpty();
  }

  @Test
  void aSilentMemberRemainsUntilTheTimeout() {
    miss(THIRD);
    clock.advanceMs(TIMEOUT_MS - 1);
    assertThat(downedNow()).isEmpty();

    clock.advanceMs(1);
    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void theTimeoutStartsAgainAfterAMemberWasReachable() {
    miss(THIRD);
    clock.advanceMs(TIMEOUT_MS - 1);
    majority.addReachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(Reachability.empty());

    miss(THIRD);
    clock.advanceMs(TIMEOUT_MS - 1);
    assertThat(downedNow()).isEmpty();
  }

  @Test
  void aMemberWhoseProcessHasEndedIsDownedAtOnce() {
    ended.add(THIRD.address());
    miss(THIRD);

    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void aCrashRemovesASlowMemberOnlyWhenTheCrashedNodeReturns() {
    majority.add(broker(FOURTH));
    ended.add(FOURTH.address());
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.addUnreachable(broker(FOURTH));
    majority.setReachability(
        Reachability.empty().unreachable(SELF, THIRD).unreachable(SELF, FOURTH));
    assertThat(downedNow()).isEmpty();

    // Akka downs a member when its next incarnation asks to join.
    majority.addUnreachable(broker(FOURTH).copy(MemberStatus.down()));
    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void aSilentMemberBlocksAJoinOnlyAsLongAsItMayBeBusy() {
    miss(THIRD);
    majority.add(member(FOURTH, MemberStatus.joining(), Set.of("dc-default")));
    clock.advanceMs(BUSY_MS - 1);
    assertThat(downedNow()).isEmpty();
    assertThat(lost).containsExactly(THIRD);

    clock.advanceMs(1);
    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void aMemberInTheMinorityWaitsWhileTheClusterForms() {
    majority.add(member(FOURTH, MemberStatus.weaklyUp(), Set.of("dc-default")));
    miss(SECOND, THIRD);
    clock.advanceMs(BUSY_MS - 1);
    assertThat(downedNow()).isEmpty();
    assertThat(lost).as("it appoints no controller").isEmpty();

    clock.advanceMs(1);
    assertThat(downedNow()).contains(SELF);
  }

  @Test
  void aStartingNodeIsInNoHurryToDownItself() {
    isStarting = true;
    miss(SECOND, THIRD);
    clock.advanceMs(STARTING_MS - 1);
    assertThat(downedNow()).isEmpty();

    clock.advanceMs(1);
    assertThat(downedNow()).containsExactly(SELF);
  }

  @Test
  void aStartingNodeDoesNotDownSlowMembersForAnotherOnesRemoval() {
    isStarting = true;
    majority.add(broker(FOURTH).copy(MemberStatus.down()));
    miss(THIRD);
    clock.advanceMs(STARTING_MS - 1);
    assertThat(downedNow()).isEmpty();
    assertThat(lost).containsExactly(THIRD);

    ended.add(THIRD.address());
    assertThat(downedNow()).containsExactly(THIRD);
  }

  /** The reports of five nodes that have started together on two processors. */
  @Test
  void contradictoryReportsDownNoMemberBeforeTheTimeout() {
    majority.add(member(FOURTH, MemberStatus.up()));
    majority.add(member(FIFTH, MemberStatus.up()));
    for (UniqueAddress missed : Set.of(SECOND, THIRD, FOURTH)) {
      majority.addUnreachable(member(missed, MemberStatus.up()));
    }
    majority.setReachability(
        Reachability.empty()
            .unreachable(SELF, THIRD)
            .unreachable(THIRD, SECOND)
            .unreachable(THIRD, FOURTH)
            .unreachable(FIFTH, FOURTH));
    majority.setSeenBy(
        CollectionConverters.asScala(Set.of(SELF.address(), SECOND.address(), FIFTH.address()))
            .toSet());
    assertThatIllegalStateException().isThrownBy(this::downed);

    clock.advanceMs(TIMEOUT_MS - 1);
    assertThat(unreachable()).isEmpty();

    clock.advanceMs(1);
    assertThat(unreachable()).isNotEmpty();
  }

  @Test
  void aSilentMemberDoesNotBlockALeave() {
    majority.add(broker(FOURTH));
    miss(THIRD);
    majority.add(broker(FOURTH).copy(MemberStatus.leaving()));

    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void theOldestVoterIsLostAfterASecondButRemainsAMember() {
    miss(SECOND);
    majority.addUnreachable(withAge(member(SECOND, MemberStatus.up()), 0));
    clock.advanceMs(STABLE_MS - 1);
    assertThat(downedNow()).isEmpty();
    assertThat(lost).isEmpty();

    clock.advanceMs(1);
    assertThat(downedNow()).isEmpty();
    assertThat(lost).containsExactly(SECOND);
  }

  @Test
  void noMemberIsLostWhileTheReportsChange() {
    miss(SECOND);
    clock.advanceMs(STABLE_MS);
    majority.setReachability(
        Reachability.empty().unreachable(SELF, SECOND).unreachable(THIRD, SECOND));

    assertThat(downedNow()).isEmpty();
    assertThat(lost).isEmpty();
  }

  @Test
  void aMemberInTheMinorityDownsItselfAtOnce() {
    majority.addUnreachable(withAge(member(SECOND, MemberStatus.up()), 0));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty().unreachable(SELF, SECOND).unreachable(SELF, THIRD));

    clock.advanceMs(STABLE_MS);

    assertThat(downedNow()).containsExactly(SELF);
    assertThat(lost).as("it appoints no controller").isEmpty();
  }

  @Test
  void theSurvivorOfACrashedMajorityRemainsUntilOneReturns() {
    ended.addAll(Set.of(SECOND.address(), THIRD.address()));
    miss(SECOND, THIRD);
    clock.advanceMs(TIMEOUT_MS - 1);
    assertThat(downedNow()).isEmpty();

    majority.addUnreachable(member(SECOND, MemberStatus.down()));
    assertThat(downedNow()).containsExactly(THIRD);
  }

  @Test
  void aSurvivorGivesUpAfterTheTimeout() {
    ended.addAll(Set.of(SECOND.address(), THIRD.address()));
    miss(SECOND, THIRD);
    clock.advanceMs(TIMEOUT_MS);

    assertThat(downedNow()).containsExactly(SELF);
  }

  @Test
  void aMemberThatOthersReportIsNoSurvivor() {
    ended.addAll(Set.of(SECOND.address(), THIRD.address()));
    majority.add(member(FOURTH, MemberStatus.joining(), Set.of("dc-default")));
    miss(SECOND, THIRD);
    majority.setReachability(
        Reachability.empty()
            .unreachable(SELF, SECOND)
            .unreachable(SELF, THIRD)
            .unreachable(SECOND, SELF));

    assertThat(downed()).containsExactly(SELF);
  }

  @Test
  void aMinorityThatMayHaveAnotherSideDownsItself() {
    ended.add(SECOND.address());
    miss(SECOND, THIRD);

    assertThat(downedNow()).containsExactly(SELF);
  }

  @Test
  void aLeavingVoterStillCountsForTheMajority() {
    VoterMajority ofSecond =
        new VoterMajority(
            "default", SECOND, DowningByMajority.ROLES, () -> voters, delay(SECOND, 0));
    ofSecond.add(member(SECOND, MemberStatus.up()));
    ofSecond.add(member(THIRD, MemberStatus.leaving()));
    ofSecond.addUnreachable(member(SELF, MemberStatus.up()));
    ofSecond.setReachability(Reachability.empty().unreachable(SECOND, SELF));

    assertThat(CollectionConverters.asJava(ofSecond.nodesToDown(ofSecond.decide())))
        .containsExactly(SELF);
  }

  @Test
  void theLastReportOfASilentVoterIsIgnored() {
    // The third voter was paused and has continued. The second one fell silent meanwhile.
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty()
            .unreachable(SECOND, THIRD)
            .unreachable(SELF, SECOND)
            .unreachable(THIRD, SECOND));
    majority.setSeenBy(
        CollectionConverters.asScala(Set.of(SELF.address(), THIRD.address())).toSet());
    clock.advanceMs(TIMEOUT_MS);

    assertThat(downedNow()).containsExactly(SECOND);
  }

  @Test
  void votersThatLoseEachOtherRemainWhileASilentMemberDoes() {
    majority.add(broker(FOURTH));
    majority.addUnreachable(broker(FOURTH));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty()
            .unreachable(THIRD, FOURTH)
            .unreachable(SELF, SECOND)
            .unreachable(SECOND, SELF));

    assertThat(downedNow()).isEmpty();
  }

  @Test
  void anIsolatedBrokerDownsOnlyThoseThatAlsoMissTheVoters() {
    VoterMajority ofFourth =
        new VoterMajority(
            "default", FOURTH, DowningByMajority.ROLES, () -> voters, delay(FOURTH, 0));
    Stream.of(FOURTH, FIFTH, address(6)).forEach(one -> ofFourth.add(broker(one)));
    Reachability reports = Reachability.empty();
    for (UniqueAddress voter : Set.of(SELF, SECOND, THIRD)) {
      ofFourth.addUnreachable(member(voter, MemberStatus.up()));
      reports = reports.unreachable(FOURTH, voter).unreachable(FIFTH, voter);
    }
    ofFourth.setReachability(reports);

    assertThat(CollectionConverters.asJava(ofFourth.nodesToDown(ofFourth.decide())))
        .containsExactlyInAnyOrder(FOURTH, FIFTH);
  }

  @Test
  void votersAreNotDownedForWhatTheyReport() {
    majority.addUnreachable(broker(FOURTH));
    majority.addUnreachable(broker(FIFTH));
    ended.add(FIFTH.address());
    // The fourth member has lost two links, and the fifth has crashed.
    majority.setReachability(
        Reachability.empty()
            .unreachable(SECOND, FOURTH)
            .unreachable(THIRD, FOURTH)
            .unreachable(SELF, FIFTH)
            .unreachable(SECOND, FIFTH)
            .unreachable(THIRD, FIFTH));
    majority.setSeenBy(
        CollectionConverters.asScala(Set.of(SELF.address(), FOURTH.address())).toSet());

    assertThat(downedNow()).containsExactlyInAnyOrder(FOURTH, FIFTH);
  }

  @Test
  void votersThatLoseEachOtherAreNotDownedWithAMemberThatIsDownAlready() {
    majority.addUnreachable(broker(FOURTH).copy(MemberStatus.down()));
    majority.addUnreachable(member(SECOND, MemberStatus.up()));
    majority.addUnreachable(member(THIRD, MemberStatus.up()));
    majority.setReachability(
        Reachability.empty()
            .unreachable(SELF, FOURTH)
            .unreachable(SECOND, THIRD)
            .unreachable(THIRD, SECOND));

    assertThat(downedNow()).isEmpty();
  }

  private DowningDelay delay(UniqueAddress self, int timeoutMs) {
    return new DowningDelay(
        self,
        Duration.ofMillis(STABLE_MS),
        Duration.ofMillis(timeoutMs),
        ended::contains,
        () -> isStarting,
        lost::addAll,
        clock::nanoTime);
  }

  /** The members that the resolver would down at its next tick. */
  private Set<UniqueAddress> downedNow() {
    return unreachable().isEmpty() ? Set.of() : downed();
  }

  /** The member with the lowest number is the oldest. */
  private static Member withAge(Member member, int upNumber) {
    return new Member(
        member.uniqueAddress(), upNumber, member.status(), member.roles(), member.appVersion());
  }

  private void votersAre(UniqueAddress... addresses) {
    voters = Stream.of(addresses).map(VoterMajorityTest::id).collect(Collectors.toSet());
  }

  private static BrokerId id(UniqueAddress address) {
    return new BrokerId((int) address.longUid());
  }

  /** The resolver passes on the reports about its own member, but no events. */
  private void missSelfForAMoment() {
    majority.setReachability(Reachability.empty().unreachable(SECOND, SELF));
    majority.setReachability(Reachability.empty());
  }

  private void miss(UniqueAddress... missed) {
    miss(Set.of(SELF), missed);
  }

  private void miss(Set<UniqueAddress> observers, UniqueAddress... missed) {
    Reachability reports = Reachability.empty();
    for (UniqueAddress address : missed) {
      majority.addUnreachable(member(address, MemberStatus.up()));
      for (UniqueAddress observer : observers) {
        reports = reports.unreachable(observer, address);
      }
    }
    majority.setReachability(reports);
  }

  private Set<UniqueAddress> unreachable() {
    return CollectionConverters.asJava(majority.unreachable());
  }

  private Set<UniqueAddress> downed() {
    return CollectionConverters.asJava(majority.nodesToDown(majority.decide()));
  }

  private static UniqueAddress address(int number) {
    return new UniqueAddress(new Address("akka", "ritsem", "127.0.0.1", number), (long) number);
  }

  private static Member member(UniqueAddress address, MemberStatus status) {
    return member(
        address,
        status,
        Set.of(ClusterRoles.VOTER, ClusterRoles.broker(id(address)), "dc-default"));
  }

  private static Member broker(UniqueAddress address) {
    return member(address, MemberStatus.up(), Set.of("dc-default"));
  }

  private static Member member(UniqueAddress address, MemberStatus status, Set<String> roles) {
    return new Member(
        address,
        address.address().getPort().orElse(0),
        status,
        CollectionConverters.asScala(roles).toSet(),
        Version.Zero());
  }
}
