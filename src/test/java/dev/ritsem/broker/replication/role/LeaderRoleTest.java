package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaderRoleTest extends LeaderFixture {
  @Test
  void commitsAfterTheEndOfTheLeaseAreNotAcknowledged() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);
    lease.set(false);
    followerFetched(leading, SECOND, 1);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void waitingAppendsFailWhenTheLeaseExpires() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(sequence(0), answers);
    leading.append(sequence(1), answers);
    leading.checkFollowers();
    assertThat(answers.isEmpty()).as("while the lease is held").isTrue();
    lease.set(false);
    leading.checkFollowers();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    // It led all the time: the batches that the producer sends again are there already.
    lease.set(true);
    leading.append(sequence(0), answers);
    leading.append(sequence(1), answers);
    followerFetched(leading, SECOND, 2);
    assertThat(answers.next().baseOffset()).isZero();
    assertThat(answers.next().baseOffset()).isEqualTo(1);
    assertThat(log.view().logEndOffset()).isEqualTo(2);
  }

  @Test
  void anAppendThatWaitsForReplicasReportsThatItIsStored() {
    LeaderRole leading = leading(SELF, SECOND);
    AtomicInteger told = new AtomicInteger();
    leading.append(telling(Batches.allReplicas("a"), told), answers);
    assertThat(told).hasValue(1);
    assertThat(answers.isEmpty()).isTrue();
    followerFetched(leading, SECOND, 1);
    assertThat(answers.next().isStored()).isTrue();
    leading.append(telling(Batches.leaderOnly("b"), told), answers);
    assertThat(told).as("the answer says so").hasValue(1);
  }

  private static AppendRequest telling(AppendRequest request, AtomicInteger told) {
    return new AppendRequest(
        request.batches(),
        request.acks(),
        request.timeoutMs(),
        request.expectedLeaderEpoch(),
        request.guard(),
        request.markerVersion(),
        told::incrementAndGet,
        null,
        request.requester());
  }

  @Test
  void aTopicTakesNothingFromTheMomentItIsAMirror() {
    LeaderRole leading = leading(SELF);

    leading.reconfigure(LogConfig.defaults().with(TopicSettings.MIRROR_LINK, "west"));
    leading.append(Batches.leaderOnly("a"), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(log.view().logEndOffset()).isZero();
  }

  @Test
  void producersRetryWhileAMirrorIsPromoted() {
    config = config.with(TopicSettings.MIRROR_LINK, "east");
    LeaderRole leading = leading(SELF);

    leading.reconfigure(LogConfig.defaults());
    leading.append(Batches.leaderOnly("a"), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void withoutTheLeaseNothingIsStored() {
    LeaderRole leading = leading(SELF);
    lease.set(false);
    leading.append(Batches.leaderOnly("a"), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(log.view().logEndOffset()).isZero();
  }

  @Test
  void aPipelineWithARejectedFirstBatchIsRejectedAndStoredWhenRepeated() {
    LeaderRole leading = leading(SELF);
    leading.append(sequence(0), answers);
    assertThat(answers.next().isStored()).isTrue();
    lease.set(false);
    leading.append(sequence(1), answers);
    lease.set(true);
    leading.append(sequence(2), answers);
    leading.append(sequence(3), answers);
    for (int i = 0; i < 3; i++) {
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    for (int i = 1; i <= 3; i++) {
      leading.append(sequence(i), answers);
      assertThat(answers.next().isStored()).isTrue();
    }
  }

  @Test
  void aBatchThatNoReplicaHasAcknowledgedIsMissedByTheNextLeadership() {
    LeaderRole before = leading(SELF, SECOND);
    before.append(sequence(0), answers);
    before.append(sequence(1), answers);
    before.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker leads");
    log.truncateTo(0);

    LeaderRole leading = leading(SELF);
    leading.append(sequence(2), answers);
    for (int i = 0; i < 3; i++) {
      assertThat(answers.next().error()).isNotEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }
    assertThat(log.view().logEndOffset()).isZero();
  }

  @Test
  void aGapIsNotFinalWhileAnInSyncFollowerMayHaveTakenOver() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(sequence(0), answers);
    followerFetched(leading, SECOND, 1);
    assertThat(answers.next().isStored()).isTrue();
    leading.followerDisconnected(SECOND, Leaders.BROKER_EPOCH);

    for (int attempt = 0; attempt < 2; attempt++) {
      leading.append(sequence(5), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }
    followerFetched(leading, SECOND, 1);
    leading.append(sequence(5), answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void followersDoNotTruncateToTheImpossibleEpochOfADamagedBatch() {
    log.appendAsLeader(Batches.of("a"), 0);
    log.appendAsLeader(Batches.of("b"), 16_384);

    leading(SELF, SECOND);

    assertThat(log.view().endOffsetFor(0).offset()).isEqualTo(2);
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  private static AppendRequest sequence(int sequence) {
    return new AppendRequest(Batches.of(7, sequence, "a"), AppendRequest.ACKS_ALL, 30_000);
  }

  @Test
  void recordsForAnotherLeaderEpochAreNotStored() {
    LeaderRole leading = leading(SELF);
    AppendRequest stale = Batches.allReplicas("a");
    for (int epoch : new int[] {EPOCH.value() - 1, EPOCH.value() + 1}) {
      leading.append(
          new AppendRequest(stale.batches(), stale.acks(), stale.timeoutMs(), epoch), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }
    assertThat(log.view().logEndOffset()).isZero();
    leading.append(
        new AppendRequest(stale.batches(), stale.acks(), stale.timeoutMs(), EPOCH.value()),
        answers);
    assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aFetchRequestOfAnotherEpochConfirmsNothing() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);
    leading.followerFetched(SECOND, Leaders.BROKER_EPOCH, new LeaderEpoch(3), 1);
    assertThat(log.view().highWatermark()).isZero();
    followerFetched(leading, SECOND, 1);
    assertThat(log.view().highWatermark()).isEqualTo(1);
  }

  @Test
  void aFollowerThatHasCaughtUpIsProposedAndCountsWhenTheControllerAgrees() {
    LeaderRole leading = leading(SELF);
    followerFetched(leading, SECOND, 0);
    IsrProposal proposal = Objects.requireNonNull(owner.takeProposal());
    assertThat(proposal)
        .isEqualTo(
            new IsrProposal(
                ID.topicId(),
                0,
                EPOCH.value(),
                0,
                List.of(
                    new IsrMember(SELF, Leaders.BROKER_EPOCH),
                    new IsrMember(SECOND, Leaders.BROKER_EPOCH))));
    leading.append(Batches.allReplicas("a"), answers);
    assertThat(log.view().highWatermark()).as("it may be elected already").isZero();
    leading.isrAnswered(proposal, committed(1, SELF, SECOND));
    followerFetched(leading, SECOND, 1);
    assertThat(answers.next().isStored()).isTrue();
  }

  @Test
  void ifTheControllerHasANewerRegistrationTheProposalCountsUntilItArrives() {
    for (ErrorCode error :
        List.of(ErrorCode.INVALID_UPDATE_VERSION, ErrorCode.FENCED_LEADER_EPOCH)) {
      LeaderRole leading = leading(SELF);
      long end = log.view().logEndOffset();
      followerFetched(leading, SECOND, end);
      IsrProposal proposal = Objects.requireNonNull(owner.takeProposal());
      leading.append(Batches.allReplicas("a"), answers);
      leading.isrAnswered(proposal, refused(error));
      assertThat(log.view().highWatermark()).as("after %s", error).isEqualTo(end);
      assertThat(owner.takeProposal()).isNull();
      leading.isrCommitted(new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF)));
      assertThat(answers.next().isStored()).isTrue();
    }
  }

  @Test
  void theRoleEndsWhenTheControllerHasElectedAnotherLeader() {
    LeaderRole leading = leading(SELF);
    followerFetched(leading, SECOND, 0);
    IsrProposal proposal = Objects.requireNonNull(owner.takeProposal());
    assertThat(owner.isReplaced()).isFalse();
    leading.isrAnswered(proposal, refused(ErrorCode.NEW_LEADER_ELECTED));
    assertThat(owner.isReplaced()).isTrue();
  }

  @Test
  void aFinallyRejectedProposalNoLongerCounts() {
    LeaderRole leading = leading(SELF);
    followerFetched(leading, SECOND, 0);
    IsrProposal proposal = Objects.requireNonNull(owner.takeProposal());
    leading.append(Batches.allReplicas("a"), answers);
    leading.isrAnswered(proposal, refused(ErrorCode.INELIGIBLE_REPLICA));
    assertThat(answers.next().isStored()).isTrue();
  }
}
