package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JoinGroupTest {
  /** What a member counts besides its metadata: protocol name, member id, client id and host. */
  private static final int TEXT_BYTES =
      ("range" + "client-" + new UUID(0, 0) + "client" + "/127.0.0.1").length();

  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void theFirstJoinRecordsAGroupWithoutMembers() {
    group.tell(join().needingId());

    assertThat(group.group().savepoint())
        .isInstanceOfSatisfying(
            Assignments.class,
            logged -> {
              assertThat(logged.generation()).isZero();
              assertThat(logged.metadata().protocolType()).isEmpty();
              assertThat(logged.metadata().members()).isEmpty();
            });
  }

  @Test
  void onlyTheLeaderGetsAllMembersWithTheirMetadata() {
    var first = group.tell(join().with(protocol("range", "one")));
    var second = group.tell(join().with(protocol("range", "two")));
    group.advanceMs(3_000);

    JoinGroupResult leader = first.response();
    assertThat(leader.error()).isEqualTo(ErrorCode.NONE);
    assertThat(leader.generation()).isEqualTo(1);
    assertThat(leader.protocolType()).isEqualTo("consumer");
    assertThat(leader.protocolName()).isEqualTo("range");
    assertThat(leader.leader()).isEqualTo(leader.memberId()).startsWith("client-");
    assertThat(leader.skipAssignment()).isFalse();
    assertThat(leader.members())
        .extracting(member -> text(member.metadata()))
        .containsExactly("one", "two");
    assertThat(second.response().leader()).isEqualTo(leader.memberId());
    assertThat(second.response().members()).isEmpty();
    assertThat(second.response().generation()).isEqualTo(1);
  }

  @Test
  void aSessionTimeoutOutsideTheAllowedRangeIsRefused() {
    assertThat(group.tell(join().sessionMs(5_999)).response().error())
        .isEqualTo(ErrorCode.INVALID_SESSION_TIMEOUT);
    assertThat(group.tell(join().sessionMs(1_800_001)).response().error())
        .isEqualTo(ErrorCode.INVALID_SESSION_TIMEOUT);
    assertThat(group.group().isPresent()).isFalse();
  }

  @Test
  void aMissingGroupHasNoMembers() {
    assertThat(group.tell(join().as("m")).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.group().isPresent()).isFalse();
  }

  @Test
  void anUnknownMemberIdIsRejected() {
    group.stableOf(1);

    JoinGroupResult answer = group.tell(join().as("unknown")).response();

    assertThat(answer.error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(answer.memberId()).isEqualTo("unknown");
    assertThat(answer.generation()).isEqualTo(-1);
    assertThat(answer.protocolType()).isNull();
  }

  @Test
  void aNewMemberGetsAnIdWithWhichItMustJoin() {
    JoinGroupResult given = group.tell(join().needingId()).response();
    assertThat(given.error()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
    assertThat(group.group().hasMembers()).isTrue();

    var back = group.tell(join().as(given.memberId()).needingId());
    group.advanceMs(3_000);

    assertThat(back.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(back.response().memberId()).isEqualTo(given.memberId());
  }

  @Test
  void anUnusedMemberIdExpiresAfterTheSessionTimeout() {
    JoinGroupResult given = group.tell(join().needingId()).response();

    group.advanceMs(GroupUnderTest.SESSION_MS - 1);
    assertThat(group.group().hasMembers()).isTrue();
    group.advanceMs(1);

    assertThat(group.group().hasMembers()).isFalse();
    assertThat(group.tell(join().as(given.memberId())).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aRebalanceWaitsForNewMemberIds() {
    List<String> members = group.stableOf(1);
    JoinGroupResult given = group.tell(join().needingId()).response();
    var first = group.tell(join().as(members.get(0)));
    assertThat(first.isOpen()).isTrue();

    var second = group.tell(join().as(given.memberId()));

    assertThat(first.response().generation()).isEqualTo(2);
    assertThat(second.response().generation()).isEqualTo(2);
  }

  @Test
  void tooManyUnusedMemberIdsReplaceTheOldest() {
    String oldest = group.tell(join().needingId()).response().memberId();
    for (int i = 0; i < GroupMembers.PENDING_MAX; i++) {
      group.tell(join().needingId());
    }

    assertThat(group.tell(join().as(oldest)).response().error())
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void theProtocolWithMostVotesOfTheCommonOnesIsChosen() {
    var one = group.tell(join().with("roundrobin", "range", "sticky"));
    group.tell(join().with("sticky", "range"));
    group.tell(join().with("range", "sticky"));
    group.advanceMs(3_000);

    // Only the first member supports roundrobin; its next choice is range.
    assertThat(one.response().protocolName()).isEqualTo("range");
  }

  @Test
  void aMemberThatSharesNoProtocolIsRefused() {
    group.stable(join().with("range", "sticky"), join().with("range"));

    assertThat(group.tell(join().with("sticky")).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(group.tell(join().type("connect").with("range")).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void theFirstMemberNeedsATypeAndAProtocol() {
    assertThat(group.tell(join().type("")).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(group.tell(join().with(new String[0])).response().error())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void anyTypeOfGroupIsServed() {
    var answer = group.tell(join().type("connect").with("sessioned", "compatible"));
    group.advanceMs(3_000);

    assertThat(answer.response().protocolType()).isEqualTo("connect");
    assertThat(group.describe().protocolType()).isEqualTo("connect");
  }

  @Test
  void anEmptyGroupCanChangeItsType() {
    List<String> members = group.stableOf(1);
    group.leave(members.get(0));
    assertThat(group.state()).isEqualTo("Empty");

    var answer = group.tell(join().type("connect"));
    group.advanceMs(3_000);

    assertThat(answer.response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(answer.response().generation()).isEqualTo(3);
  }

  @Test
  void anUnchangedFollowerThatJoinsAgainCausesNoRebalance() {
    List<String> members = group.stableOf(2);

    JoinGroupResult again = group.tell(join().as(members.get(1))).response();

    assertThat(again.error()).isEqualTo(ErrorCode.NONE);
    assertThat(again.generation()).isEqualTo(1);
    assertThat(again.leader()).isEqualTo(members.get(0));
    assertThat(again.members()).isEmpty();
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void aFollowerWithAnotherSubscriptionCausesARebalance() {
    List<String> members = group.stableOf(2);

    var changed = group.tell(join().as(members.get(1)).with(protocol("range", "more")));

    assertThat(changed.isOpen()).isTrue();
    assertThat(group.state()).isEqualTo("PreparingRebalance");
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    var leader = group.tell(join().as(members.get(0)));
    assertThat(leader.response().generation()).isEqualTo(2);
    assertThat(leader.response().members())
        .extracting(member -> text(member.metadata()))
        .containsExactly("", "more");
  }

  @Test
  void aLeaderThatJoinsAgainCausesARebalance() {
    List<String> members = group.stableOf(2);

    var leader = group.tell(join().as(members.get(0)));

    assertThat(leader.isOpen()).isTrue();
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void aMemberWithALostResponseGetsItAgainDuringTheAssignment() {
    var first = group.tell(join());
    var second = group.tell(join());
    group.advanceMs(3_000);

    JoinGroupResult leader = group.tell(join().as(first.response().memberId())).response();
    JoinGroupResult follower = group.tell(join().as(second.response().memberId())).response();

    assertThat(leader).isEqualTo(first.response());
    assertThat(leader.members()).hasSize(2);
    assertThat(follower).isEqualTo(second.response());
  }

  @Test
  void aChangedMemberStartsOverWhileTheLeaderAssigns() {
    var first = group.tell(join());
    var second = group.tell(join());
    group.advanceMs(3_000);
    String leader = first.response().memberId();
    String follower = second.response().memberId();
    var waiting = group.sync(follower, 1, Map.of());

    group.tell(join().as(leader).with(protocol("range", "new")));

    assertThat(waiting.response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void aRepeatedRequestIsAnsweredToo() {
    List<String> members = group.stableOf(2);
    var earlier = group.tell(join().as(members.get(0)));
    var later = group.tell(join().as(members.get(0)));

    assertThat(earlier.response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(later.isOpen()).isTrue();
    group.tell(join().as(members.get(1)));
    assertThat(later.response().generation()).isEqualTo(2);
  }

  @Test
  void membersThatDoNotRejoinInTimeAreRemoved() {
    List<String> members = group.stable(join().rebalanceMs(20_000), join().rebalanceMs(30_000));
    var joined = group.tell(join().as(members.get(0)).rebalanceMs(20_000));

    for (int second = 0; second < 29; second++) {
      group.advanceMs(1_000);
      assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
      assertThat(joined.isOpen()).isTrue();
    }
    group.advanceMs(1_000);

    assertThat(joined.response().members()).hasSize(1);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void anotherMemberBecomesLeaderIfTheLeaderDoesNotRejoin() {
    List<String> members = group.stableOf(3);
    var second = group.tell(join().as(members.get(1)).with(protocol("range", "x")));
    var third = group.tell(join().as(members.get(2)));
    group.advanceMs(GroupUnderTest.REBALANCE_MS);

    assertThat(second.response().leader()).isEqualTo(members.get(1));
    assertThat(second.response().members()).hasSize(2);
    assertThat(third.response().leader()).isEqualTo(members.get(1));
  }

  @Test
  void theMetadataOfAllMembersIsLimited() {
    ClassicProtocol large =
        protocol("range", "m".repeat(GroupMembers.METADATA_BYTES_MAX / 2 - TEXT_BYTES));
    Answer<JoinGroupResult> first = group.tell(join().with(large));
    Answer<JoinGroupResult> second = group.tell(join().with(large));
    assertThat(group.tell(join().with("range")).response().error())
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);

    group.advanceMs(GroupUnderTest.QUIET_MS);
    group.syncAll(List.of(first, second));
    group.leave(first.response().memberId());
    Answer<JoinGroupResult> again = group.tell(join().as(second.response().memberId()).with(large));
    assertThat(again.response().error()).isEqualTo(ErrorCode.NONE);
    Answer<JoinGroupResult> third = group.tell(join().with("range"));
    assertThat(third.isOpen()).isTrue();
  }

  @Test
  void aMemberWhoseMetadataGrowsTooLargeKeepsItsPlace() {
    ClassicProtocol tooLarge = protocol("range", "m".repeat(GroupMembers.METADATA_BYTES_MAX + 1));
    String second = group.stableOf(2).get(1);

    assertThat(group.tell(join().as(second).with(tooLarge)).response().error())
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);

    // Without it, its partitions would have no consumer until the next rebalance.
    assertThat(group.heartbeat(second, 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aStaticMemberThatStartsAgainDoesNotCountTwice() {
    ClassicProtocol large =
        protocol("range", "m".repeat(GroupMembers.METADATA_BYTES_MAX - TEXT_BYTES));
    group.stable(join().instance("i").with(large));

    assertThat(group.tell(join().instance("i").with(large)).response().error())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void theNumberOfMembersIsLimited() {
    GroupUnderTest small = new GroupUnderTest(new ClassicGroupSettings(3_000, 6_000, 60_000, 2));
    var first = small.tell(join());
    var second = small.tell(join());
    Answer<JoinGroupResult> third = small.tell(join());

    assertThat(third.response().error()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(third.response().memberId()).isEmpty();
    small.advanceMs(3_000);
    small.syncAll(List.of(first, second));
    assertThat(small.tell(join()).response().error()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(small.state()).isEqualTo("Stable");
  }
}
