package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.coordinator.group.consumer.PatternsMatched;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Offsets and both protocols in one group: responses, fencing, and the state at the end. */
class WholeGroupTest {
  private static final String MEMBER = "AAAAAAAAAAAAAAAAAAAAAQ";

  private final WholeGroup group = new WholeGroup();

  @Test
  void membersOfTheClassicProtocolCommitInTheirGeneration() {
    JoinGroupResult member = group.formClassic();

    assertThat(group.commit(member.memberId(), member.generation()).response())
        .containsExactly(ErrorCode.NONE);
    assertThat(group.commit(member.memberId(), member.generation() + 1).refusal())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.commit("somebody", member.generation()).refusal())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.commit("", -1).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.delete().refusal()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    assertThat(listing())
        .isEqualTo(new GroupListing("whole", "consumer", "Stable", ClassicGroup.TYPE));

    group.driver.reload();
    assertThat(group.heartbeat(member.memberId(), member.generation())).isEqualTo(ErrorCode.NONE);
    assertThat(group.commit(member.memberId(), member.generation()).response())
        .containsExactly(ErrorCode.NONE);
  }

  @Test
  void theTimersOfPendingMembersStayChargedAfterAnUpgrade() {
    group.formClassic();
    for (int i = 0; i < 1_000; i++) {
      assertThat(group.join("", /* memberIdRequired= */ true).response().error())
          .isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
    }

    group.consumerHeartbeat("new", 0).response();

    assertThat(group.driver.memory().used() - group.driver.machine().heapBytes())
        .isGreaterThan(1_000 * 100);
  }

  @Test
  void anEmptyGroupAcceptsCommitsOfToolsAndIsDeletedCompletely() {
    JoinGroupResult member = group.formClassic();
    group.commit(member.memberId(), member.generation());
    group.leave(member.memberId());

    assertThat(group.commit("", -1).response()).containsExactly(ErrorCode.NONE);
    assertThat(group.delete().response()).isEqualTo(ErrorCode.NONE);
    assertThat(group.driver.machine().isEmpty()).isTrue();
    group.driver.reload();
    assertThat(group.driver.machine().isEmpty()).isTrue();
    assertThat(group.commit(member.memberId(), member.generation()).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void theRetentionOfOffsetsCountsFromTheTimeAtWhichTheGroupBecameEmpty() {
    long retentionMs = group.settings.offsets().retentionMs();
    JoinGroupResult member = group.formClassic();
    group.commit(member.memberId(), member.generation());
    long endMs = group.driver.nowMs() + retentionMs;
    while (group.driver.nowMs() < endMs) {
      assertThat(group.heartbeat(member.memberId(), member.generation())).isEqualTo(ErrorCode.NONE);
      group.driver.advanceMs(30_000);
    }
    group.leave(member.memberId());

    group.driver.reload();
    group.driver.advanceMs(retentionMs - 1);
    assertThat(listing())
        .isEqualTo(new GroupListing("whole", "consumer", "Empty", ClassicGroup.TYPE));
    group.driver.advanceMs(group.settings.offsets().retentionCheckIntervalMs() + 1);
    assertThat(group.driver.machine().isEmpty()).isTrue();
    assertThat(group.driver.events()).last().isEqualTo(new ClassicGroupRemoved("whole"));
  }

  @Test
  void membersOfTheConsumerProtocolCommitInTheirEpoch() {
    int epoch = formConsumer();

    assertThat(group.commit(MEMBER, epoch).response()).containsExactly(ErrorCode.NONE);
    assertThat(group.commit(MEMBER, epoch + 1).refusal()).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(group.commit("", -1).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.delete().refusal()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    assertThat(group.describeClassic().refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(Objects.requireNonNull(listing()).type()).isEqualTo(ConsumerGroup.TYPE);

    group.driver.reload();
    assertThat(group.commit(MEMBER, epoch).response()).containsExactly(ErrorCode.NONE);
  }

  @Test
  void anEmptyGroupIsReplacedByOneOfTheOtherProtocol() {
    formConsumer();
    group.consumerHeartbeat(MEMBER, -1);
    assertThat(group.commit("", -1).response()).containsExactly(ErrorCode.NONE);

    JoinGroupResult member = group.formClassic();
    assertThat(group.driver.events())
        .contains(new RecordRemoved("whole", RecordType.CONSUMER_GROUP_METADATA, null));
    assertThat(Objects.requireNonNull(listing()).type()).isEqualTo(ClassicGroup.TYPE);
    group.leave(member.memberId());

    int epoch = formConsumer();
    assertThat(group.driver.events()).contains(new ClassicGroupRemoved("whole"));
    group.driver.reload();
    assertThat(Objects.requireNonNull(listing()).type()).isEqualTo(ConsumerGroup.TYPE);
    assertThat(group.commit(MEMBER, epoch).response()).containsExactly(ErrorCode.NONE);
  }

  @Test
  void aGroupChangesItsProtocolWhileItIsActive() {
    JoinGroupResult old = group.formClassic();
    group.commit(old.memberId(), old.generation());

    Answer<ConsumerHeartbeatResult> joined = group.consumerHeartbeat(MEMBER, 0);
    assertThat(joined.refusal()).isNull();
    assertThat(Objects.requireNonNull(listing()).type()).isEqualTo(ConsumerGroup.TYPE);
    assertThat(group.heartbeat(old.memberId(), old.generation()))
        .isIn(ErrorCode.NONE, ErrorCode.REBALANCE_IN_PROGRESS);

    group.driver.reload();
    assertThat(group.consumerHeartbeat(MEMBER, -1).refusal()).isNull();
    assertThat(Objects.requireNonNull(listing()).type()).isEqualTo(ClassicGroup.TYPE);
    assertThat(group.heartbeat(old.memberId(), old.generation()))
        .isNotEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void aGroupWithOnlyOffsetsIsDescribedWithoutMembers() {
    assertThat(group.describeClassic().refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    group.commit("", -1);

    assertThat(group.describeClassic().response().state()).isEqualTo("Empty");
    assertThat(group.describeClassic().response().members()).isEmpty();
  }

  @Test
  void aMemberOfAGroupWithOnlyOffsetsMayJoinAgainIfItsHeartbeatIsValid() {
    group.commit("", -1);

    assertThat(group.consumerHeartbeat(MEMBER, 9).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.consumerHeartbeat(MEMBER, "", 9).refusal())
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aClosedConnectionOfAMissingGroupHasNoEffect() {
    group.driver.tell(new MemberDisconnected("whole", MEMBER, "ada"));
    assertThat(group.driver.machine().isEmpty()).isTrue();
  }

  private int formConsumer() {
    ConsumerHeartbeatResult joined = group.consumerHeartbeat(MEMBER, 0).response();
    return group.consumerHeartbeat(MEMBER, joined.memberEpoch()).response().memberEpoch();
  }

  private @Nullable GroupListing listing() {
    return group.driver.machine().listing();
  }

  /** Otherwise they would keep the room of later results for good. */
  @Test
  void matchedPatternsAreTakenEvenIfTheGroupHasGone() {
    PatternsMatched result =
        new PatternsMatched(WholeGroup.GROUP, List.of(), new CompletableFuture<>());

    group.driver.tell(result);

    assertThat(result.taken()).isCompleted();
  }
}
