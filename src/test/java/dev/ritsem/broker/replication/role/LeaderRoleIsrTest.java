package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** How a leader watches its followers, and what it hands to the next role of its replica. */
class LeaderRoleIsrTest extends LeaderFixture {
  @Test
  void followersAreWatchedOnlyWhileOneIsBehind() {
    LeaderRole leading = leading(SELF, SECOND);
    followerFetched(leading, SECOND, 0);
    assertThat(owner.watchesFollowers()).isFalse();
    assertThat(leading.isSettledAt(0)).isTrue();
    assertThat(leading.isSettledAt(1)).isFalse();

    leading.append(Batches.leaderOnly("a"), answers);
    leading.checkFollowers();
    assertThat(owner.watchesFollowers()).isTrue();
    assertThat(leading.isSettledAt(0)).isFalse();

    followerFetched(leading, SECOND, 1);
    leading.checkFollowers();
    assertThat(owner.watchesFollowers()).isFalse();
  }

  @Test
  void theLagOfAFollowerCountsFromTheAppendThatItLacks() {
    LeaderRole leading = leading(SELF, SECOND);
    followerFetched(leading, SECOND, 0);
    clock.advanceMs(60_000);
    leading.append(Batches.allReplicas("a"), answers);

    clock.advanceMs(Leaders.RULES.lagMaxMs());
    leading.checkFollowers();
    assertThat(owner.takeProposal()).isNull();

    clock.advanceMs(1);
    leading.checkFollowers();
    IsrProposal proposal = proposed(SELF);
    assertThat(answers.isEmpty()).isTrue();
    owner.takeViewChange();

    leading.isrAnswered(proposal, committed(1, SELF));
    assertThat(answers.next().isStored()).isTrue();
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void aFollowerThatIsBehindAndDisconnectsLeavesBeforeTheLagTime() {
    LeaderRole leading = leading(SELF, SECOND, THIRD);
    followerFetched(leading, SECOND, 0);
    followerFetched(leading, THIRD, 0);
    leading.append(Batches.leaderOnly("a"), answers);
    clock.advanceMs(Leaders.RULES.deadLinkMaxMs());

    leading.followerDisconnected(SECOND, Leaders.BROKER_EPOCH);

    proposed(SELF, THIRD);
  }

  @Test
  void aFollowerThatHasNeverFetchedLeavesAfterTheSilenceLimit() {
    LeaderRole leading = leading(SELF, SECOND, THIRD);
    followerFetched(leading, THIRD, 0);

    clock.advanceMs(Leaders.RULES.silenceMaxMs() - 1);
    leading.checkFollowers();
    assertThat(owner.takeProposal()).isNull();

    clock.advanceMs(1);
    leading.checkFollowers();
    proposed(SELF, THIRD);
  }

  @Test
  void aFollowerWithRecordsThatTheLeaderDeletedEarlierDoesNotJoin() {
    leading(SELF).append(Batches.allReplicas("a", "b"), answers);
    log.deleteRecordsBefore(1);
    LeaderRole leading = leading(SELF);

    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, EPOCH, 0);
    followerFetched(leading, SECOND, 2);
    assertThat(owner.takeProposal()).isNull();

    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, EPOCH, 1);
    followerFetched(leading, SECOND, 2);
    proposed(SELF, SECOND);
  }

  @Test
  void theNextRoleCountsTheProposalInFlight() {
    LeaderRole before = leading(SELF);
    assertThat(before.handover(0)).isNull();
    followerFetched(before, SECOND, 0);
    IsrProposal proposal = proposed(SELF, SECOND);
    assertThat(before.handover(0)).extracting(IsrHandover::proposal).isEqualTo(proposal);

    LeaderRole leading = resumed(Objects.requireNonNull(before.handover(0)));
    leading.append(Batches.allReplicas("a"), answers);
    assertThat(owner.takeProposal()).isEqualTo(proposal);
    assertThat(answers.isEmpty()).isTrue();
    owner.takeViewChange();

    leading.isrAnswered(proposal, refused(ErrorCode.INELIGIBLE_REPLICA));
    assertThat(answers.next().isStored()).isTrue();
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void theNextRoleGetsARegistrationThatIsNewerThanTheImage() {
    LeaderRole leading = leading(SELF);
    followerFetched(leading, SECOND, 0);
    IsrProposal proposal = proposed(SELF, SECOND);
    leading.isrAnswered(proposal, committed(1, SELF, SECOND));

    assertThat(leading.handover(1)).isNull();
    IsrHandover handover = Objects.requireNonNull(leading.handover(0));
    assertThat(handover.proposal()).isNull();
    assertThat(handover.newest(new LeaderAndIsr(EPOCH, 0, REPLICAS, List.of(SELF))).isr())
        .containsExactlyInAnyOrder(SELF, SECOND);
    for (LeaderAndIsr image :
        List.of(
            new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF, SECOND)),
            new LeaderAndIsr(new LeaderEpoch(5), 0, REPLICAS, List.of(SELF)))) {
      assertThat(handover.newest(image)).isSameAs(image);
    }

    resumed(new IsrHandover(handover.committed(), proposal));
    assertThat(owner.takeProposal()).as("based on an older registration").isNull();
  }

  private LeaderRole resumed(IsrHandover start) {
    LeaderRole next =
        new LeaderRole(
            log,
            refused,
            new VerificationGuards(),
            start,
            config,
            Leaders.node(SELF, clock),
            owner);
    next.begin();
    return next;
  }

  @Test
  void inANewerEpochAWaitingAppendIsCommittedByTheNewIsr() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);
    owner.takeViewChange();

    leading.continueIn(new LeaderAndIsr(new LeaderEpoch(5), 1, REPLICAS, List.of(SELF)));

    assertThat(answers.next().isStored()).isTrue();
    assertThat(log.view().latestEpoch()).isEqualTo(5);
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void aClaimNamesTheMaximalIsrAndNeedsTheLease() {
    LeaderRole leading = leading(SELF, SECOND);
    followerFetched(leading, THIRD, 0);

    assertThat(leading.claim())
        .isEqualTo(new LeaderClaim(ID, EPOCH.value(), List.of(SECOND, THIRD)));

    lease.set(false);
    assertThatThrownBy(leading::claim).isInstanceOf(WireException.class);
  }

  @Test
  void onlyTheRegisteredIncarnationOfABrokerMayJoin() {
    ClusterImage image =
        Leaders.cluster("cluster", SELF, SECOND)
            .apply(new BrokerEvent.BrokerUnfenced(SECOND, Leaders.BROKER_EPOCH));
    IsrCandidates candidates = IsrCandidates.in(() -> image);

    assertThat(candidates.mayJoin(SECOND, Leaders.BROKER_EPOCH)).isTrue();
    assertThat(candidates.mayJoin(SECOND, Leaders.BROKER_EPOCH + 1)).isFalse();
    assertThat(candidates.mayJoin(SELF, Leaders.BROKER_EPOCH)).as("fenced").isFalse();
    assertThat(candidates.mayJoin(THIRD, Leaders.BROKER_EPOCH)).isFalse();
    assertThat(candidates.brokerEpoch(SECOND)).isEqualTo(Leaders.BROKER_EPOCH);
    assertThat(candidates.brokerEpoch(THIRD)).isEqualTo(IsrCandidates.NO_EPOCH);
  }

  @Test
  void aFurtherConditionLimitsWhoMayJoin() {
    IsrCandidates candidates = Leaders.ALL_ACTIVE.limitedTo((id, epoch) -> id.equals(SECOND));

    assertThat(candidates.mayJoin(SECOND, Leaders.BROKER_EPOCH)).isTrue();
    assertThat(candidates.mayJoin(THIRD, Leaders.BROKER_EPOCH)).isFalse();
    assertThat(candidates.brokerEpoch(THIRD)).isEqualTo(Leaders.BROKER_EPOCH);
  }

  private IsrProposal proposed(BrokerId... isr) {
    IsrProposal proposal = Objects.requireNonNull(owner.takeProposal(), "a proposal");
    assertThat(proposal.isr()).extracting(IsrMember::id).containsExactly(isr);
    return proposal;
  }

  @Test
  void anAppendWaitsForACandidateOnlyWhileItKeepsUp() {
    LeaderRole leading = leading(SELF);
    leading.append(Batches.leaderOnly("a"), AppendOutcomes.immediate());
    followerFetched(leading, SECOND, 0);
    leading.append(Batches.leaderOnly("b"), AppendOutcomes.immediate());
    followerFetched(leading, SECOND, 1);
    leading.append(Batches.allReplicas("c"), answers);
    assertThat(answers.isEmpty()).isTrue();
    owner.takeViewChange();

    clock.advanceMs(1_000);
    leading.checkFollowers();
    assertThat(answers.isEmpty()).isTrue();

    clock.advanceMs(1);
    leading.checkFollowers();
    assertThat(answers.next().isStored()).isTrue();
    assertThat(owner.takeViewChange()).isTrue();
  }
}
