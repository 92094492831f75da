package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.SESSION_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClassicCommitValidatorTest {
  private final GroupUnderTest group = new GroupUnderTest();

  private ErrorCode commit(
      String memberId, @Nullable String instanceId, int generation, boolean transactional) {
    CommitterIdentity committer =
        new CommitterIdentity(memberId, instanceId, generation, transactional, 9);
    ErrorCode[] error = {ErrorCode.NONE};
    group.act((classic, nowMs, output) -> {
      WireException refusal =
          catchThrowableOfType(
              WireException.class, () -> classic.checkCommit(committer, nowMs, output));
      error[0] = refusal == null ? ErrorCode.NONE : refusal.error();
    });
    return error[0];
  }

  private static @Nullable ErrorCode refusal(Runnable check) {
    WireException refusal = catchThrowableOfType(WireException.class, check::run);
    return refusal == null ? null : refusal.error();
  }

  @Test
  void aNonMemberCanCommitOnlyToAnEmptyGroup() {
    List<String> members = group.stableOf(1);
    assertThat(commit("", null, -1, false)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    group.leave(members.get(0));

    assertThat(commit("", null, -1, false)).isEqualTo(ErrorCode.NONE);
    assertThat(commit("m", null, 1, false)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void membersCommitInTheirGenerationAndNoOther() {
    List<String> members = group.stable(join(), join().instance("i"));

    assertThat(commit(members.get(0), null, 1, false)).isEqualTo(ErrorCode.NONE);
    assertThat(commit(members.get(0), null, 0, false)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(commit("m", null, 1, false)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(commit(members.get(0), "i", 1, false)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(commit(members.get(1), "i", 1, false)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void membersCanCommitDuringAJoinButNotDuringTheAssignment() {
    List<String> members = group.stableOf(2);
    group.tell(join().as(members.get(0)));
    assertThat(commit(members.get(1), null, 1, false)).isEqualTo(ErrorCode.NONE);
    group.tell(join().as(members.get(1)));

    assertThat(commit(members.get(1), null, 1, false)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(commit(members.get(1), null, 2, false)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(commit(members.get(1), null, 2, true)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aTransactionOfAnOldClientHasNoMemberId() {
    group.stableOf(1);

    assertThat(commit("", null, -1, true)).isEqualTo(ErrorCode.NONE);
    assertThat(commit("m", null, 1, true)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aCommitRenewsTheSession() {
    List<String> members = group.stableOf(1);
    group.advanceMs(SESSION_MS - 1);
    commit(members.get(0), null, 1, false);
    group.advanceMs(SESSION_MS - 1);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aGroupWithMembersIsNotDeleted() {
    List<String> members = group.stableOf(1);
    assertThat(refusal(() -> group.group().checkDeleteGroup()))
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    group.leave(members.get(0));
    assertThat(refusal(() -> group.group().checkDeleteGroup())).isNull();

    group.act((classic, nowMs, output) -> classic.remove(output));

    assertThat(group.group().isPresent()).isFalse();
    group.driver.reload();
    assertThat(group.group().isPresent()).isFalse();
  }

  @Test
  void offsetsAreDeletedOfTopicsThatNoConsumerReads() {
    group.stable(join().with(Consumers.cooperative(3)));

    assertThat(refusal(() -> group.group().checkDeleteOffsets())).isNull();
    assertThat(group.group().subscribedTopics().test(Consumers.TOPIC)).isTrue();
    assertThat(group.group().subscribedTopics().test("other")).isFalse();
  }

  @Test
  void anInvalidSubscriptionMayBeForAnyTopic() {
    List<String> members = group.stableOf(1);
    assertThat(group.group().subscribedTopics().test("any")).isTrue();

    group.leave(members.get(0));

    assertThat(group.group().subscribedTopics().test("any")).isFalse();
  }

  @Test
  void offsetsOfOthersThanConsumersAreNotDeletedOneByOne() {
    group.stable(join().type("connect"));

    assertThat(refusal(() -> group.group().checkDeleteOffsets()))
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
  }

  @Test
  void theRetentionOfOffsetsCountsFromWhenTheGroupBecameEmpty() {
    List<String> members = group.stableOf(1);
    assertThat(group.group().retainedFromMs(5)).isEqualTo(CommitValidator.NOT_YET);
    group.advanceMs(1_000);
    group.leave(members.get(0));
    long emptySinceMs = group.driver.nowMs();
    group.advanceMs(1_000);

    assertThat(group.group().retainedFromMs(5)).isEqualTo(emptySinceMs);
    group.driver.reload();
    assertThat(group.group().retainedFromMs(5)).isEqualTo(emptySinceMs);
  }

  @Test
  void theRetentionStartsWithTheCommitForTopicsOfAKnownSubscription() {
    group.stable(join().with(Consumers.cooperative(3)));

    assertThat(group.group().retainedFromMs(5)).isEqualTo(5);
  }
}
