package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader answers appends and deletions that wait for the disk or for followers. */
class LeaderRoleWaitingTest extends LeaderFixture {
  private final List<ErrorCode> deletions = new ArrayList<>();

  @Test
  void aNewLeaderRecordsItsEpochAndCommitsWhatOnlyItNeedsToHave() {
    log.appendAsLeader(Batches.of("a", "b"), 1);

    LeaderRole leading = leading(SELF);
    leading.begin();

    assertThat(leading.epochStart()).isEqualTo(2);
    assertThat(log.view().latestEpoch()).isEqualTo(EPOCH.value());
    assertThat(log.view().highWatermark()).isEqualTo(2);
    assertThat(owner.takeViewChange()).isTrue();
    assertThat(owner.takeFlush()).isFalse();
  }

  @Test
  void readersSeeAnAcknowledgedAppendAtOnce() {
    leading(SELF).append(Batches.allReplicas("a"), answers);

    assertThat(answers.next().isStored()).isTrue();
    assertThat(Batches.values(log.view())).containsExactly("a");
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void theAppendThatReachesFlushMessagesIsAcknowledgedAfterTheFlush() {
    config = config.with(TopicSettings.FLUSH_MESSAGES, 2L);
    LeaderRole leading = leading(SELF);
    for (int round = 0; round < 2; round++) {
      leading.append(Batches.leaderOnly("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      assertThat(owner.takeFlush()).isFalse();

      leading.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.isEmpty()).isTrue();
      assertThat(owner.takeFlush()).isTrue();
      owner.takeViewChange();

      log.flush();
      leading.flushed();
      assertThat(answers.next().isStored()).isTrue();
      assertThat(owner.takeViewChange()).isTrue();
    }
  }

  @Test
  void aFlushAcknowledgesOnlyWhatItHasWritten() {
    config = config.with(TopicSettings.FLUSH_MESSAGES, 1L);
    LeaderRole leading = leading(SELF);
    leading.append(Batches.allReplicas("a"), answers);
    log.flush();
    leading.append(Batches.allReplicas("b"), answers);

    leading.flushed();

    assertThat(answers.next().baseOffset()).isZero();
    assertThat(answers.isEmpty()).isTrue();
    assertThat(log.view().highWatermark()).isEqualTo(1);
  }

  @Test
  void aNewLeaderDoesNotCommitRecordsThatAwaitTheirFlush() {
    config = config.with(TopicSettings.FLUSH_MESSAGES, 1L);
    log.appendAsLeader(Batches.of("a"), 1);

    leading(SELF).begin();

    assertThat(log.view().highWatermark()).isZero();
    assertThat(owner.takeFlush()).isTrue();
  }

  @Test
  void eachAppendTimesOutAtItsOwnDeadline() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);
    clock.advanceMs(1_000);
    leading.append(Batches.allReplicas("b"), answers);
    assertThat(owner.wakeUps()).containsExactly(30_000L);

    clock.advanceMs(29_000);
    leading.timeReached();

    assertThat(answers.next().error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(answers.isEmpty()).isTrue();
    assertThat(owner.wakeUps()).containsExactly(30_000L, 1_000L);
  }

  @Test
  void anAppendFailsIfTheIsrHasBecomeTooSmall() {
    config = config.with(TopicSettings.MIN_INSYNC_REPLICAS, 2);
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);

    leading.isrCommitted(new LeaderAndIsr(EPOCH, 1, REPLICAS, List.of(SELF)));
    leading.append(Batches.allReplicas("b"), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    AppendResult refusal = answers.next();
    assertThat(refusal.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(refusal.message()).endsWith("min.insync.replicas is 2");
    assertThat(log.view().highWatermark()).isZero();
  }

  @Test
  void aRefusalNamesTheControllerIfOnlyItFindsTheIsrTooSmall() {
    LeaderRole leading = leading(SELF);
    leading.isrCommitted(
        new LeaderAndIsr(
            EPOCH,
            1,
            REPLICAS,
            List.of(SELF),
            /* hasEligibleLeaders= */ true,
            /* lacksRacks= */ false));

    leading.append(Batches.allReplicas("a"), answers);

    assertThat(answers.next().message()).contains("higher on the controller");
  }

  @Test
  void anAppendFailsIfTheIsrHasLostARack() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a"), answers);

    leading.isrCommitted(
        new LeaderAndIsr(
            EPOCH,
            1,
            REPLICAS,
            List.of(SELF),
            /* hasEligibleLeaders= */ true,
            /* lacksRacks= */ true));
    leading.append(Batches.allReplicas("b"), answers);

    assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    assertThat(answers.next().message()).endsWith("ritsem.min.insync.racks requires more racks");
  }

  @Test
  void aLowerMinInsyncReplicasCommitsTheRecordsThatWereHeldBack() {
    config = config.with(TopicSettings.MIN_INSYNC_REPLICAS, 2);
    LeaderRole leading = leading(SELF);
    leading.append(Batches.leaderOnly("a"), answers);
    assertThat(log.view().highWatermark()).isZero();
    owner.takeViewChange();

    leading.reconfigure(LogConfig.defaults());

    assertThat(log.view().highWatermark()).isEqualTo(1);
    assertThat(owner.takeViewChange()).isTrue();
  }

  @Test
  void aFullDiskEndsTheRole() {
    LeaderRole leading = leading(SELF);
    disk.fullAfter(0);

    assertThatThrownBy(() -> leading.append(Batches.leaderOnly("a"), answers))
        .hasMessage("an append failed");
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
  }

  @Test
  void aLackOfFileHandlesFailsOnlyTheAppend() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_BYTES, 100));
    LeaderRole leading = leading(SELF);
    leading.append(Batches.leaderOnly("a"), answers);
    disk.refuseOpen(true);
    leading.append(Batches.leaderOnly("b"), answers);
    disk.refuseOpen(false);
    leading.append(Batches.leaderOnly("c"), answers);

    assertThat(answers.next().isStored()).isTrue();
    assertThat(answers.next().error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(answers.next().baseOffset()).isEqualTo(1);
  }

  @Test
  void aDeletionIsConfirmedWhenTheWholeIsrHasJournaledIt() {
    LeaderRole leading = withTwoCommittedRecords();

    assertThat(leading.deleteRecordsBefore(1)).isEqualTo(1);
    leading.awaitDeletion(1, deletions::add);
    assertThat(owner.watchesFollowers()).as("the follower lacks the deletion").isTrue();
    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, new LeaderEpoch(3), 1);
    followerFetched(leading, SECOND, 2);
    assertThat(deletions).as("reported in another epoch").isEmpty();

    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, EPOCH, 1);
    followerFetched(leading, SECOND, 2);
    assertThat(deletions).containsExactly(ErrorCode.NONE);
  }

  @Test
  void aDeletionWaitsForTheLeadersOwnJournal() {
    LeaderRole leading = leading(SELF);
    leading.append(Batches.allReplicas("a"), answers);
    log.integrity().journaled(LogManifest.EMPTY);

    leading.awaitDeletion(leading.deleteRecordsBefore(1), deletions::add);
    assertThat(deletions).isEmpty();
    assertThat(leading.isSettledAt(0)).isFalse();

    log.integrity().journaled(LogManifest.startingAt(1));
    leading.flushed();
    assertThat(deletions).containsExactly(ErrorCode.NONE);
    assertThat(leading.isSettledAt(0)).isTrue();
  }

  @Test
  void waitingDeletionsAreLimitedAndEndWithTheRole() {
    LeaderRole leading = withTwoCommittedRecords();
    leading.deleteRecordsBefore(1);
    for (int i = 0; i <= LeaderRole.WAITING_DELETIONS_MAX; i++) {
      leading.awaitDeletion(1, deletions::add);
    }
    assertThat(deletions).containsExactly(ErrorCode.REQUEST_TIMED_OUT);

    leading.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker leads");

    assertThat(deletions).hasSize(LeaderRole.WAITING_DELETIONS_MAX + 1);
    assertThat(deletions).endsWith(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(owner.watchesFollowers()).isFalse();
  }

  @Test
  void recordsOfACompactedTopicCannotBeDeleted() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));

    assertThatThrownBy(() -> leading(SELF).deleteRecordsBefore(0))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("cleanup policy");
  }

  @Test
  void theBatchAfterOneThatTheLastRoleGaveUpGetsTheSameError() {
    LeaderRole before = leading(SELF, SECOND);
    before.append(new AppendRequest(Batches.of(9, 0, "a"), (short) 1, 30_000), answers);
    before.append(
        new AppendRequest(Batches.of(9, 1, "b"), AppendRequest.ACKS_ALL, 30_000), answers);
    before.end(ErrorCode.KAFKA_STORAGE_ERROR, "the disk has failed");
    log.truncateTo(1);

    assertThat(leading(SELF).errorForGapBefore(firstOf(Batches.of(9, 2, "c"))))
        .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
  }

  @ParameterizedTest
  @CsvSource({"0, OUT_OF_ORDER_SEQUENCE_NUMBER", "1, NOT_ENOUGH_REPLICAS"})
  void aSequenceGapIsRetriableOnlyIfAnotherLeaderMayHaveRefusedTheBatch(
      int epoch, ErrorCode error) {
    log.appendAsLeader(Batches.of(9, 0, "a"), 0);
    LeaderAndIsr first = new LeaderAndIsr(new LeaderEpoch(epoch), 0, REPLICAS, List.of(SELF));
    LeaderRole leading =
        new LeaderRole(log, refused, first, config, Leaders.node(SELF, clock), owner);

    assertThat(leading.errorForGapBefore(firstOf(Batches.of(9, 2, "c")))).isEqualTo(error);
  }

  private static RecordBatch firstOf(ValidatedBatches batches) {
    return new AppendRequest(batches, (short) 1, 0).firstBatch();
  }

  private LeaderRole withTwoCommittedRecords() {
    LeaderRole leading = leading(SELF, SECOND);
    leading.append(Batches.allReplicas("a", "b"), answers);
    leading.followerStartsAt(SECOND, Leaders.BROKER_EPOCH, EPOCH, 0);
    followerFetched(leading, SECOND, 2);
    leading.checkFollowers();
    return leading;
  }
}
