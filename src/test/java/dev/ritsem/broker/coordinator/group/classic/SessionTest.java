package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.SESSION_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void heartbeatsOfUnknownMembersAndOtherGenerationsAreRejected() {
    assertThat(group.heartbeat("m", 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    List<String> members = group.stableOf(1);
    assertThat(group.heartbeat("m", 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.heartbeat(members.get(0), 0)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aHeartbeatWhileTheLeaderAssignsIsAnOrdinaryOne() {
    var joined = group.tell(join());
    group.advanceMs(1_000);

    assertThat(group.heartbeat(joined.response().memberId(), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMemberWithoutHeartbeatsIsRemovedAfterItsSessionTimeoutAndTheOthersRejoin() {
    List<String> members = group.stableOf(2);
    group.advanceMs(SESSION_MS - 2_000);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    group.advanceMs(2_000);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.tell(join().as(members.get(0))).response().members()).hasSize(1);
  }

  @Test
  void heartbeatsRenewTheSession() {
    List<String> members = group.stableOf(1);
    for (int i = 0; i < 100; i++) {
      group.advanceMs(SESSION_MS - 1);
      assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void theLastMemberLeavesAnEmptyGroup() {
    group.stableOf(1);
    group.advanceMs(SESSION_MS);

    assertThat(group.state()).isEqualTo("Empty");
    assertThat(group.group().hasMembers()).isFalse();
    assertThat(group.group().isPresent()).isTrue();
  }

  @Test
  void membersNeedNoHeartbeatsWhileTheyWaitForOthers() {
    List<String> members = group.stable(join(), join().sessionMs(120_000));
    var waiting = group.tell(join().as(members.get(0)));
    group.advanceMs(SESSION_MS * 2);
    assertThat(waiting.isOpen()).isTrue();

    group.tell(join().as(members.get(1)).sessionMs(120_000));

    assertThat(waiting.response().members()).hasSize(2);
    assertThat(group.heartbeat(members.get(0), 2)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMemberHasAFullSessionAfterItWaitedForTheLeader() {
    var leader = group.tell(join().sessionMs(60_000));
    var follower = group.tell(join());
    group.advanceMs(1_000);
    String id = follower.response().memberId();
    var waiting = group.sync(id, 1, Map.of());
    group.advanceMs(SESSION_MS + 1_000);

    group.sync(leader.response().memberId(), 1, Map.of());
    assertThat(waiting.response().error()).isEqualTo(ErrorCode.NONE);
    group.advanceMs(SESSION_MS - 1);
    assertThat(group.heartbeat(id, 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aFirstJoinWaitsAtMostFiveMinutes() {
    List<String> members = group.stable(join().rebalanceMs(600_000).sessionMs(600_000));
    var fresh = group.tell(join());
    group.advanceMs(JoinGroupLogic.NEW_MEMBER_TIMEOUT_MS - 1);
    assertThat(fresh.isOpen()).isTrue();
    group.advanceMs(1);

    assertThat(fresh.response().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aClosedConnectionLeavesAThirdOfTheSession() {
    List<String> members = group.stableOf(2);
    group.disconnect(members.get(1));
    group.advanceMs(SESSION_MS / 3);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aClosedConnectionNeverExtendsASession() {
    List<String> members = group.stableOf(2);
    group.advanceMs(SESSION_MS - 1_000);
    group.heartbeat(members.get(0), 1);
    group.disconnect(members.get(1));
    group.advanceMs(1_000);

    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aHeartbeatOverAnotherConnectionRestoresTheFullSession() {
    List<String> members = group.stableOf(1);
    group.disconnect(members.get(0));
    group.advanceMs(3_000);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    group.advanceMs(SESSION_MS - 1);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aStaticMemberKeepsItsSessionWhenItsConnectionCloses() {
    List<String> members = group.stable(join().instance("i"));
    group.disconnect(members.get(0));
    group.advanceMs(SESSION_MS - 1);

    assertThat(group.heartbeat(members.get(0), "i", 1)).isEqualTo(ErrorCode.NONE);
  }
}
