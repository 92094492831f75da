package dev.ritsem.broker.coordinator.group;

import static dev.ritsem.broker.coordinator.group.GroupDriver.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group's offsets, and which membership answers a request. */
class GroupStateMachineTest {
  static final String GROUP = "readers";

  private static final CommitterIdentity MEMBER = new CommitterIdentity("m", null, 3, false, 9);
  private static final TopicId ID = new TopicId(4, 4);

  private final GroupDriver group = new GroupDriver();

  @Test
  void aCommitIsReturnedWithAllItsFields() {
    Answer<List<ErrorCode>> commit =
        group.commit(
            new CommitOffsets.Partition("t", ID, 0, 42, 5, "note"), at("t", 1, 43), at("s", 0, 7));

    assertThat(commit.response()).containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NONE);
    assertThat(group.fetch("t", 0, false))
        .isEqualTo(new PartitionOffset(0, 42, 5, "note", ErrorCode.NONE));
    assertThat(group.fetch("t", 9, false))
        .isEqualTo(new PartitionOffset(9, -1, -1, "", ErrorCode.NONE));
    assertThat(group.offsets().toString()).isEqualTo("{s-0=7, t-0=42, t-1=43}");

    group.driver.reload();
    assertThat(group.fetch("t", 0, false).metadata()).isEqualTo("note");
    assertThat(group.offsets().toString()).isEqualTo("{s-0=7, t-0=42, t-1=43}");
  }

  @Test
  void aResponseWaitsUntilItsOffsetsAreInTheLog() {
    group.driver.holdAppends();
    Answer<List<ErrorCode>> commit = group.commit("t", 0, 1);
    Answer<List<FetchOffsets.TopicOffsets>> fetch = group.fetch(null, false);
    assertThat(commit.isOpen()).isTrue();
    assertThat(fetch.isOpen()).isTrue();

    group.driver.commitNext();
    assertThat(commit.response()).containsExactly(ErrorCode.NONE);
    assertThat(fetch.response()).hasSize(1);
  }

  @Test
  void aRejectedAppendLeavesTheOffsetsUnchanged() {
    group.commit("t", 0, 1);
    group.driver.holdAppends();
    Answer<List<ErrorCode>> commit = group.commit("t", 0, 2);

    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    assertThat(commit.response()).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.driver.releaseAppends();
    assertThat(group.offsets().toString()).isEqualTo("{t-0=1}");
    assertThat(group.classic.calls).contains("rolled back by COORDINATOR_NOT_AVAILABLE");
  }

  @Test
  void tooLongMetadataIsRejectedForItsPartitionOnly() {
    Answer<List<ErrorCode>> commit =
        group.commit(
            new CommitOffsets.Partition("t", TopicId.ZERO, 0, 1, -1, "123456789"),
            new CommitOffsets.Partition("t", TopicId.ZERO, 1, 1, -1, "12345678"));

    assertThat(commit.response())
        .containsExactly(ErrorCode.OFFSET_METADATA_TOO_LARGE, ErrorCode.NONE);
    assertThat(group.offsets().toString()).isEqualTo("{t-1=1}");
  }

  @Test
  void aMemberOfAMissingGroupIsRejectedByVersion() {
    assertThat(group.commit(MEMBER, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    CommitterIdentity old = new CommitterIdentity("m", null, 3, false, 8);
    assertThat(group.commit(old, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    CommitterIdentity oldTransactional = new CommitterIdentity("m", null, 3, true, 5);
    assertThat(group.commit(oldTransactional, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    CommitterIdentity transactional = new CommitterIdentity("m", null, 3, true, 6);
    assertThat(group.commit(transactional, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(group.driver.machine().isEmpty()).isTrue();

    group.commit("t", 0, 1);
    assertThat(group.commit(MEMBER, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMembershipThatRefusesRefusesAll() {
    group.classic.members = true;
    group.classic.refusal = new WireException(ErrorCode.ILLEGAL_GENERATION, "too late");

    assertThat(group.commit(MEMBER, -1, at("t", 0, 1)).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.fetch(null, false).refusal()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.deleteOffsets(new TopicPartition("t", 0)).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.driver.events()).isEmpty();
  }

  @Test
  void onePartitionThatIsNotTheMembersRefusesTheWholeCommit() {
    group.consumer.members = true;
    group.consumer.partitionValidator =
        (topic, id, partition) -> {
          if (partition == 1) {
            throw new WireException(ErrorCode.STALE_MEMBER_EPOCH, "not yours");
          }
        };

    assertThat(group.commit(MEMBER, -1, at("t", 0, 1), at("t", 1, 1)).refusal())
        .isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(group.driver.events()).isEmpty();
    assertThat(group.commit(MEMBER, -1, at("t", 0, 1)).response()).containsExactly(ErrorCode.NONE);
  }

  @Test
  void aCommitForAnInvalidPartitionIsRejected() {
    assertThat(group.fetch("a", -1, true).offset()).isEqualTo(PartitionOffset.NO_OFFSET);
  }

  @Test
  void anOffsetOfADeletedTopicOfTheSameNameIsIgnored() {
    group.commit(new CommitOffsets.Partition("t", ID, 0, 42, -1, ""));

    assertThat(group.fetch("t", ID, 0, false).offset()).isEqualTo(42);
    assertThat(group.fetch("t", new TopicId(5, 5), 0, false).offset()).isEqualTo(-1);
    assertThat(group.fetch("t", TopicId.ZERO, 0, false).offset()).isEqualTo(42);
  }

  @Test
  void offsetsOfTopicsInUseAreNotDeleted() {
    group.commit(at("used", 0, 1), at("unused", 0, 2));
    group.classic.members = true;
    group.classic.subscribed.add("used");

    Answer<List<ErrorCode>> deletion =
        group.deleteOffsets(
            new TopicPartition("used", 0),
            new TopicPartition("unused", 0),
            new TopicPartition("unused", 1));

    assertThat(deletion.response())
        .containsExactly(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC, ErrorCode.NONE, ErrorCode.NONE);
    assertThat(group.offsets().toString()).isEqualTo("{used-0=1}");
  }

  @Test
  void missingOffsetsCannotBeDeleted() {
    assertThat(group.deleteGroup().refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(group.deleteOffsets(new TopicPartition("t", 0)).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(group.driver.events()).isEmpty();
  }

  @Test
  void anEmptyGroupIsDeletedWithItsOffsetsAndItsMembership() {
    group.commit(at("t", 0, 1), at("t", 1, 2));
    group.commitInTransaction(7, at("u", 0, 3));
    group.classic.replay(FakeMembership.metadata());
    group.classic.members = true;
    assertThat(group.deleteGroup().refusal()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

    group.classic.members = false;
    assertThat(group.deleteGroup().response()).isEqualTo(ErrorCode.NONE);
    assertThat(group.driver.machine().isEmpty()).isTrue();
    assertThat(group.driver.events()).last().isEqualTo(new ClassicGroupRemoved(GROUP));
  }

  @Test
  void aGroupIsListedByItsExistingParts() {
    assertThat(group.driver.machine().listing()).isNull();
    group.commit("t", 0, 1);
    assertThat(group.driver.machine().listing())
        .isEqualTo(new GroupListing(GROUP, "", "Empty", ClassicGroup.TYPE));
    group.consumer.members = true;
    assertThat(group.driver.machine().listing())
        .isEqualTo(new GroupListing(GROUP, "consumer", "Stable", ConsumerGroup.TYPE));
  }
}
