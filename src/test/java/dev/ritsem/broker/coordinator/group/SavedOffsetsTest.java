package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicPurged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicSoftDeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicUndeleted;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The offsets of topics that are deleted and undeleted. */
class SavedOffsetsTest {
  private static final long RETENTION_MS = GroupDriver.SETTINGS.retentionMs();
  private static final TopicId ID = new TopicId(4, 4);
  private static final TopicId SUCCESSOR = new TopicId(5, 5);

  private final GroupDriver group = new GroupDriver();
  private ClusterImage image = GroupDriver.with(ClusterImage.EMPTY, "t", ID);

  @BeforeEach
  void commit() {
    group.driver.topics(image);
    group.commit(at(ID, 10));
  }

  @Test
  void offsetsAreHiddenAndDoNotExpireWhileTheirTopicIsDeleted() {
    delete(ID);
    group.driver.advanceMs(3 * RETENTION_MS);
    assertThat(group.offsets()).isEmpty();
    assertThat(offset(TopicId.ZERO)).isEqualTo(-1);
    assertThat(group.fetch("t#" + ID, 0, false).offset()).isEqualTo(-1);

    show(image.apply(new TopicUndeleted(ID)));

    assertThat(offset(ID)).isEqualTo(10);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=10}");
  }

  @Test
  void commitsToASuccessorLeaveThemAlone() {
    delete(ID);
    show(GroupDriver.with(image, "t", SUCCESSOR));
    assertThat(offset(SUCCESSOR)).isEqualTo(-1);
    assertThat(group.commit(at(SUCCESSOR, 1)).response()).containsExactly(ErrorCode.NONE);
    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");
    group.deleteOffsets(new TopicPartition("t", 0));

    delete(SUCCESSOR);
    show(image.apply(new TopicUndeleted(ID)));

    assertThat(offset(ID)).isEqualTo(10);
  }

  @Test
  void aCoordinatorThatHasNotSeenTheDeletionSavesThemBeforeTheFirstCommit() {
    assertThat(group.commit(at(SUCCESSOR, 1)).response())
        .containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(group.commit(at(SUCCESSOR, 1)).response()).containsExactly(ErrorCode.NONE);

    assertThat(offset(SUCCESSOR)).isEqualTo(1);
    assertThat(offset(ID)).isEqualTo(10);
  }

  @Test
  void anOffsetWithoutATopicIdIsSavedToo() {
    group.commit(at(TopicId.ZERO, 11));
    delete(ID);
    show(GroupDriver.with(image, "t", SUCCESSOR));

    assertThat(offset(SUCCESSOR)).isEqualTo(-1);
    assertThat(offset(ID)).isEqualTo(11);
  }

  @Test
  void aTransactionCommitsItsOffsetWhileTheTopicIsDeleted() {
    group.commitInTransaction(7, at(ID, 11));
    delete(ID);
    group.driver.endTransaction(7, true);
    assertThat(group.offsets()).isEmpty();

    show(image.apply(new TopicUndeleted(ID)));

    assertThat(group.offsets().toString()).isEqualTo("{t-0=11}");
  }

  @Test
  void aSavedOffsetDoesNotReturnAfterItsSuccessorIsDeleted() {
    delete(ID);
    show(image.apply(new TopicUndeleted(ID)));
    group.commit(at(ID, 20));
    assertThat(offset(ID)).isEqualTo(20);

    group.deleteOffsets(new TopicPartition("t", 0));

    assertThat(group.driver.machine().isEmpty()).isTrue();
  }

  @Test
  void aCommitToASuccessorWaitsForAnOpenTransaction() {
    group.commitInTransaction(7, at(ID, 11));
    delete(ID);
    show(GroupDriver.with(image, "t", SUCCESSOR));
    assertThat(group.commit(at(SUCCESSOR, 1)).response())
        .containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

    group.driver.endTransaction(7, true);
    group.commit(at(SUCCESSOR, 1));
    assertThat(group.commit(at(SUCCESSOR, 1)).response()).containsExactly(ErrorCode.NONE);
    assertThat(offset(ID)).isEqualTo(11);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void nothingLooksAtEveryOpenTransactionOfAPartition() {
    int count = 50_000;
    for (int producer = 0; producer < count; producer++) {
      group.commitInTransaction(producer, at(ID, 11));
    }

    delete(ID);

    for (int i = 0; i < count; i++) {
      assertThat(group.fetch("t", 0, /* requireStable= */ true).error()).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void theyMoveBackToKafkasKey() {
    delete(ID);
    show(image.apply(new TopicUndeleted(ID)));
    assertThat(offset(TopicId.ZERO)).isEqualTo(-1);

    group.driver.advanceMs(GroupDriver.SETTINGS.retentionCheckIntervalMs());

    assertThat(offset(TopicId.ZERO)).isEqualTo(10);
  }

  @Test
  void aPurgeRemovesThem() {
    delete(ID);

    show(image.apply(new TopicPurged(ID)));

    assertThat(group.driver.machine().isEmpty()).isTrue();
  }

  private static CommitOffsets.Partition at(TopicId topic, long offset) {
    return new CommitOffsets.Partition("t", topic, 0, offset, -1, "");
  }

  private long offset(TopicId topic) {
    return group.fetch("t", topic, 0, /* requireStable= */ false).offset();
  }

  private void delete(TopicId topic) {
    show(image.apply(new TopicSoftDeleted(topic, "a", 0, 1)));
  }

  private void show(ClusterImage next) {
    image = next;
    group.driver.topics(next);
  }
}
