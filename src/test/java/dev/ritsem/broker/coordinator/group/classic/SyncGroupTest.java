package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.REBALANCE_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SyncGroupTest {
  private final GroupUnderTest group = new GroupUnderTest();

  private Answer<JoinGroupResult> leader = new Answer<>();
  private Answer<JoinGroupResult> follower = new Answer<>();

  private void formed() {
    leader = group.tell(join().with(protocol("range", "l")));
    follower = group.tell(join().with(protocol("range", "f")));
    group.advanceMs(1_000);
  }

  private String leaderId() {
    return leader.response().memberId();
  }

  private String followerId() {
    return follower.response().memberId();
  }

  @Test
  void membersWaitForTheLeaderAndGetItsAssignment() {
    formed();
    var waiting = group.sync(followerId(), 1, Map.of());
    assertThat(waiting.isOpen()).isTrue();
    assertThat(group.state()).isEqualTo("CompletingRebalance");

    var own = group.sync(leaderId(), 1, Map.of(leaderId(), "a", followerId(), "b"));

    assertThat(text(own.response().assignment())).isEqualTo("a");
    assertThat(text(waiting.response().assignment())).isEqualTo("b");
    assertThat(waiting.response().protocolType()).isEqualTo("consumer");
    assertThat(waiting.response().protocolName()).isEqualTo("range");
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void theWholeGenerationIsLoggedInOneRecord() {
    formed();
    group.sync(leaderId(), 1, Map.of(leaderId(), "a", followerId(), "b"));

    assertThat(group.driver.events())
        .hasSize(2)
        .last()
        .isInstanceOfSatisfying(
            ClassicGroupMetadata.class,
            logged -> {
              assertThat(logged.generation()).isEqualTo(1);
              assertThat(logged.protocolType()).isEqualTo("consumer");
              assertThat(logged.protocol()).isEqualTo("range");
              assertThat(logged.leader()).isEqualTo(leaderId());
              assertThat(logged.currentStateTimestampMs()).isEqualTo(group.driver.nowMs());
              assertThat(logged.members())
                  .extracting(member -> text(member.subscription()) + text(member.assignment()))
                  .containsExactly("la", "fb");
            });
  }

  @Test
  void assignmentsAreSentAfterTheirCommit() {
    formed();
    group.driver.holdAppends();
    var waiting = group.sync(followerId(), 1, Map.of());
    var own = group.sync(leaderId(), 1, Map.of(leaderId(), "a", followerId(), "b"));
    var again = group.sync(followerId(), 1, Map.of());

    assertThat(own.isOpen()).isTrue();
    assertThat(waiting.isOpen()).isTrue();
    assertThat(again.isOpen()).isTrue();
    group.driver.commitNext();
    assertThat(text(waiting.response().assignment())).isEqualTo("b");
    assertThat(text(again.response().assignment())).isEqualTo("b");
    assertThat(text(own.response().assignment())).isEqualTo("a");
  }

  @Test
  void aFailedAppendOfTheAssignmentIsAnErrorAndAllMembersRejoin() {
    formed();
    group.driver.holdAppends();
    var waiting = group.sync(followerId(), 1, Map.of());
    var own = group.sync(leaderId(), 1, Map.of(leaderId(), "a", followerId(), "b"));
    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.driver.releaseAppends();

    assertThat(own.response().error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(own.response().assignment().length()).isZero();
    assertThat(waiting.response().error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(group.state()).isEqualTo("PreparingRebalance");
    var again = group.tell(join().as(leaderId()));
    group.tell(join().as(followerId()));
    assertThat(again.response().generation()).isEqualTo(2);
  }

  @Test
  void aMemberMissingInTheAssignmentGetsAnEmptyOne() {
    formed();
    group.sync(leaderId(), 1, Map.of(leaderId(), "a"));

    var got = group.sync(followerId(), 1, Map.of());

    assertThat(got.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(got.response().assignment().length()).isZero();
  }

  @Test
  void aStableGroupRepeatsTheAssignment() {
    List<String> members = group.stableOf(2);

    var again = group.sync(members.get(1), 1, Map.of());

    assertThat(text(again.response().assignment())).isEqualTo(members.get(1));
  }

  @Test
  void unknownMembersGenerationsAndProtocolsAreRejected() {
    assertThat(group.sync("m", 1, Map.of()).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    formed();
    assertThat(group.sync("m", 1, Map.of()).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.sync(leaderId(), 0, Map.of()).response().error())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.sync(leaderId(), null, 1, "connect", "range", Map.of()).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(group.sync(leaderId(), null, 1, "consumer", "sticky", Map.of()).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(group.sync(leaderId(), null, 1, "consumer", "range", Map.of()).response().error())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void duringAJoinThereIsNoAssignment() {
    List<String> members = group.stableOf(2);
    group.tell(join().as(members.get(0)));

    assertThat(group.sync(members.get(1), 1, Map.of()).response().error())
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void membersWithoutSyncGroupAreRemoved() {
    formed();
    for (int second = 0; second < REBALANCE_MS / 1_000 - 1; second++) {
      group.advanceMs(1_000);
      group.heartbeat(leaderId(), 1);
      group.heartbeat(followerId(), 1);
    }
    var waiting = group.sync(followerId(), 1, Map.of());
    group.advanceMs(1_000);

    assertThat(waiting.response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    var alone = group.tell(join().as(followerId()));
    assertThat(alone.response().leader()).isEqualTo(followerId());
    assertThat(group.heartbeat(leaderId(), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }
}
