package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.SESSION_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Heartbeats of clients that do not mind if the answer comes late. */
class WaitingHeartbeatTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void aRebalanceIsAnnouncedToWaitingHeartbeatsImmediately() {
    List<String> members = group.stableOf(3);
    group.advanceMs(RebalanceNotice.HANDLING_MS);
    var first = group.patientHeartbeat(members.get(0), null, 1);
    var second = group.patientHeartbeat(members.get(1), null, 1);
    assertThat(first.isOpen()).isTrue();

    group.leave(members.get(2));

    assertThat(first.response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(second.response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void withoutAChangeTheResponseIsSentAfterAWhile() {
    List<String> members = group.stable(join().sessionMs(45_000));
    var waiting = group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(ClassicSessions.WAIT_MS_MAX - ClassicSessions.SWEEP_MS);
    assertThat(waiting.isOpen()).isTrue();
    group.advanceMs(ClassicSessions.SWEEP_MS);

    assertThat(waiting.response()).isEqualTo(ErrorCode.NONE);
  }

  /** Otherwise the request of a closed connection could be kept forever. */
  @Test
  void commitsOverAnotherConnectionDoNotExtendTheWait() {
    List<String> members = group.stable(join().sessionMs(45_000));
    var waiting = group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(ClassicSessions.WAIT_MS_MAX - 1);
    CommitterIdentity member = new CommitterIdentity(members.get(0), null, 1, false, 9);
    group.act((classic, nowMs, output) -> classic.checkCommit(member, nowMs, output));

    group.advanceMs(1);

    assertThat(waiting.response()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMemberWithAShortSessionWaitsForAboutAQuarterOfIt() {
    List<String> members = group.stable(join().sessionMs(6_000));
    var waiting = group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(2_000);

    assertThat(waiting.response()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMemberWithAShortSessionDoesNotWaitForOthers() {
    List<String> members = group.stable(join().sessionMs(45_000), join().sessionMs(6_000));
    var longer = group.patientHeartbeat(members.get(0), null, 1);
    var shorter = group.patientHeartbeat(members.get(1), null, 1);
    group.advanceMs(1_500);

    assertThat(shorter.response()).isEqualTo(ErrorCode.NONE);
    assertThat(longer.isOpen()).isTrue();
  }

  @Test
  void theLastAnswerEndsTheLooking() {
    List<String> members = group.stable(join().sessionMs(1_800_000));
    group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(2 * ClassicSessions.WAIT_MS_MAX);

    assertThat(group.driver.nextTimerInMs()).isGreaterThan(ClassicSessions.SWEEP_MS);
    var again = group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(2 * ClassicSessions.WAIT_MS_MAX);
    assertThat(again.response()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void theNextHeartbeatOrRequestEndsTheWait() {
    List<String> members = group.stableOf(2);
    var first = group.patientHeartbeat(members.get(1), null, 1);
    var second = group.patientHeartbeat(members.get(1), null, 1);
    assertThat(first.response()).isEqualTo(ErrorCode.NONE);

    group.release(members.get(1));
    assertThat(second.response()).isEqualTo(ErrorCode.NONE);

    var third = group.patientHeartbeat(members.get(1), null, 1);
    group.tell(join().as(members.get(1)));
    assertThat(third.response()).isEqualTo(ErrorCode.NONE);
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void errorsAreReturnedImmediately() {
    assertThat(group.patientHeartbeat("m", null, 1).response())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    List<String> members = group.stableOf(2);
    assertThat(group.patientHeartbeat(members.get(0), null, 0).response())
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    group.advanceMs(RebalanceNotice.HANDLING_MS);
    group.leave(members.get(1));
    assertThat(group.patientHeartbeat(members.get(0), null, 1).response())
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void theSessionStartsWithTheArrivalOfTheHeartbeat() {
    List<String> members = group.stableOf(1);
    var waiting = group.patientHeartbeat(members.get(0), null, 1);
    group.advanceMs(SESSION_MS - 1);
    assertThat(waiting.response()).isEqualTo(ErrorCode.NONE);
    assertThat(group.state()).isEqualTo("Stable");
    group.advanceMs(1);

    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void aMemberThatLeavesIsAnsweredImmediately() {
    List<String> members = group.stable(join(), join().instance("i"));
    assertThat(group.patientHeartbeat(members.get(1), "i", 1).response()).isEqualTo(ErrorCode.NONE);

    GroupUnderTest streams = new GroupUnderTest();
    List<String> threads = streams.stable(join().with("stream"));
    assertThat(streams.patientHeartbeat(threads.get(0), null, 1).response())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aFencedOrMovedMemberIsAnsweredImmediately() {
    List<String> members = group.stableOf(3);
    var cutOff = group.patientHeartbeat(members.get(2), null, 1);
    group.disconnect(members.get(2));
    assertThat(cutOff.response()).isEqualTo(ErrorCode.NONE);

    var moved = group.patientHeartbeat(members.get(0), null, 1);
    group.driver.unload();
    assertThat(moved.response()).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void aMemberRemovedByAnAdministratorIsAnsweredImmediately() {
    List<String> members = group.stableOf(2);
    var removed = group.patientHeartbeat(members.get(1), null, 1);

    group.leave(members.get(1));

    assertThat(removed.response()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }
}
