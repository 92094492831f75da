package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.SESSION_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Static members (KIP-345). */
class StaticMemberTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void itsIdBeginsWithTheInstanceAndNeedsNoSecondRequest() {
    var joined = group.tell(join().instance("i").needingId());
    group.advanceMs(1_000);

    assertThat(joined.response().memberId()).startsWith("i-");
    assertThat(joined.response().members().get(0).instanceId()).isEqualTo("i");
  }

  @Test
  void aRestartedMemberKeepsItsPartitionsWithoutARebalance() {
    List<String> members = group.stable(join(), join().instance("i"));
    group.advanceMs(5_000);
    group.heartbeat(members.get(0), 1);

    JoinGroupResult back = group.tell(join().instance("i")).response();

    assertThat(back.error()).isEqualTo(ErrorCode.NONE);
    assertThat(back.generation()).isEqualTo(1);
    assertThat(back.memberId()).startsWith("i-").isNotEqualTo(members.get(1));
    assertThat(back.leader()).isEqualTo(members.get(0));
    assertThat(back.skipAssignment()).isFalse();
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    var assignment = group.sync(back.memberId(), "i", 1, null, null, Map.of()).response();
    assertThat(text(assignment.assignment())).isEqualTo(members.get(1));
  }

  @Test
  void theNewIdIsLoggedBeforeTheResponse() {
    List<String> members = group.stable(join(), join().instance("i"));
    group.driver.holdAppends();
    var back = group.tell(join().instance("i"));
    assertThat(back.isOpen()).isTrue();
    group.driver.commitNext();

    assertThat(back.response().error()).isEqualTo(ErrorCode.NONE);
    ClassicGroupMetadata logged = (ClassicGroupMetadata) group.driver.events().get(2);
    assertThat(logged.members().get(1).memberId()).isEqualTo(back.response().memberId());
    assertThat(text(logged.members().get(1).assignment())).isEqualTo(members.get(1));
  }

  @Test
  void theOldIdStaysIfTheNewOneCannotBeLogged() {
    List<String> members = group.stable(join(), join().instance("i"));
    group.driver.holdAppends();
    var back = group.tell(join().instance("i"));
    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.driver.releaseAppends();

    assertThat(back.response().error()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(back.response().memberId()).isEmpty();
    assertThat(group.heartbeat(members.get(1), "i", 1)).isEqualTo(ErrorCode.NONE);
    assertThat(text(group.sync(members.get(1), 1, Map.of()).response().assignment()))
        .isEqualTo(members.get(1));
  }

  @Test
  void aRestartedLeaderMustSkipTheAssignment() {
    group.stable(join().instance("i"), join());

    JoinGroupResult back = group.tell(join().instance("i")).response();

    assertThat(back.skipAssignment()).isTrue();
    assertThat(back.leader()).isEqualTo(back.memberId());
    assertThat(back.members()).hasSize(2);
  }

  @Test
  void aRestartedLeaderOfAnOldClientIsNotLeaderInTheResponse() {
    List<String> members = group.stable(join().instance("i"), join());

    JoinGroupResult back = group.tell(join().instance("i").withoutSkipAssignment()).response();

    assertThat(back.skipAssignment()).isFalse();
    assertThat(back.leader()).isEqualTo(members.get(0));
    assertThat(back.members()).isEmpty();
  }

  @Test
  void requestsWithTheOldIdAreFenced() {
    List<String> members = group.stable(join(), join().instance("i"));
    group.tell(join().instance("i"));

    assertThat(group.heartbeat(members.get(1), "i", 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.tell(join().as(members.get(1)).instance("i")).response().error())
        .isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(group.sync(members.get(1), "i", 1, null, null, Map.of()).response().error())
        .isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void aSecondMemberOfTheSameInstanceReplacesAWaitingOne() {
    var first = group.tell(join().instance("i"));
    var second = group.tell(join().instance("i"));
    group.advanceMs(1_000);

    assertThat(first.response().error()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(second.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(second.response().members()).hasSize(1);
  }

  @Test
  void oneThatRestartsWhileTheLeaderAssignsStartsTheGroupOver() {
    var leader = group.tell(join());
    group.tell(join().instance("i"));
    group.advanceMs(1_000);

    var back = group.tell(join().instance("i"));

    assertThat(back.isOpen()).isTrue();
    assertThat(group.heartbeat(leader.response().memberId(), 1))
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aRestartWithAnotherProtocolCausesARebalance() {
    group.stable(
        join().with("range", "sticky"),
        join().with("range", "sticky"),
        join().instance("i").with("sticky", "range"));
    JoinGroupResult same = group.tell(join().instance("i").with("range", "sticky")).response();
    assertThat(same.error()).isEqualTo(ErrorCode.NONE);

    var other = group.tell(join().instance("i").with("sticky"));

    assertThat(other.isOpen()).isTrue();
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void aMemberThatDoesNotRejoinStaysUntilItsSessionEnds() {
    List<String> members =
        group.stable(join().rebalanceMs(2_000), join().instance("i").rebalanceMs(2_000));
    var first = group.tell(join().as(members.get(0)).rebalanceMs(2_000));
    group.advanceMs(2_000);

    assertThat(first.response().members()).hasSize(2);
    group.sync(members.get(0), 2, Map.of(members.get(0), "x"));
    assertThat(group.tell(join().instance("i").rebalanceMs(2_000)).response().generation())
        .isEqualTo(2);
  }

  @Test
  void anInstanceThatNeverWasIsUnknown() {
    List<String> members = group.stableOf(1);

    assertThat(group.heartbeat(members.get(0), "i", 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.tell(join().as(members.get(0)).instance("i")).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void thePlaceSurvivesAnotherCoordinator() {
    List<String> members = group.stable(join(), join().instance("i"));
    group.driver.crash();
    assertThat(group.heartbeat(members.get(1), "i", 1)).isEqualTo(ErrorCode.NONE);

    JoinGroupResult back = group.tell(join().instance("i")).response();

    assertThat(back.generation()).isEqualTo(1);
    assertThat(group.heartbeat(members.get(1), "i", 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void aGroupOfAbsentStaticMembersWaitsForTheirSessions() {
    List<String> members =
        group.stable(
            join().instance("a").rebalanceMs(3_000), join().instance("b").rebalanceMs(3_000));
    var changed =
        group.tell(
            join()
                .as(members.get(1))
                .instance("b")
                .rebalanceMs(3_000)
                .with(protocol("range", "new")));
    assertThat(changed.isOpen()).isTrue();
    group.leave(new LeaveGroup.Leaver(members.get(1), "b", null));
    group.advanceMs(SESSION_MS);

    assertThat(group.state()).isEqualTo("Empty");
  }

  /** Otherwise each such group would keep the coordinator busy, without a single request. */
  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 1})
  void anAbsentMemberWithATinyRebalanceTimeoutIsNotPolled(int rebalanceMs) {
    List<String> members = group.stable(join().instance("a"), join());
    group.tell(join().instance("a").rebalanceMs(rebalanceMs));
    group.leave(members.get(1));

    for (int wakeUps = 0; wakeUps < 100 && !group.state().equals("Empty"); wakeUps++) {
      group.advanceMs(group.driver.nextTimerInMs());
    }

    assertThat(group.state()).isEqualTo("Empty");
  }
}
