package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.SESSION_MS;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.bytes;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The recovery of a group by another coordinator, and the change to the other protocol. */
class ClassicGroupRecoveryTest {
  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void membersContinueWithAnotherCoordinator() {
    List<String> members = group.stableOf(2);
    group.driver.crash();

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.NONE);
    assertThat(text(group.sync(members.get(1), 1, Map.of()).response().assignment()))
        .isEqualTo(members.get(1));
    assertThat(group.describe().protocolName()).isEqualTo("range");
    // The first member led, and still does: its joining again is a rebalance.
    group.tell(join().as(members.get(0)).with(protocol("range", "")));
    assertThat(group.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void membersHaveAWholeSessionToFindTheOtherCoordinator() {
    List<String> members = group.stableOf(1);
    group.advanceMs(SESSION_MS - 1);
    group.driver.crash();
    group.advanceMs(SESSION_MS - 1);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    group.advanceMs(SESSION_MS);

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aGenerationThatWasNotAssignedIsLostWithItsCoordinator() {
    List<String> members = group.stableOf(1);
    group.tell(join().as(members.get(0)));
    assertThat(group.heartbeat(members.get(0), 2)).isEqualTo(ErrorCode.NONE);
    group.driver.crash();

    assertThat(group.heartbeat(members.get(0), 2)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void waitingRequestsAreAnsweredWhenTheCoordinatorMoves() {
    List<String> members = group.stableOf(2);
    var joining = group.tell(join().as(members.get(0)));
    GroupUnderTest other = new GroupUnderTest();
    var leader = other.tell(join());
    var follower = other.tell(join());
    other.advanceMs(1_000);
    var syncing = other.sync(follower.response().memberId(), 1, Map.of());

    group.driver.unload();
    other.driver.unload();

    assertThat(joining.response().error()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(syncing.response().error()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(leader.isOpen()).isFalse();
  }

  @Test
  void requestsThatWaitForTheLogAreAnsweredWhenTheCoordinatorMoves() {
    var leader = group.tell(join());
    group.advanceMs(1_000);
    group.driver.holdAppends();
    var syncing = group.sync(leader.response().memberId(), 1, Map.of());

    group.driver.unload();

    assertThat(syncing.response().error()).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void anExceptionInADecisionLeavesTheLoggedMembers() {
    List<String> members = group.stableOf(2);
    var waiting = group.tell(join().as(members.get(0)));

    group.driver.tell(new FaultyRequest());

    assertThat(waiting.response().error()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(group.heartbeat(members.get(1), 1)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aGroupThatIsTooLargeForThisCoordinatorMustRejoin() {
    GroupUnderTest small = new GroupUnderTest(new ClassicGroupSettings(3_000, 6_000, 60_000, 2));
    small.act((classic, nowMs, output) -> classic.takeOver(migration(3), false, nowMs, output));
    small.driver.crash();

    assertThat(small.heartbeat("m0", 7)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    var first = small.tell(join().as("m0"));
    small.tell(join().as("m1"));
    assertThat(small.tell(join().as("m2")).response().error())
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(first.response().members()).hasSize(2);
  }

  private static GroupMigration migration(int members) {
    return migration(members, "range");
  }

  private static GroupMigration migration(int members, @Nullable String protocol) {
    return new GroupMigration(
        7,
        "consumer",
        protocol,
        java.util.stream.IntStream.range(0, members)
            .mapToObj(i ->
                new GroupMigration.Member(
                    "m" + i,
                    null,
                    "client",
                    "/127.0.0.1",
                    60_000,
                    SESSION_MS,
                    List.of(protocol("range", ""), protocol("sticky", "")),
                    bytes("a" + i)))
            .toList());
  }

  @Test
  void membersOfTheConsumerProtocolContinueInTheirGeneration() {
    group.act((classic, nowMs, output) -> classic.takeOver(migration(2), false, nowMs, output));

    assertThat(group.state()).isEqualTo("Stable");
    assertThat(group.heartbeat("m0", 7)).isEqualTo(ErrorCode.NONE);
    assertThat(text(group.sync("m1", 7, Map.of()).response().assignment())).isEqualTo("a1");
    group.driver.crash();
    assertThat(group.heartbeat("m1", 7)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void membersWithoutAProtocolVoteForOne() {
    group.act(
        (classic, nowMs, output) -> classic.takeOver(migration(2, null), false, nowMs, output));

    assertThat(group.describe().protocolName()).isEqualTo("range");
    assertThat(group.sync("m1", null, 7, "consumer", "range", Map.of()).response().error())
        .isEqualTo(ErrorCode.NONE);
    group.driver.crash();
    var late = group.tell(join().with("range"));
    assertThat(late.isOpen()).isTrue();
  }

  @Test
  void membersOfTheConsumerProtocolMayHaveToRejoin() {
    group.act((classic, nowMs, output) -> classic.takeOver(migration(2), true, nowMs, output));

    assertThat(group.heartbeat("m0", 7)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    var first = group.tell(join().as("m0").with("sticky"));
    group.tell(join().as("m1").with("sticky"));
    assertThat(first.response().generation()).isEqualTo(8);
    assertThat(first.response().protocolName()).isEqualTo("sticky");
  }

  @Test
  void theNextCoordinatorKnowsThatTheyHaveToRejoin() {
    group.act((classic, nowMs, output) -> classic.takeOver(migration(2), true, nowMs, output));

    group.driver.reload();

    assertThat(group.heartbeat("m0", 7)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  @Test
  void membersThatCannotBeConvertedAreRemoved() {
    group.driver.holdAppends();
    group.act((classic, nowMs, output) -> classic.takeOver(migration(2), false, nowMs, output));
    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    assertThat(group.group().isPresent()).isFalse();
  }

  @Test
  void aGroupThatChangesToTheConsumerProtocolLeavesNoRecords() {
    List<String> members = group.stable(join().with("range", "sticky"), join().with("range"));
    var waiting = group.tell(join().as(members.get(0)).with("range", "sticky"));
    GroupMigration migration = group.group().migration();
    group.act((classic, nowMs, output) -> classic.migrateAway(output));

    assertThat(migration.generation()).isEqualTo(1);
    assertThat(migration.members().get(0).protocols()).hasSize(2);
    assertThat(text(migration.members().get(1).assignment())).isEqualTo(members.get(1));
    assertThat(waiting.response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(group.group().isPresent()).isFalse();
    assertThat(group.driver.events()).last().isInstanceOf(ClassicGroupRemoved.class);
    group.advanceMs(SESSION_MS * 10);
    assertThat(group.driver.isIdle()).isTrue();
  }

  @Test
  void aFailedChangeToTheConsumerProtocolKeepsTheGroup() {
    List<String> members = group.stableOf(2);
    group.driver.holdAppends();
    group.act((classic, nowMs, output) -> classic.migrateAway(output));
    group.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.driver.releaseAppends();

    assertThat(group.heartbeat(members.get(0), 1)).isEqualTo(ErrorCode.NONE);
    assertThat(text(group.sync(members.get(1), 1, Map.of()).response().assignment()))
        .isEqualTo(members.get(1));
    group.advanceMs(SESSION_MS);
    assertThat(group.state()).isEqualTo("Empty");
  }
}
