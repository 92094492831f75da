package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.replication.role.LeaderCore.Released;
import dev.ritsem.testing.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderCoreTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final BrokerId SECOND = new BrokerId(2);
  private static final BrokerId THIRD = new BrokerId(3);
  private static final LeaderEpoch EPOCH = new LeaderEpoch(4);
  private static final List<BrokerId> REPLICAS = List.of(SELF, SECOND, THIRD);
  private static final IsrRules RULES = IsrRules.of(10_000);
  private static final IsrCandidates ANY = candidates(id -> true);
  private static final IsrCandidates NOBODY = candidates(id -> false);
  private static final boolean ALL = true;
  private static final boolean LEADER_ONLY = false;

  @Test
  void aSingleReplicaCommitsItsAppends() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 0);
    core.localEnd(10);
    assertThat(core.highWatermark()).isEqualTo(10);
    assertThat(core.isDone(ALL, 10)).isTrue();
    assertThat(core.isDone(ALL, 11)).isFalse();
  }

  @Test
  void aSingleReplicaCommitsItsExistingRecordsImmediately() {
    assertThat(leader(List.of(SELF), 3, 8).highWatermark()).isEqualTo(8);
  }

  @Test
  void theHighWatermarkIsTheSmallestEndOffsetOfTheIsr() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND, THIRD), 5, 20);
    assertThat(core.highWatermark()).as("nothing heard of followers yet").isEqualTo(5);
    core.followerFetched(SECOND, 1, 15, 0);
    assertThat(core.highWatermark()).isEqualTo(5);
    core.followerFetched(THIRD, 1, 12, 0);
    assertThat(core.highWatermark()).isEqualTo(12);
    core.followerFetched(THIRD, 1, 30, 0);
    assertThat(core.highWatermark()).isEqualTo(15);
    core.followerFetched(SECOND, 1, 7, 0);
    assertThat(core.highWatermark()).as("never falls").isEqualTo(15);
  }

  @Test
  void aReplicaProposedToJoinCountsBeforeTheControllersResponse() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 10);
    core.followerFetched(SECOND, 7, 10, 0);
    assertThat(core.propose(ANY, 3, 0))
        .containsExactly(new IsrMember(SELF, 3), new IsrMember(SECOND, 7));
    core.localEnd(20);
    assertThat(core.highWatermark()).isEqualTo(10);
    core.proposalRefused(0, 0);
    assertThat(core.highWatermark()).as("the proposal was refused").isEqualTo(20);
  }

  @Test
  void aReplicaProposedToLeaveCountsUntilTheCommit() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    append(core, 20, 0);
    assertThat(core.propose(ANY, 3, 10_000)).containsExactly(new IsrMember(SELF, 3));
    assertThat(core.highWatermark()).isEqualTo(0);
    commit(core, 1, SELF);
    assertThat(core.highWatermark()).isEqualTo(20);
  }

  @Test
  void atMostOneProposalIsInFlight() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 10);
    core.followerFetched(SECOND, 7, 10, 0);
    assertThat(core.propose(ANY, 3, 0)).isNotNull();
    core.followerFetched(THIRD, 7, 10, 0);
    assertThat(core.propose(ANY, 3, 0)).isNull();
    core.proposalRefused(0, 100);
    assertThat(core.propose(ANY, 3, 100)).as("not at once again").isNull();
    assertThat(core.propose(ANY, 3, 100 + RULES.retryMs())).hasSize(3);
    commit(core, 1, SELF, SECOND, THIRD);
    core.proposalRefused(0, 1_000);
    assertThat(core.isr()).as("an answer that comes late").hasSize(3);
    commit(core, 1, SELF);
    assertThat(core.isr()).as("a version that is known already").hasSize(3);
  }

  @Test
  void aFollowerJoinsWithAllCommittedRecordsAndTheLeadersInitialOnes() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 10);
    core.followerFetched(SECOND, 7, 9, 0);
    assertThat(core.propose(ANY, 3, 0)).as("lacks the start of the epoch").isNull();
    append(core, 20, 0);
    core.followerFetched(SECOND, 7, 15, 0);
    assertThat(core.propose(ANY, 3, 0)).as("lacks what is committed").isNull();
    core.followerFetched(SECOND, 7, 20, 0);
    assertThat(core.propose(NOBODY, 3, 0)).as("fenced").isNull();
    assertThat(core.isUnsettled()).as("it may be let in later").isTrue();
    assertThat(core.propose(ANY, 3, 0)).hasSize(2);
  }

  @Test
  void aDistantFollowerJoinsUnderSteadyLoad() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    List<IsrMember> proposal = null;
    for (int now = 50; proposal == null && now < 1_000; now += 10) {
      append(core, now, now);
      core.followerFetched(SECOND, 7, now, now);
      core.followerFetched(THIRD, 7, now - 50, now);
      core.awaitCandidates(ANY, now);
      proposal = core.propose(ANY, 3, now);
    }

    assertThat(proposal).hasSize(3);
    assertThat(core.highWatermark()).as("the new member has all committed records").isEqualTo(100);
  }

  @Test
  void theHighWatermarkWaitsOnlyForAFollowerThatKeepsUpAndMayJoin() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 0);
    append(core, 5, 0);
    core.followerFetched(SECOND, 7, 0, 0);
    core.awaitCandidates(ANY, 0);
    append(core, 10, 0);
    assertThat(core.highWatermark()).as("a new replica has never caught up").isEqualTo(10);

    core.followerFetched(SECOND, 7, 5, 0);
    core.awaitCandidates(NOBODY, 0);
    append(core, 20, 0);
    assertThat(core.highWatermark()).isEqualTo(20);

    core.awaitCandidates(ANY, 0);
    append(core, 30, 0);
    assertThat(core.highWatermark()).isEqualTo(20);
    assertThat(core.isUnsettled()).isTrue();

    core.awaitCandidates(ANY, 1_001);
    assertThat(core.highWatermark()).isEqualTo(30);
  }

  @Test
  void aDisconnectedFollowerDoesNotDelayAppends() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 10);
    core.followerFetched(SECOND, 7, 10, 0);
    core.linkLost(SECOND, 7);
    assertThat(core.isUnsettled()).isFalse();
    assertThat(core.propose(ANY, 3, 0)).isNull();
    core.followerFetched(SECOND, 7, 10, 0);
    assertThat(core.propose(ANY, 3, 0)).hasSize(2);
  }

  @Test
  void requestsOfAnEarlierIncarnationOfAFollowerAreIgnored() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 10);
    core.followerFetched(SECOND, 7, 5, 0);
    core.followerFetched(SECOND, 6, 10, 0);
    assertThat(core.highWatermark()).isEqualTo(5);
  }

  @Test
  void aFollowerSlightlyBehindABusyLeaderStays() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    long now = 0;
    for (int end = 10; end < 10_000; end += 10) {
      append(core, end, now);
      core.followerFetched(SECOND, 7, end - 5, now);
      now += 100;
      assertThat(core.propose(ANY, 3, now)).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 1_500, 4_000})
  void aFollowerWithSeveralResponsesOnTheirWayStays(int delayMs) {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    for (int now = 0; now < 3 * RULES.lagMaxMs(); now += 10) {
      append(core, now + 1, now);
      core.followerFetched(SECOND, 7, Math.max(0, now + 1 - delayMs), now);
      assertThat(core.propose(ANY, 3, now)).isNull();
    }
  }

  @Test
  void aFollowerThatNeverReachesTheLogEndLeavesTheIsr() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    long now = 0;
    for (int end = 1000; now < RULES.lagMaxMs(); end += 1000) {
      append(core, end, now);
      core.followerFetched(SECOND, 7, end / 1000, now);
      assertThat(core.propose(ANY, 3, now)).isNull();
      now += 100;
    }
    assertThat(core.propose(ANY, 3, now + 1)).containsExactly(new IsrMember(SELF, 3));
  }

  @Test
  void aLeaderThatLosesAllFollowersWaitsForTheController() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    core.followerFetched(SECOND, 7, 0, 0);
    core.linkLost(SECOND, 7);
    append(core, 10, 0);

    assertThat(core.propose(ANY, 3, RULES.aloneAfterMs() - 1)).isNull();
    assertThat(core.propose(ANY, 3, RULES.aloneAfterMs())).containsExactly(new IsrMember(SELF, 3));
  }

  @Test
  void aShortLagTimeDoesNotLeaveALeaderAloneBeforeItCanBeReplaced() {
    LeaderCore<String> core = leaderWithLagOfTwoSeconds();
    core.linkLost(SECOND, 7);

    assertThat(core.propose(ANY, 3, 2_001)).as("one link only seems to be alive").isNull();
    assertThat(core.propose(ANY, 3, 9_999)).isNull();
    assertThat(core.propose(ANY, 3, 10_000)).containsExactly(new IsrMember(SELF, 3));
  }

  @Test
  void aShortLagTimeAppliesWhileAnotherFollowerKeepsUp() {
    LeaderCore<String> core = leaderWithLagOfTwoSeconds();
    core.followerFetched(THIRD, 7, 10, 1);

    assertThat(core.propose(ANY, 3, 2_000)).isNull();
    assertThat(core.propose(ANY, 3, 2_500))
        .containsExactly(new IsrMember(SELF, 3), new IsrMember(THIRD, 7));
  }

  /** Both followers lack an append of time 0. */
  private static LeaderCore<String> leaderWithLagOfTwoSeconds() {
    IsrHandover start = IsrHandover.of(new LeaderAndIsr(EPOCH, 0, REPLICAS, REPLICAS));
    LeaderCore<String> core = new LeaderCore<>(SELF, start, 0, 0, 0, 1, IsrRules.of(2_000), 0);
    core.followerFetched(SECOND, 7, 0, 0);
    core.followerFetched(THIRD, 7, 0, 0);
    append(core, 10, 0);
    return core;
  }

  @Test
  void aDisconnectedFollowerLeavesSoonIfItLacksRecords() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND, THIRD), 0, 0);
    core.followerFetched(THIRD, 7, 0, 0);
    core.followerFetched(SECOND, 7, 0, 0);
    core.linkLost(SECOND, 7);
    assertThat(core.propose(ANY, 3, 1_000_000)).as("an idle partition").isNull();
    assertThat(core.isUnsettled()).isFalse();
    append(core, 10, 1_000_000);
    assertThat(core.isUnsettled()).isTrue();
    long leaves = 1_000_000 + RULES.deadLinkMaxMs();
    assertThat(core.propose(ANY, 3, leaves - 1)).isNull();
    core.followerFetched(SECOND, 7, 0, leaves - 1);
    assertThat(core.propose(ANY, 3, leaves)).as("it is back").isNull();
    core.linkLost(SECOND, 6);
    assertThat(core.propose(ANY, 3, leaves + RULES.deadLinkMaxMs()))
        .as("the link of its earlier life")
        .isNull();
    core.linkLost(SECOND, 7);
    assertThat(core.propose(ANY, 3, leaves + RULES.deadLinkMaxMs()))
        .containsExactly(new IsrMember(SELF, 3), new IsrMember(THIRD, 7));
  }

  @Test
  void inANewerEpochOfTheSameLeaderAppendsContinueAndFollowersReportAgain() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    append(core, 10, 0);
    core.waitFor(ALL, 10, 1000, "waiting");
    core.followerFetched(SECOND, 7, 5, 0);
    core.continueIn(new LeaderAndIsr(EPOCH.next(), 1, REPLICAS, List.of(SELF, SECOND)), 0);
    append(core, 12, 0);
    assertThat(core.highWatermark()).isEqualTo(5);
    assertThat(core.released()).isEmpty();
    core.followerFetched(SECOND, 7, 12, 0);
    assertThat(core.released()).containsExactly(new Released<>("waiting", ErrorCode.NONE));
  }

  @Test
  void tooFewInSyncReplicasRejectOnlyAppendsWithAcksAll() {
    LeaderCore<String> core = leader(List.of(SELF), 2);
    assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(core.admits(LEADER_ONLY)).isEqualTo(ErrorCode.NONE);
    core.minInSyncReplicas(1);
    assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void consumersDoNotSeeWhatTooFewReplicasHave() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 2);
    append(core, 10, 0);
    core.followerFetched(SECOND, 1, 10, 0);
    commit(core, 1, SELF);
    append(core, 20, 0);
    assertThat(core.highWatermark()).as("one replica").isEqualTo(10);

    core.followerFetched(SECOND, 1, 20, 0);
    commit(core, 2, SELF, SECOND);
    assertThat(core.highWatermark()).as("two replicas").isEqualTo(20);

    commit(core, 3, SELF);
    append(core, 30, 0);
    core.minInSyncReplicas(1);
    assertThat(core.highWatermark()).as("one is enough").isEqualTo(30);
  }

  @Test
  void nothingIsCommittedWhileTheControllerHasEligibleLeaders() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 1);
    core.isrCommitted(new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF), true, false), 0);
    append(core, 5, 0);
    assertThat(core.highWatermark()).isZero();
    assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

    commit(core, 2, SELF);
    assertThat(core.highWatermark()).isEqualTo(5);
  }

  @Test
  void nothingIsCommittedWhileTheIsrLacksRacks() {
    LeaderCore<String> core = leader(List.of(SELF), 1);
    core.isrCommitted(new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF), false, true), 0);
    append(core, 5, 0);
    assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(core.committed().lacksRacks()).as("for the next role").isTrue();

    core.continueIn(new LeaderAndIsr(EPOCH.next(), 2, REPLICAS, List.of(SELF), false, true), 0);
    assertThat(core.highWatermark()).isZero();

    core.isrCommitted(new LeaderAndIsr(EPOCH.next(), 3, REPLICAS, List.of(SELF)), 0);
    assertThat(core.highWatermark()).isEqualTo(5);
  }

  /** Otherwise one disk would have the only record of the deletion. */
  @Test
  void aDeletionIsNotConfirmedByTooFewReplicas() {
    LeaderCore<String> core = leader(List.of(SELF), 2);
    core.deletedBefore(5, 0);
    assertThat(core.deletedEverywhereBefore()).isZero();

    commit(core, 1, SELF, SECOND);
    core.followerStartsAt(SECOND, 1, 5);
    core.followerFetched(SECOND, 1, 0, 0);
    assertThat(core.deletedEverywhereBefore()).isEqualTo(5);
  }

  @Test
  void minInSyncReplicasIsLimitedByTheReplicationFactor() {
    LeaderCore<String> alone =
        new LeaderCore<>(
            SELF,
            IsrHandover.of(new LeaderAndIsr(EPOCH, 0, List.of(SELF), List.of(SELF))),
            0,
            0,
            0,
            2,
            RULES,
            0);
    assertThat(alone.admits(ALL)).isEqualTo(ErrorCode.NONE);
    alone.waitFor(ALL, 1, 1000, "one");
    alone.localEnd(1);
    assertThat(alone.released()).containsExactly(new Released<>("one", ErrorCode.NONE));
    alone.isrCommitted(new LeaderAndIsr(EPOCH, 1, List.of(SELF, SECOND), List.of(SELF)), 0);
    assertThat(alone.admits(ALL)).as("a replica more").isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void anAppendIsAnsweredWhenAllInSyncReplicasHaveItAndReportsIfTheyBecameTooFew() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 2);
    core.localEnd(10);
    core.waitFor(ALL, 10, 1000, "first");
    core.localEnd(20);
    core.waitFor(ALL, 20, 1000, "second");
    assertThat(core.released()).isEmpty();
    core.followerFetched(SECOND, 1, 10, 0);
    assertThat(core.released()).containsExactly(new Released<>("first", ErrorCode.NONE));
    commit(core, 1, SELF);
    assertThat(core.released())
        .containsExactly(new Released<>("second", ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND));
  }

  @Test
  void anAppendIsInvisibleBeforeItsFlush() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 0);
    core.waitFor(LEADER_ONLY, 10, 1000, "one");
    core.waitFor(ALL, 20, 1000, "all");
    assertThat(core.released()).isEmpty();
    assertThat(core.highWatermark()).isEqualTo(0);
    core.localEnd(20);
    assertThat(core.released())
        .containsExactly(
            new Released<>("one", ErrorCode.NONE), new Released<>("all", ErrorCode.NONE));
  }

  @Test
  void anAppendTimesOutIndependentOfEarlierOnes() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    core.localEnd(20);
    core.waitFor(ALL, 10, 900, "patient");
    core.waitFor(ALL, 20, 500, "hasty");
    assertThat(core.nextDeadlineMs()).isEqualTo(500);
    assertThat(core.expired(499)).isEmpty();
    assertThat(core.expired(500)).containsExactly("hasty");
    assertThat(core.nextDeadlineMs()).isEqualTo(900);
    assertThat(core.expired(900)).containsExactly("patient");
    assertThat(core.nextDeadlineMs()).isEqualTo(WaitingAppends.NO_DEADLINE);
  }

  @Test
  void theNumberOfWaitingAppendsIsLimitedBeforeTheWrite() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 0);
    for (int i = 1; i <= LeaderCore.WAITING_MAX; i++) {
      assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NONE);
      core.waitFor(ALL, i, 1000, "append " + i);
    }
    assertThat(core.admits(ALL)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(core.admits(LEADER_ONLY)).isEqualTo(ErrorCode.NONE);
    assertThat(core.giveUpWaiting()).hasSize(LeaderCore.WAITING_MAX);
  }

  @Test
  void anInvalidStateOfTheLocalReplicaStopsIt() {
    assertThatIllegalStateException().isThrownBy(() -> leader(List.of(SECOND), 0, 0));
    assertThatIllegalStateException().isThrownBy(() -> leader(List.of(SELF), 11, 10));
    LeaderCore<String> core = leader(List.of(SELF), 0, 10);
    assertThatIllegalStateException().isThrownBy(() -> core.localEnd(9));
    assertThatIllegalStateException().isThrownBy(() -> commit(core, 1, SECOND));
  }

  /** Random histories, compared with a second, simple implementation of the definitions. */
  @Test
  void inEveryHistoryAppendsAreAnsweredOnceAndAfterTheMaximalIsrHasThem() {
    Seeds.forEach(LeaderCoreTest.class, 300, seed -> new History(Seeds.random(seed)).run());
  }

  @Test
  void aFollowerIsCaughtUpWheneverItReachesTheLogEndOfThisFetchOrTheLast() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 10);
    core.followerFetched(SECOND, 1, 0, 1_000);
    core.followerFetched(SECOND, 1, 10, 5_000);
    core.followerFetched(SECOND, 1, 0, 6_000);
    assertThat(core.propose(ANY, 3, 15_000)).as("caught up at 5 s").isNull();

    append(core, 20, 15_000);
    core.followerFetched(SECOND, 1, 10, 15_000);
    assertThat(core.propose(ANY, 3, 16_000)).as("has what the leader had at 6 s").isNull();
    assertThat(core.propose(ANY, 3, 16_001)).hasSize(1);
  }

  @Test
  void theLagOfAnIdleFollowerCountsFromTheDeletionThatItLacks() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 10);
    core.followerStartsAt(SECOND, 1, 0);
    core.followerFetched(SECOND, 1, 10, 0);

    core.deletedBefore(5, 60_000);

    assertThat(core.propose(ANY, 3, 70_000)).isNull();
    assertThat(core.propose(ANY, 3, 70_001)).hasSize(1);
  }

  @Test
  void aLeaderIsUnsettledWhileAnAppendWaitsForItsOwnFlush() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 0);
    core.appended(1, 0);
    core.waitFor(ALL, 1, 100, "a");

    assertThat(core.isUnsettled()).isTrue();
  }

  @Test
  void appendsThatWereGivenUpAreNotAnsweredAgain() {
    LeaderCore<String> core = leader(List.of(SELF), 0, 0);
    core.appended(1, 0);
    core.waitFor(ALL, 1, 100, "a");
    assertThat(core.giveUpWaiting()).containsExactly("a");

    core.localEnd(1);

    assertThat(core.localEnd()).isOne();
    assertThat(core.released()).isEmpty();
  }

  @Test
  void aRepeatedAppendIsNotAnsweredBeforeAnEarlierOneEvenIfThatTimesOut() {
    LeaderCore<String> core = leader(List.of(SELF, SECOND), 0, 10);
    core.waitFor(ALL, 10, 100, "later records");
    core.waitFor(ALL, 5, 200, "repeated");
    assertThat(core.expired(100)).containsExactly("later records");

    core.followerFetched(SECOND, 1, 5, 100);
    assertThat(core.released()).isEmpty();
    core.followerFetched(SECOND, 1, 10, 100);
    assertThat(core.released()).hasSize(1);
  }

  private static final class History {
    private final Random random;
    private final Set<BrokerId> isr = new HashSet<>(Set.of(SELF, SECOND));
    private Set<BrokerId> proposed = Set.copyOf(isr);
    private final Map<BrokerId, Long> ends = new HashMap<>(Map.of(SELF, 0L));
    private final LeaderCore<Integer> core;
    private final Map<Integer, Long> waiting = new HashMap<>();
    private long appended;
    private long highWatermark;
    private int ids;
    private int partitionEpoch;
    private long now;

    History(Random random) {
      this.random = random;
      this.core =
          new LeaderCore<>(
              SELF,
              IsrHandover.of(new LeaderAndIsr(EPOCH, 0, REPLICAS, List.copyOf(isr))),
              0,
              0,
              0,
              1,
              RULES,
              0);
    }

    void run() {
      for (int step = 0; step < 120; step++) {
        switch (random.nextInt(6)) {
          case 0, 1 -> append();
          case 2 -> follow(random.nextBoolean() ? SECOND : THIRD);
          case 3 -> propose();
          case 4 -> commit();
          default -> expire();
        }
        release();
        assertThat(core.highWatermark()).isEqualTo(highWatermark);
      }
      List<Integer> rest = core.giveUpWaiting();
      assertThat(rest).containsExactlyInAnyOrderElementsOf(waiting.keySet());
    }

    private void append() {
      appended += 1 + random.nextInt(5);
      ends.put(SELF, appended);
      core.appended(appended, now);
      core.localEnd(appended);
      if (!core.isDone(ALL, appended)) {
        core.waitFor(ALL, appended, now + 10 + random.nextInt(30_000), ++ids);
        waiting.put(ids, appended);
      }
    }

    private void follow(BrokerId follower) {
      long end = appended == 0 ? 0 : random.nextLong(appended + 1);
      ends.put(follower, end);
      core.followerFetched(follower, 1, end, now);
    }

    private void propose() {
      now += random.nextInt(5_000);
      List<IsrMember> members = core.propose(candidates(id -> random.nextBoolean()), 1, now);
      if (members != null) {
        proposed = members.stream().map(IsrMember::id).collect(Collectors.toSet());
      }
    }

    private void commit() {
      if (random.nextBoolean()) {
        isr.clear();
        isr.addAll(proposed);
        partitionEpoch++;
        core.isrCommitted(new LeaderAndIsr(EPOCH, partitionEpoch, REPLICAS, List.copyOf(isr)), now);
      } else {
        core.proposalRefused(partitionEpoch, now);
      }
      proposed = Set.copyOf(isr);
    }

    private void expire() {
      now += random.nextInt(20);
      core.expired(now).forEach(id -> assertThat(waiting.remove(id)).isNotNull());
      assertThat(core.nextDeadlineMs()).isGreaterThan(now);
    }

    private void release() {
      Set<BrokerId> maximal = new HashSet<>(isr);
      maximal.addAll(proposed);
      long smallest =
          maximal.stream().mapToLong(member -> ends.getOrDefault(member, -1L)).min().orElseThrow();
      highWatermark = Math.max(highWatermark, smallest);
      for (Released<Integer> released : core.released()) {
        assertThat(waiting.remove(released.append()))
            .isNotNull()
            .isLessThanOrEqualTo(highWatermark);
      }
      assertThat(waiting.values()).allMatch(end -> end > highWatermark);
    }
  }

  private static LeaderCore<String> leader(List<BrokerId> isr, int minInSyncReplicas) {
    LeaderCore<String> core = leader(isr, 0, 0);
    core.minInSyncReplicas(minInSyncReplicas);
    return core;
  }

  private static LeaderCore<String> leader(List<BrokerId> isr, long highWatermark, long localEnd) {
    return new LeaderCore<>(
        SELF,
        IsrHandover.of(new LeaderAndIsr(EPOCH, 0, REPLICAS, isr)),
        highWatermark,
        localEnd,
        localEnd,
        1,
        RULES,
        0);
  }

  private static void append(LeaderCore<?> core, long end, long nowMs) {
    core.appended(end, nowMs);
    core.localEnd(end);
  }

  private static void commit(LeaderCore<?> core, int partitionEpoch, BrokerId... isr) {
    core.isrCommitted(new LeaderAndIsr(EPOCH, partitionEpoch, REPLICAS, List.of(isr)), 0);
  }

  private static IsrCandidates candidates(Predicate<BrokerId> mayJoin) {
    return new IsrCandidates() {
      @Override
      public boolean mayJoin(BrokerId broker, long brokerEpoch) {
        return mayJoin.test(broker);
      }

      @Override
      public long brokerEpoch(BrokerId broker) {
        return 1;
      }
    };
  }
}
