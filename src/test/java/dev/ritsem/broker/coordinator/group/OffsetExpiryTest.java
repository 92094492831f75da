package dev.ritsem.broker.coordinator.group;

import static dev.ritsem.broker.coordinator.group.GroupDriver.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metrics.Metrics;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When offsets are forgotten of themselves. Retention is a minute, looked after every 10 s. */
class OffsetExpiryTest {
  private static final long RETENTION_MS = GroupDriver.SETTINGS.retentionMs();
  private static final long INTERVAL_MS = GroupDriver.SETTINGS.retentionCheckIntervalMs();
  private static final TopicId ID = new TopicId(4, 4);
  private static final int MORE_THAN_A_BATCH = 2_500;

  private final GroupDriver group = new GroupDriver();

  @Test
  void offsetsWithoutAMembershipExpireAfterTheirLastCommit() {
    group.commit("t", 0, 1);
    group.driver.advanceMs(RETENTION_MS / 2);
    group.commit("t", 1, 1);

    group.driver.advanceMs(RETENTION_MS / 2 - 1);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=1, t-1=1}");
    group.driver.advanceMs(INTERVAL_MS);
    assertThat(group.offsets().toString()).isEqualTo("{t-1=1}");
    group.driver.advanceMs(RETENTION_MS);
    assertThat(group.driver.machine().isEmpty()).isTrue();
    assertThat(group.driver.isIdle()).isTrue();
  }

  /** Clients up to OffsetCommit version 4 name the time; the largest number means forever. */
  @ParameterizedTest
  @ValueSource(longs = {Long.MAX_VALUE, Long.MAX_VALUE - 1, Long.MIN_VALUE})
  void aRetentionOutOfRangeDoesNotExpireAtOnce(long retentionMs) {
    group.commit(
        new CommitterIdentity("", null, -1, false, 4), retentionMs, GroupDriver.at("t", 0, 1));

    group.driver.advanceMs(RETENTION_MS - 1);
    assertThat(group.offsets()).hasSize(1);
  }

  @Test
  void offsetsExpireAfterTheGroupBecameEmptyAndTheGroupIsDeleted() {
    group.commit("t", 0, 1);
    group.classic.replay(FakeMembership.metadata());
    group.classic.retainedFromMs = group.driver.nowMs() + RETENTION_MS;

    group.driver.advanceMs(2 * RETENTION_MS - INTERVAL_MS);
    assertThat(group.offsets()).hasSize(1);
    group.driver.advanceMs(2 * INTERVAL_MS);
    assertThat(group.offsets()).isEmpty();
    assertThat(group.driver.events()).last().isEqualTo(new ClassicGroupRemoved("readers"));
  }

  @Test
  void anEmptyMembershipWithoutOffsetsIsDeleted() {
    group.classic.replay(FakeMembership.metadata());
    group.driver.reload();
    group.classic.replay(FakeMembership.metadata());
    group.fetch(null, false);

    group.driver.advanceMs(INTERVAL_MS);
    assertThat(group.driver.events()).containsExactly(new ClassicGroupRemoved("readers"));
  }

  @Test
  void offsetsStayWhileTheMembershipNeedsThem() {
    group.commit("t", 0, 1);
    group.classic.members = true;
    group.classic.retainedFromMs = CommitValidator.NOT_YET;

    group.driver.advanceMs(3 * RETENTION_MS);
    assertThat(group.offsets()).hasSize(1);
  }

  @Test
  void ofAnActiveGroupOnlyOffsetsWithoutSubscribersExpire() {
    group.commit(at("read", 0, 1), at("unread", 0, 2));
    group.consumer.members = true;
    group.consumer.subscribed.add("read");

    group.driver.advanceMs(RETENTION_MS + INTERVAL_MS);
    assertThat(group.offsets().toString()).isEqualTo("{read-0=1}");
  }

  @Test
  void anOffsetExpiresAfterItsClientsRetention() {
    CommitterIdentity nobody = new CommitterIdentity("", null, -1, false, 4);
    group.commit(nobody, 3 * RETENTION_MS, at("late", 0, 1));
    group.commit(nobody, INTERVAL_MS, at("soon", 0, 1));

    group.driver.advanceMs(2 * INTERVAL_MS);
    assertThat(group.offsets().toString()).isEqualTo("{late-0=1}");
    group.driver.reload();
    group.driver.advanceMs(2 * RETENTION_MS);
    assertThat(group.offsets().toString()).isEqualTo("{late-0=1}");
    group.driver.advanceMs(RETENTION_MS);
    assertThat(group.offsets()).isEmpty();
  }

  @Test
  void anOffsetInAnOpenTransactionKeepsTheCommittedOne() {
    group.commit("t", 0, 1);
    group.commitInTransaction(7, at("t", 0, 2));

    group.driver.advanceMs(RETENTION_MS + INTERVAL_MS);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");
    group.driver.endTransaction(7, false);
    group.driver.advanceMs(INTERVAL_MS);
    assertThat(group.offsets()).isEmpty();
  }

  @Test
  void manyExpiredOffsetsAreWrittenInSeveralBatches() {
    group.commit(
        IntStream.range(0, MORE_THAN_A_BATCH)
            .mapToObj(partition -> at("t", partition, 1))
            .toArray(CommitOffsets.Partition[]::new));

    group.driver.holdAppends();
    group.driver.advanceMs(RETENTION_MS + INTERVAL_MS);
    assertThat(group.driver.heldAppends()).isEqualTo(3);
    group.driver.releaseAppends();
    assertThat(group.driver.machine().isEmpty()).isTrue();
  }

  @Test
  void offsetsOfADeletedTopicExpireImmediately() {
    ClusterImage before =
        GroupDriver.with(
            GroupDriver.with(ClusterImage.EMPTY, "gone", ID), "stays", new TopicId(5, 5));
    group.driver.topics(before);
    group.commit(
        new CommitOffsets.Partition("gone", ID, 0, 1, -1, ""), at("gone", 1, 2), at("stays", 0, 3));
    group.commitInTransaction(7, at("gone", 2, 2));

    group.driver.topics(before.apply(new TopicDeleted(ID)));
    group.driver.endTransaction(7, true);

    assertThat(group.offsets().toString()).isEqualTo("{stays-0=3}");
  }

  @Test
  void offsetsThatWaitForTheirRemovalAreChargedButNotKept() {
    ClusterImage before = GroupDriver.with(ClusterImage.EMPTY, "t", ID);
    group.driver.topics(before);
    CommitOffsets.Partition[] offsets =
        IntStream.range(0, MORE_THAN_A_BATCH)
            .mapToObj(partition -> at("t", partition, 1))
            .toArray(CommitOffsets.Partition[]::new);
    group.commitInTransaction(7, offsets);
    group.driver.topics(before.apply(new TopicDeleted(ID)));

    group.driver.endTransaction(7, false);

    assertThat(group.driver.machine().heapBytes()).isGreaterThan((MORE_THAN_A_BATCH - 1_000) * 50);
    group.driver.advanceMs(100);
    assertThat(group.driver.machine().heapBytes()).isLessThan(10_000);
  }

  /** A long ID allows three removals at a time, and each covers all transactions. */
  @Test
  void offsetsThatAreGoneDoNotCountAsRemovals() {
    String groupId = "g".repeat(32_000);
    var driver =
        new StateMachineDriver<>(
            groupId,
            id ->
                new GroupStateMachine(
                    id,
                    GroupDriver.SETTINGS,
                    group.classic,
                    group.consumer,
                    List.of(),
                    new GroupMeters(new Metrics())),
            GroupTypes.RECORDS);
    ClusterImage before = GroupDriver.with(ClusterImage.EMPTY, "t", ID);
    driver.topics(before);
    for (long producerId = 0; producerId < 100; producerId++) {
      driver.tell(
          new CommitOffsets(
              groupId,
              new CommitterIdentity("", null, -1, true, 3),
              -1,
              new ProducerIdAndEpoch(producerId, (short) 0),
              List.of(at("t", 0, 1)),
              new Answer<>()));
    }

    driver.topics(before.apply(new TopicDeleted(ID)));

    assertThat(driver.machine().heapBytes()).isLessThan(5_000);
  }

  /** The commit after a rollback has the number of the one that was refused. */
  @Test
  void aRefusedCommitOfADeletedTopicIsNotMistakenForALaterOne() {
    ClusterImage before = GroupDriver.with(ClusterImage.EMPTY, "t", ID);
    group.driver.topics(before);
    group.commit(
        IntStream.range(0, MORE_THAN_A_BATCH)
            .mapToObj(partition -> at("t", partition, 1))
            .toArray(CommitOffsets.Partition[]::new));
    group.driver.holdAppends();
    group.commit("t", MORE_THAN_A_BATCH, 1);
    group.driver.topics(
        GroupDriver.with(before.apply(new TopicDeleted(ID)), "t", new TopicId(6, 6)));
    group.driver.refuseNext(ErrorCode.NOT_ENOUGH_REPLICAS);
    group.driver.releaseAppends();

    group.driver.advanceMs(1);
    group.commit("t", MORE_THAN_A_BATCH, 9);
    group.driver.advanceMs(100);

    assertThat(group.fetch("t", MORE_THAN_A_BATCH, false).offset()).isEqualTo(9);
  }

  @Test
  void offsetsOfAnUnknownTopicStay() {
    group.driver.topics(ClusterImage.EMPTY);
    group.commit(new CommitOffsets.Partition("new", ID, 0, 1, -1, ""));

    group.driver.topics(GroupDriver.with(ClusterImage.EMPTY, "other", new TopicId(5, 5)));
    assertThat(group.offsets()).hasSize(1);
    group.driver.topics(GroupDriver.with(ClusterImage.EMPTY, "new", ID));
    group.driver.advanceMs(2 * INTERVAL_MS);
    assertThat(group.offsets()).hasSize(1);
  }

  @Test
  void offsetsOfATopicDeletedMeanwhileExpireWithTheNextChecks() {
    group.driver.topics(GroupDriver.with(ClusterImage.EMPTY, "gone", ID));
    group.commit(new CommitOffsets.Partition("gone", ID, 0, 1, -1, ""));
    group.driver.reload();
    group.driver.topics(GroupDriver.with(ClusterImage.EMPTY, "gone", ID));

    GroupDriver elsewhere = new GroupDriver();
    elsewhere.driver.topics(ClusterImage.EMPTY);
    elsewhere.commit(new CommitOffsets.Partition("gone", ID, 0, 1, -1, ""));
    elsewhere.driver.advanceMs(2 * INTERVAL_MS);

    assertThat(elsewhere.offsets()).isEmpty();
    group.driver.advanceMs(2 * INTERVAL_MS);
    assertThat(group.offsets()).hasSize(1);
  }

  @Test
  void aRecreatedTopicKeepsItsLaterCommits() {
    TopicId again = new TopicId(6, 6);
    ClusterImage before = GroupDriver.with(ClusterImage.EMPTY, "t", ID);
    group.driver.topics(before);
    group.commit(
        IntStream.range(0, MORE_THAN_A_BATCH)
            .mapToObj(partition -> new CommitOffsets.Partition("t", ID, partition, 1, -1, ""))
            .toArray(CommitOffsets.Partition[]::new));

    ClusterImage deleted = before.apply(new TopicDeleted(ID));
    group.driver.topics(deleted);
    assertThat(group.offsets()).hasSize(MORE_THAN_A_BATCH - 1_000);
    group.driver.topics(GroupDriver.with(deleted, "t", again));
    group.commit(new CommitOffsets.Partition("t", again, MORE_THAN_A_BATCH - 1, 9, -1, ""));
    group.driver.advanceMs(100);

    assertThat(group.offsets().toString()).isEqualTo("{t-2499=9}");
  }

  /** Kafka Streams commits no offset of a partition without new records. */
  @Test
  void anOldOffsetSurvivesARestartOfAllMembers() {
    group.commit("t", 0, 1);
    group.consumer.members = true;
    group.consumer.subscribed.add("t");
    group.driver.advanceMs(2 * RETENTION_MS);

    group.consumer.members = false;
    group.consumer.subscribed.clear();

    group.driver.advanceMs(RETENTION_MS - 2 * INTERVAL_MS);
    assertThat(group.offsets()).hasSize(1);
    group.driver.advanceMs(3 * INTERVAL_MS);
    assertThat(group.offsets()).isEmpty();
  }
}
