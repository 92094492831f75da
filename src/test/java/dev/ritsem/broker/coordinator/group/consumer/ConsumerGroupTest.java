package dev.ritsem.broker.coordinator.group.consumer;

import static dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.numbers;
import static dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.partitions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import dev.ritsem.broker.coordinator.group.modern.HeartbeatIntervals;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The responses to members of the consumer protocol, case by case (KIP-848). */
class ConsumerGroupTest {
  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void theFirstMemberGetsAllPartitionsImmediately() {
    TopicId topic = group.topic("one", 3);
    ConsumerHeartbeatResult answer = group.join("a", "one");
    assertThat(answer.memberEpoch()).isEqualTo(2);
    assertThat(answer.assignment()).isEqualTo(partitions(topic, 0, 1, 2));
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void theNextAssignmentWaitsForTheAssignmentInterval() {
    group.assignmentIntervalMs = 1_000;
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.join("b", "one");

    assertThat(group.state()).isEqualTo("Assigning");

    group.log.advanceMs(1_000);
    assertThat(group.beat("a", 2, null).assignment())
        .extractingByKey(topic)
        .satisfies(kept -> assertThat(kept).hasSize(1));
  }

  @Test
  void aMemberOfVersion0GetsAnId() {
    group.topic("one", 1);
    Answer<ConsumerHeartbeatResult> answer = new Answer<>();
    group.log.tell(
        new ConsumerHeartbeat(
            0,
            ConsumerGroupDriver.GROUP,
            "",
            0,
            null,
            null,
            1_000,
            List.of("one"),
            null,
            null,
            Map.of(),
            "",
            "",
            topic -> true,
            null,
            false,
            answer));
    assertThat(answer.response().memberId()).hasSize(22);
    assertThat(group.described(answer.response().memberId()).epoch()).isEqualTo(2);
  }

  @Test
  void aPartitionIsAssignedOnlyAfterItsOwnerReportedTheRevocation() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    ConsumerHeartbeatResult second = group.join("b", "one");
    assertThat(second.assignment()).isEmpty();
    assertThat(second.memberEpoch()).isEqualTo(3);
    assertThat(group.state()).isEqualTo("Reconciling");

    ConsumerHeartbeatResult first = group.beat("a", 2, null);
    assertThat(first.memberEpoch()).as("stays until it gave up").isEqualTo(2);
    assertThat(first.assignment()).isEqualTo(partitions(topic, 0));
    assertThat(group.beat("b", 3, null).assignment()).as("nothing new").isNull();
    assertThat(group.beat("a", 2, Map.of(topic, List.of(0, 1))).memberEpoch()).isEqualTo(2);
    assertThat(group.beat("b", 3, null).assignment()).isNull();

    assertThat(group.beat("a", 2, Map.of(topic, List.of(0))).memberEpoch()).isEqualTo(3);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(partitions(topic, 1));
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void theIntervalIsShortWhileTheGroupChangesAndTheConfiguredOneBoundsIt() {
    group.topic("one", 2);
    assertThat(group.join("a", "one").heartbeatIntervalMs())
        .isEqualTo(HeartbeatIntervals.SHORTEST_MS);
    group.log.advanceMs(2_000);
    assertThat(group.beat("a", 2, null).heartbeatIntervalMs()).isEqualTo(500);
    group.log.advanceMs(30_000);
    assertThat(group.beat("a", 2, null).heartbeatIntervalMs())
        .isEqualTo(HeartbeatIntervals.NOTICE_MS);
    HeartbeatIntervals intervals = new HeartbeatIntervals();
    assertThat(intervals.intervalMs(5_000, 10_000, false, 0))
        .as("of many members")
        .isEqualTo(5_000);
    assertThat(intervals.intervalMs(1_500, 2, false, 0)).as("never above").isEqualTo(1_500);
    assertThat(intervals.intervalMs(5_000, 10_000, true, 0)).as("of many, held").isEqualTo(5_000);
    assertThat(intervals.intervalMs(500, 2, true, 0)).as("never above, held").isEqualTo(500);
  }

  @Test
  void aHeldHeartbeatHasOneIntervalDuringChangesAndAnotherAfterwards() {
    HeartbeatIntervals intervals = new HeartbeatIntervals();
    intervals.changed(10_000);
    long settled = 10_000 + HeartbeatIntervals.SETTLED_MS;
    for (long nowMs = 10_000; nowMs < settled; nowMs += 100) {
      assertThat(intervals.intervalMs(5_000, 2, true, nowMs))
          .isEqualTo(HeartbeatIntervals.SHORTEST_MS);
    }
    for (long nowMs = settled; nowMs < settled + 20_000; nowMs += 100) {
      assertThat(intervals.intervalMs(5_000, 2, true, nowMs)).isEqualTo(HeartbeatIntervals.HELD_MS);
    }
  }

  @Test
  void aHeartbeatWithoutAChangeMayBeHeld() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    rest("a", 2);
    Answer<ConsumerHeartbeatResult> first = group.tell(Heartbeat.of("a", 2).waiting());
    assertThat(first.isOpen()).isTrue();
    group.join("b", "one");
    assertThat(first.response().assignment()).isEqualTo(partitions(topic, 0));
    assertThat(first.response().memberEpoch()).isEqualTo(2);

    rest("b", 3);
    Answer<ConsumerHeartbeatResult> second = group.tell(Heartbeat.of("b", 3).waiting());
    assertThat(second.isOpen()).as("what it is to have is taken").isTrue();
    group.beat("a", 2, Map.of(topic, List.of(0)));
    assertThat(second.response().assignment()).isEqualTo(partitions(topic, 1));

    rest("b", 3);
    Answer<ConsumerHeartbeatResult> third = group.tell(Heartbeat.of("b", 3).waiting());
    Answer<ConsumerHeartbeatResult> fourth = group.tell(Heartbeat.of("b", 3).waiting());
    assertThat(third.response().assignment()).as("one of a member waits").isNull();
    group.log.tell(new ReleaseHeartbeat(ConsumerGroupDriver.GROUP, "b", "ada"));
    assertThat(fourth.response().memberEpoch()).isEqualTo(3);
    Answer<ConsumerHeartbeatResult> fifth = group.tell(Heartbeat.of("b", 3).waiting());
    group.log.advanceMs(WaitingHeartbeats.WAIT_MS_MAX);
    assertThat(fifth.response().assignment()).isNull();
    Answer<ConsumerHeartbeatResult> sixth = group.tell(Heartbeat.of("b", 3).waiting());
    group.log.reload();
    assertThat(sixth.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    rest("b", 3);
    Answer<ConsumerHeartbeatResult> seventh = group.tell(Heartbeat.of("b", 3).waiting());
    group.tell(Heartbeat.of("b", -1));
    assertThat(seventh.refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  /** Without changes the heartbeat interval of the member grows. */
  private void rest(String memberId, int epoch) {
    group.log.advanceMs(8_000);
    assertThat(group.beat(memberId, epoch, null).heartbeatIntervalMs())
        .isEqualTo(HeartbeatIntervals.NOTICE_MS);
  }

  @Test
  void aResponseIsSentBeforeTheNextHeartbeatIsDue() {
    group.topic("one", 2);
    group.join("a", "one");
    Answer<ConsumerHeartbeatResult> hurried = group.tell(Heartbeat.of("a", 2).waiting());
    assertThat(hurried.response().heartbeatIntervalMs()).isEqualTo(HeartbeatIntervals.SHORTEST_MS);
    rest("a", 2);
    Answer<ConsumerHeartbeatResult> mayHold = group.tell(Heartbeat.of("a", 2).waiting());

    group.log.advanceMs(HeartbeatIntervals.NOTICE_MS - WaitingHeartbeats.EARLIER_MS - 1);
    assertThat(mayHold.isOpen()).isTrue();
    group.log.advanceMs(1);
    assertThat(mayHold.response().heartbeatIntervalMs()).isEqualTo(HeartbeatIntervals.HELD_MS);
  }

  @Test
  void invalidHeartbeatsAreRejected() {
    group.topic("one", 1);
    group.join("a", "one");
    refused(Heartbeat.join("", "one"), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b", "one").within(-1), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b", "one").owning(null), ErrorCode.INVALID_REQUEST);
    refused(
        Heartbeat.join("b", "one").owning(Map.of(new TopicId(1, 1), List.of(0))),
        ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b").subscribing(null, null), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b", "one").as(""), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b", "one").as(" "), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join(" ", "one"), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.of("a", -2), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.of("a", -3), ErrorCode.INVALID_REQUEST);
    refused(Heartbeat.join("b", "one").preferring("best"), ErrorCode.UNSUPPORTED_ASSIGNOR);
    refused(Heartbeat.of("b", 2), ErrorCode.UNKNOWN_MEMBER_ID);
    refused(Heartbeat.of("b", -1), ErrorCode.UNKNOWN_MEMBER_ID);
    refused(Heartbeat.of("a", 2).as("other"), ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.epoch()).as("nothing happened").isEqualTo(2);
  }

  @Test
  void withoutAGroupOnlyAJoinIsAccepted() {
    refused(Heartbeat.of("a", 2), ErrorCode.GROUP_ID_NOT_FOUND);
    refused(Heartbeat.of("a", -1), ErrorCode.GROUP_ID_NOT_FOUND);
    Answer<ModernGroupDescription<ConsumerGroupState>> answer = new Answer<>();
    group.log.tell(new DescribeConsumerGroup(ConsumerGroupDriver.GROUP, answer));
    assertThat(answer.refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void otherEpochsAreFencedExceptThePreviousOneAfterALostResponse() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.join("b", "one");
    group.beat("a", 2, null);
    group.beat("a", 2, Map.of(topic, List.of(0)));
    refused(Heartbeat.of("a", 4), ErrorCode.FENCED_MEMBER_EPOCH);
    refused(Heartbeat.of("a", 2), ErrorCode.FENCED_MEMBER_EPOCH);
    refused(
        Heartbeat.of("a", 2).owning(Map.of(topic, List.of(0, 1))), ErrorCode.FENCED_MEMBER_EPOCH);
    ConsumerHeartbeatResult again =
        group
            .tell(
                Heartbeat.of("a", 2)
                    .within(1_000)
                    .subscribing(List.of("one"), null)
                    .owning(Map.of(topic, List.of(0))))
            .response();
    assertThat(again.memberEpoch()).isEqualTo(3);
    assertThat(again.assignment()).as("who says all hears all").isEqualTo(partitions(topic, 0));
  }

  @Test
  void aFencedMemberRejoinsWithItsId() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    assertThat(group.join("a", "one").assignment()).isEqualTo(partitions(topic, 0, 1));
    assertThat(group.describe().group().members()).hasSize(1);
  }

  @Test
  void aLeavingMemberIsRemovedAndItsPartitionsAreFree() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.join("b", "one");
    ConsumerHeartbeatResult left = group.tell(Heartbeat.of("a", -1)).response();
    assertThat(left.memberEpoch()).isEqualTo(-1);
    assertThat(group.state()).isEqualTo("Assigning");
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(partitions(topic, 0, 1));
  }

  @Test
  void aMemberWithoutHeartbeatsIsRemovedAfterItsSession() {
    group.topic("one", 2);
    group.join("a", "one");
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS - 1);
    group.beat("a", 2, null);
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS - 1);
    assertThat(group.describe().group().members()).hasSize(1);
    group.log.advanceMs(1);
    assertThat(group.describe().group().members()).isEmpty();
    assertThat(group.state()).isEqualTo("Empty");
    refused(Heartbeat.of("a", 2), ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberWithAClosedConnectionIsRemovedUnlessItReturnsSoon() {
    group.topic("one", 2);
    group.join("a", "one");
    group.join("b", "one");
    group.tell(Heartbeat.join("static", "one").as("instance"));
    for (String member : List.of("a", "b", "static")) {
      group.log.tell(new MemberDisconnected(ConsumerGroupDriver.GROUP, member, "ada"));
    }
    group.log.advanceMs(10_000);
    group.beat("b", 3, null);
    group.log.advanceMs(6_000);
    assertThat(group.describe().group().members().stream().map(Member::id))
        .containsExactlyInAnyOrder("b", "static");
  }

  @Test
  void aMemberThatDoesNotRevokeInTimeIsRemoved() {
    group.topic("one", 2);
    group.tell(Heartbeat.join("a", "one").within(7_000));
    group.join("b", "one");
    group.beat("a", 2, null);
    group.log.advanceMs(6_000);
    group.beat("a", 2, null);
    assertThat(group.describe().group().members()).hasSize(2);
    group.log.advanceMs(1_000);
    assertThat(group.describe().group().members()).hasSize(1);
  }

  @Test
  void aFullGroupRejectsNewMembers() {
    group.topic("one", 2);
    for (int i = 0; i < ConsumerGroupDriver.MAX_SIZE; i++) {
      group.join("member-" + i, "one");
    }
    refused(Heartbeat.join("late", "one"), ErrorCode.GROUP_MAX_SIZE_REACHED);
    group.join("member-3", "one");
  }

  @Test
  void theIdOfANewMemberIsLimited() {
    String longest = "m".repeat(ModernHeartbeat.MEMBER_ID_LENGTH_MAX);

    refused(Heartbeat.join(longest + "m", "one"), ErrorCode.INVALID_REQUEST);
    group.join(longest, "one");
  }

  @Test
  @Tag("pre-merge")
  void subscriptionsTakeFromTheMemoryBudget() {
    String[] topics =
        IntStream.range(0, 350).mapToObj(i -> i + "t".repeat(30_000)).toArray(String[]::new);
    for (int i = 0; i < 6; i++) {
      group.join("member-" + i, topics);
    }
    refused(Heartbeat.join("late", topics), ErrorCode.COORDINATOR_NOT_AVAILABLE);

    group.join("member-3", "one");
    group.join("late", topics);
  }

  @Test
  void withoutMemoryMembersStayButDoNotGrow() {
    group.tell(Heartbeat.join("a", "t".repeat(1_000)).as("instance")).response();
    group.tell(Heartbeat.of("a", -2).as("instance")).response();
    group.log.memory().heapIsNearlyFull(true);

    // Without names, it has those of its predecessor.
    Heartbeat again = Heartbeat.join("b").as("instance");
    refused(again.subscribing(null, "p".repeat(900)), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.tell(Heartbeat.join("b", "t".repeat(1_000)).as("instance")).response();
  }

  @Test
  void aRestartedStaticMemberKeepsItsPartitionsWithoutARebalance() {
    TopicId topic = group.topic("one", 4);
    group.tell(Heartbeat.join("a", "one").as("instance"));
    group.join("b", "one");
    refused(Heartbeat.join("a2", "one").as("instance"), ErrorCode.UNRELEASED_INSTANCE_ID);
    ConsumerHeartbeatResult told = group.tell(Heartbeat.of("a", 2).as("instance")).response();
    group.tell(
        Heartbeat.of("a", 2)
            .as("instance")
            .owning(ConsumerGroupDriver.owned(Objects.requireNonNull(told.assignment()))));
    group.beat("b", 3, null);
    assertThat(group.state()).isEqualTo("Stable");

    assertThat(group.tell(Heartbeat.of("a", -2).as("instance")).response().memberEpoch())
        .isEqualTo(-2);
    assertThat(group.beat("b", 3, null).assignment()).as("its partitions wait").isNull();
    ConsumerHeartbeatResult back =
        group.tell(Heartbeat.join("a2", "one").as("instance")).response();
    assertThat(back.assignment()).isEqualTo(told.assignment()).containsKey(topic);
    assertThat(back.memberEpoch()).isEqualTo(3);
    assertThat(group.epoch()).isEqualTo(3);
    refused(Heartbeat.of("a", 3).as("instance"), ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void aStaticMemberThatDoesNotReturnIsRemovedAfterItsSession() {
    group.topic("one", 1);
    group.tell(Heartbeat.join("a", "one").as("instance"));
    group.tell(Heartbeat.of("a", -2).as("instance"));
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS);
    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void theAssignorIsTheOneThatMostMembersPrefer() {
    TopicId one = group.topic("one", 3);
    TopicId two = group.topic("two", 3);
    group.join("a", "one", "two");
    assertThat(group.describe().assignor()).isEqualTo("uniform");
    group.tell(Heartbeat.join("a", "one", "two").preferring("range"));
    assertThat(group.describe().assignor()).isEqualTo("range");
    group.tell(Heartbeat.join("b", "one", "two"));
    assertThat(group.described("a").target())
        .isEqualTo(Map.of(one, numbers(0, 1), two, numbers(0, 1)));
  }

  @Test
  void anotherBrokerContinuesFromTheLog() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.join("b", "one");
    group.beat("a", 2, null);
    ModernGroupDescription<ConsumerGroupState> before = group.describe();
    group.log.compact();
    group.log.reload();
    assertThat(group.describe()).isEqualTo(before);
    assertThat(group.beat("a", 2, Map.of(topic, List.of(0))).memberEpoch()).isEqualTo(3);
    assertThat(group.beat("b", 3, null).assignment()).isEqualTo(partitions(topic, 1));
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS);
    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void aFailedAppendChangesNothing() {
    group.topic("one", 2);
    group.join("a", "one");
    group.log.holdAppends();
    Answer<ConsumerHeartbeatResult> lost = group.tell(Heartbeat.join("b", "one"));
    assertThat(lost.isOpen()).isTrue();
    group.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.log.releaseAppends();
    assertThat(lost.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(group.epoch()).isEqualTo(2);
    assertThat(group.beat("a", 2, null).assignment()).isNull();
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS);
    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void aFailedAppendDoesNotProlongSessions() {
    group.topic("one", 2);
    group.join("a", "one");
    group.log.advanceMs(ConsumerGroupDriver.SESSION_MS - 1);
    group.log.holdAppends();
    group.tell(Heartbeat.join("b", "one"));
    group.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.log.releaseAppends();

    group.log.advanceMs(1);

    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void anAssignmentThatIsTooLargeIsRepeatedOnlyAfterAChange() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.grow("one", 1);
    group.log.holdAppends();
    group.tell(Heartbeat.of("a", 2));
    group.log.refuseNext(ErrorCode.UNKNOWN_SERVER_ERROR);
    group.log.releaseAppends();
    group.log.advanceMs(10_000);

    assertThat(group.beat("a", 2, null).assignment()).isNull();
    group.grow("one", 1);
    assertThat(group.beat("a", 2, null).assignment()).isEqualTo(partitions(topic, 0, 1, 2, 3));
  }

  @Test
  void aJoinWithTooLargeAnAssignmentDoesNotBlockTheNextOne() {
    group.topic("one", 2);
    group.join("a", "one");
    group.log.holdAppends();
    group.tell(Heartbeat.join("b", "one"));
    group.log.refuseNext(ErrorCode.UNKNOWN_SERVER_ERROR);
    group.log.releaseAppends();

    assertThat(group.join("c", "one").memberEpoch()).isEqualTo(3);
  }

  @Test
  void aFailedAppendAfterATopicChangeIsRepeatedLater() {
    TopicId topic = group.topic("one", 2);
    group.join("a", "one");
    group.log.holdAppends();
    group.grow("one", 1);
    group.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.log.releaseAppends();
    assertThat(group.epoch()).isEqualTo(2);
    group.log.advanceMs(ConsumerGroup.PATTERNS_EVERY_MS);
    assertThat(group.beat("a", 2, null).assignment()).isEqualTo(partitions(topic, 0, 1, 2));
  }

  @Test
  void aRemovedGroupLeavesNoRecordsInTheLog() {
    group.topic("orders", 2);
    group.tell(Heartbeat.join("a").subscribing(List.of(), "or.*").as("instance"));
    group.tell(Heartbeat.of("a", -1).as("instance"));
    group.log.tell(new OneGroup.Remove(ConsumerGroupDriver.GROUP));
    assertThat(group.group().isPresent()).isFalse();
    group.log.compact();
    assertThat(group.log.events()).isEmpty();
  }

  private void refused(Heartbeat heartbeat, ErrorCode error) {
    assertThat(group.tell(heartbeat).refusal()).as("%s", heartbeat).isEqualTo(error);
  }
}
