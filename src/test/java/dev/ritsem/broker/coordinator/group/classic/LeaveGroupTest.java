package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult.Left;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaveGroupTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void theOthersRejoinImmediatelyWhenAMemberLeaves() {
    List<String> members = group.stableOf(2);

    assertThat(group.leave(members.get(1))).isEqualTo(ErrorCode.NONE);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.tell(join().as(members.get(0))).response().members()).hasSize(1);
  }

  @Test
  void theLastMemberLeavesAnEmptyGroupInTheLog() {
    List<String> members = group.stableOf(1);

    group.leave(members.get(0));

    assertThat(group.state()).isEqualTo("Empty");
    assertThat(group.driver.events())
        .last()
        .isInstanceOfSatisfying(
            ClassicGroupMetadata.class,
            logged -> {
              assertThat(logged.members()).isEmpty();
              assertThat(logged.generation()).isEqualTo(2);
              assertThat(logged.leader()).isNull();
              assertThat(logged.protocol()).isNull();
              assertThat(logged.protocolType()).isEqualTo("consumer");
            });
  }

  @Test
  void eachMemberHasItsOwnError() {
    List<String> members = group.stable(join(), join().instance("a"), join().instance("b"));

    LeaveGroupResult answer =
        group.leave(
            new Leaver("unknown", null, null),
            new Leaver("", "a", "by an administrator"),
            new Leaver("", "nobody", null),
            new Leaver("", null, null),
            new Leaver(members.get(0), "b", null),
            new Leaver(members.get(2), "b", null));

    assertThat(answer.members())
        .containsExactly(
            new Left("unknown", null, ErrorCode.UNKNOWN_MEMBER_ID),
            new Left("", "a", ErrorCode.NONE),
            new Left("", "nobody", ErrorCode.UNKNOWN_MEMBER_ID),
            new Left("", null, ErrorCode.UNKNOWN_MEMBER_ID),
            new Left(members.get(0), "b", ErrorCode.FENCED_INSTANCE_ID),
            new Left(members.get(2), "b", ErrorCode.NONE));
    assertThat(group.describe().members()).hasSize(1);
  }

  @Test
  void aMemberOfNoGroupIsUnknown() {
    assertThat(group.leave("m")).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void anUnusedMemberIdLeavesWithoutARebalance() {
    group.stableOf(1);
    String expected = group.tell(join().needingId()).response().memberId();

    assertThat(group.leave(expected)).isEqualTo(ErrorCode.NONE);

    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void aRebalanceContinuesWhenTheMissingMemberLeaves() {
    List<String> members = group.stableOf(3);
    var first = group.tell(join().as(members.get(0)));
    group.tell(join().as(members.get(1)));
    assertThat(first.isOpen()).isTrue();

    group.leave(members.get(2));

    assertThat(first.response().members()).hasSize(2);
  }

  @Test
  void aLeavingMemberGetsTheResponseToItsSyncGroup() {
    group.tell(join());
    var second = group.tell(join());
    group.advanceMs(1_000);
    String id = second.response().memberId();
    var waiting = group.sync(id, 1, Map.of());

    group.leave(id);

    assertThat(waiting.response().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void anEmptyGroupIsWrittenAgainAfterAFailedAppend() {
    List<String> members = group.stableOf(1);
    group.driver.holdAppends();
    group.driver.tell(
        new LeaveGroup(
            GroupUnderTest.GROUP,
            List.of(new Leaver(members.get(0), null, null)),
            new dev.ritsem.broker.coordinator.Answer<>()));
    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.driver.releaseAppends();
    assertThat(group.driver.events()).hasSize(2);
    assertThat(group.state()).isEqualTo("Empty");

    group.advanceMs(5_000);

    assertThat(group.driver.events()).hasSize(3);
    group.driver.reload();
    assertThat(group.state()).isEqualTo("Empty");
  }
}
