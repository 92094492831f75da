package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.Consumers.assignment;
import static dev.ritsem.broker.coordinator.group.classic.Consumers.cooperative;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Cooperative rebalances (KIP-429) in which a partition moves from one member to another. */
class RevocationWaitTest {
  private final GroupUnderTest group = new GroupUnderTest();

  private String leader = "";
  private String newcomer = "";
  private Answer<SyncGroupResult> leaderSync = new Answer<>();
  private Answer<SyncGroupResult> newcomerSync = new Answer<>();

  /** The leader has two partitions and gives one up for the newcomer, who gets nothing yet. */
  private void halfDone(Integer... leaderKeeps) {
    halfDone(true, leaderKeeps);
  }

  private void halfDone(boolean skipsInterim, Integer... leaderKeeps) {
    var first = group.tell(join().with(cooperative(3)));
    group.advanceMs(1_000);
    leader = first.response().memberId();
    group.syncBytes(leader, 1, Map.of(leader, assignment(0, 1)));
    var second = group.tell(join().with(cooperative(3)));
    group.tell(join().as(leader).with(cooperative(3, 0, 1)));
    newcomer = second.response().memberId();
    newcomerSync =
        skipsInterim
            ? group.syncSkippingInterim(newcomer, 2)
            : group.syncBytes(newcomer, 2, Map.of());
    leaderSync =
        group.syncBytes(leader, 2, Map.of(leader, assignment(leaderKeeps), newcomer, assignment()));
  }

  @Test
  void revokingMembersAreAnsweredImmediatelyAndTheOthersWait() {
    halfDone(0);

    assertThat(leaderSync.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(newcomerSync.isOpen()).isTrue();
    assertThat(group.state()).isEqualTo("Stable");
    assertThat(group.heartbeat(newcomer, 2)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void theOthersRejoinAsSoonAsTheFirstRevokingMemberDoes() {
    halfDone(0);
    group.advanceMs(100);

    var again = group.tell(join().as(leader).with(cooperative(3, 0)));

    assertThat(newcomerSync.response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    group.tell(join().as(newcomer).with(cooperative(3)));
    assertThat(again.response().generation()).isEqualTo(3);
  }

  @Test
  void clientsThatReportEachGenerationAreAnsweredImmediately() {
    halfDone(false, 0);

    assertThat(newcomerSync.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(newcomerSync.response().assignment()).isEqualTo(assignment());
    Answer<ErrorCode> heartbeat = group.patientHeartbeat(newcomer, null, 2);
    group.tell(join().as(leader).with(cooperative(3, 0)));
    assertThat(heartbeat.isOpen()).as("while its application handles the assignment").isTrue();
    group.advanceMs(RebalanceNotice.HANDLING_MS);
    assertThat(heartbeat.response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void aHeartbeatDuringTheAssignmentWaitsToo() {
    halfDone(false, 0);
    group.tell(join().as(leader).with(cooperative(3, 0)));
    Answer<ErrorCode> heartbeat = group.patientHeartbeat(newcomer, null, 2);
    assertThat(heartbeat.isOpen()).isTrue();
    assertThat(group.heartbeat(newcomer, 2))
        .as("of a client that waits for it")
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);

    group.tell(join().as(newcomer).with(cooperative(3)));

    assertThat(heartbeat.isOpen()).isFalse();
    assertThat(group.state()).isEqualTo("CompletingRebalance");
  }

  @Test
  void theOthersAreAnsweredAtTheTimeoutIfNoMemberRejoins() {
    halfDone(0);
    group.advanceMs(RevocationWait.WAIT_MS);

    assertThat(newcomerSync.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void withoutRevocationsNoMemberWaits() {
    halfDone(0, 1);

    assertThat(newcomerSync.response().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void anOwnerWithoutAGenerationDoesNotWait() {
    assertThat(unchangedMemberWaits(1)).isFalse();
  }

  @Test
  void anOwnerWithAGenerationWaits() {
    assertThat(unchangedMemberWaits(3)).isTrue();
  }

  private boolean unchangedMemberWaits(int version) {
    var first = group.tell(join().with(cooperative(version)));
    var second = group.tell(join().with(cooperative(version)));
    group.advanceMs(1_000);
    String one = first.response().memberId();
    String two = second.response().memberId();
    Map<String, Bytes> given = Map.of(one, assignment(0, 1), two, assignment(2));
    group.syncBytes(two, 1, Map.of());
    group.syncBytes(one, 1, given);
    group.tell(join().as(two).with(cooperative(version, 2)));
    group.tell(join().as(one).with(cooperative(version, 0, 1)));
    var unchanged = group.syncSkippingInterim(two, 2);
    group.syncBytes(one, 2, Map.of(one, assignment(0), two, assignment(2)));
    return unchanged.isOpen();
  }

  @Test
  void allRevokingMembersAreAnsweredTogether() {
    var first = group.tell(join().with(cooperative(3)));
    var second = group.tell(join().with(cooperative(3)));
    group.advanceMs(1_000);
    String one = first.response().memberId();
    String two = second.response().memberId();
    group.syncBytes(one, 1, Map.of(one, assignment(0, 1), two, assignment(2, 3)));
    group.syncBytes(two, 1, Map.of());
    group.tell(join().as(two).with(cooperative(3, 2, 3)));
    group.tell(join().as(one).with(cooperative(3, 0, 1)));
    Map<String, Bytes> less = Map.of(one, assignment(0), two, assignment(2));

    var early = group.syncBytes(one, 2, less);
    assertThat(early.isOpen()).isTrue();
    var last = group.syncBytes(two, 2, Map.of());

    assertThat(early.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(last.response().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void anAssignmentThatWaitsForOtherSyncGroupsIsSentWithTheFirstRejoin() {
    var first = group.tell(join().with(cooperative(3)));
    var second = group.tell(join().with(cooperative(3)));
    group.advanceMs(1_000);
    String one = first.response().memberId();
    String two = second.response().memberId();
    group.syncBytes(one, 1, Map.of(one, assignment(0, 1), two, assignment(2, 3)));
    group.tell(join().as(two).with(cooperative(3, 2, 3)));
    group.tell(join().as(one).with(cooperative(3, 0, 1)));
    var waiting = group.syncBytes(one, 2, Map.of(one, assignment(0), two, assignment(2)));

    group.tell(join().with(cooperative(3)));

    assertThat(waiting.response().assignment()).isEqualTo(assignment(0));
  }

  @Test
  void aMemberWithoutSyncGroupDelaysTheOthersOnlyShortly() {
    var first = group.tell(join().with(cooperative(3)));
    var second = group.tell(join().with(cooperative(3)));
    group.advanceMs(1_000);
    String one = first.response().memberId();
    String two = second.response().memberId();
    group.syncBytes(one, 1, Map.of(one, assignment(0, 1), two, assignment(2, 3)));
    group.tell(join().as(two).with(cooperative(3, 2, 3)));
    group.tell(join().as(one).with(cooperative(3, 0, 1)));

    var waiting = group.syncBytes(one, 2, Map.of(one, assignment(0), two, assignment(2)));
    group.advanceMs(RevocationWait.WAIT_MS);

    assertThat(waiting.response().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aWaitingMemberThatLeavesIsAnswered() {
    halfDone(0);

    group.leave(newcomer);

    assertThat(newcomerSync.response().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    group.advanceMs(RevocationWait.WAIT_MS);
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void aGroupWithVeryManyPartitionsDoesNotWait() {
    assertThat(waitsWithOwnersOfHalfTheLimit(2)).isTrue();
    assertThat(waitsWithOwnersOfHalfTheLimit(3)).isFalse();
  }

  /** Whether the leader, who owns nothing, waits for members that each revoke one partition. */
  private static boolean waitsWithOwnersOfHalfTheLimit(int owners) {
    GroupUnderTest group = new GroupUnderTest();
    Integer[] owned =
        IntStream.range(0, ConsumerProtocol.PARTITIONS_MAX / 2).boxed().toArray(Integer[]::new);
    ClassicProtocol protocol = cooperative(3, owned);
    var first = group.tell(join().with(cooperative(3)));
    var others =
        IntStream.range(0, owners).mapToObj(i -> group.tell(join().with(protocol))).toList();
    group.advanceMs(1_000);
    Bytes kept = assignment(Arrays.copyOf(owned, owned.length - 1));
    Map<String, Bytes> assignments = new HashMap<>();
    others.forEach(other -> assignments.put(other.response().memberId(), kept));
    group.syncBytes(first.response().memberId(), 1, assignments);
    return group.syncSkippingInterim(first.response().memberId(), 1).isOpen();
  }

  @Test
  void membersOfOtherProtocolTypesNeverWait() {
    List<String> members = group.stable(join().type("connect"), join().type("connect"));

    assertThat(group.describe().members()).hasSize(members.size());
  }
}
