package dev.ritsem.broker.coordinator.group.streams;

import static dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.GROUP;
import static dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.active;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.Beat;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A streams group while its topics, its topology and its members change, as Apache Kafka 4.3
 * handles it.
 */
class StreamsGroupChangesTest {
  private static final AssignedTasks ALL = active("0_0", "0_1", "1_0", "1_1");

  private final StreamsGroupDriver group = new StreamsGroupDriver();

  @Test
  void tasksAreNotRepeatedToAMemberWhoseEpochShowsThatItHasReceivedThem() {
    group.topics(2);
    int joined = group.join("m").memberEpoch();
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    StreamsHeartbeatResult assigned = group.beat("m", joined, null);
    assertThat(assigned.tasks()).isEqualTo(ALL);

    Beat next = Beat.of("m", assigned.memberEpoch()).within(60_000).owning(AssignedTasks.NONE);

    assertThat(group.tell(next).response().tasks()).isNull();
  }

  @Test
  void theOrderOfSubtopologiesDoesNotMatterButThatOfTheirTopics() {
    group.topics(2);
    List<Subtopology> known = StreamsGroupDriver.topology().subtopologies();
    StreamsTopology two = new StreamsTopology(0, List.of(reading("a", "b"), known.get(1)));
    group.tell(Beat.join("m", "m").running(two)).response();

    StreamsTopology swapped = new StreamsTopology(0, List.of(known.get(1), reading("a", "b")));
    assertThat(group.tell(Beat.join("n", "n").running(swapped)).refusal()).isNull();
    StreamsTopology other = new StreamsTopology(0, List.of(reading("b", "a"), known.get(1)));
    assertThat(group.refusal(Beat.join("o", "o").running(other)))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  private static Subtopology reading(String... sources) {
    Subtopology first = StreamsGroupDriver.topology().subtopologies().get(0);
    return new Subtopology(
        first.id(),
        List.of(sources),
        List.of(),
        List.of(),
        first.repartitionSinkTopics(),
        List.of(),
        List.of());
  }

  @Test
  void anEmptyGroupKeepsItsTopology() {
    single();
    group.tell(Beat.of("m", -1));

    StreamsTopology known = StreamsGroupDriver.topology();
    assertThat(
            group.refusal(
                Beat.join("m", "m")
                    .running(new StreamsTopology(0, known.subtopologies().subList(0, 1)))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(group.tell(Beat.join("m", "m")).refusal()).isNull();
  }

  @Test
  void theFirstMemberOfAnEmptiedGroupWaitsForOthers() {
    single();
    group.tell(Beat.of("m", -1));
    group.log.advanceMs(60_000);
    assertThat(group.describe().group().assignmentEpoch())
        .as("no assignment is due")
        .isEqualTo(group.describe().group().epoch());

    StreamsHeartbeatResult joined = group.join("m");
    assertThat(joined.tasks()).isEqualTo(AssignedTasks.NONE);
    assertThat(codes(joined)).containsExactly(Code.ASSIGNMENT_DELAYED);
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    assertThat(group.beat("m", joined.memberEpoch(), null).tasks()).isEqualTo(ALL);
  }

  @Test
  void withinTheAssignmentIntervalMembersKeepTheirTargets() {
    int epoch = single();
    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);
    group.join("n"); // assigned at once
    int assigned = group.describe().group().assignmentEpoch();

    StreamsHeartbeatResult third = group.join("o");
    assertThat(codes(third)).containsExactly(Code.ASSIGNMENT_DELAYED);
    assertThat(third.tasks()).isEqualTo(AssignedTasks.NONE);
    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(assigned);
    assertThat(group.described("m").target().active()).hasSize(2);

    group.log.advanceMs(1_000);
    assertThat(group.describe().group().assignmentEpoch())
        .isEqualTo(group.describe().group().epoch());
    assertThat(group.described("o").target().isEmpty()).isFalse();
  }

  @Test
  void noTaskRunsWhileChangelogsDoNotMatchASourceTopicWithMorePartitions() {
    int epoch = single();
    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);
    group.delete("in");
    group.topic("in", 4);
    group.log.advanceMs(1_000);

    StreamsHeartbeatResult told = group.beat("m", epoch, null);
    assertThat(codes(told)).containsExactly(Code.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(told.missingTopics()).isEmpty();
    assertThat(told.tasks()).isEqualTo(AssignedTasks.NONE);
    assertThat(group.describe().state()).isEqualTo("NotReady");
    StreamsHeartbeatResult revoked = group.beat("m", epoch, AssignedTasks.NONE);

    group.delete(GROUP + "-changelog");
    group.delete(GROUP + "-repartition");
    group.topic(GROUP + "-changelog", 4);
    group.topic(GROUP + "-repartition", 4);
    group.log.advanceMs(1_000);
    AssignedTasks tasks = group.beat("m", revoked.memberEpoch(), null).tasks();
    assertThat(tasks).isNotNull();
    assertThat(tasks.active()).hasSize(8);
  }

  @Test
  void tasksOfADeletedSourceTopicAreRevokedAndComeBackWithIt() {
    int epoch = single();
    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);

    group.delete("in");
    StreamsHeartbeatResult told = group.beat("m", epoch, null);
    assertThat(codes(told)).containsExactly(Code.MISSING_SOURCE_TOPICS);
    assertThat(told.tasks()).isEqualTo(AssignedTasks.NONE);
    int empty = group.beat("m", epoch, AssignedTasks.NONE).memberEpoch();

    group.topic("in", 2);
    group.log.advanceMs(1_000);
    assertThat(group.beat("m", empty, null).tasks()).isEqualTo(ALL);
  }

  /** The Java client fails when source topics are missing for two heartbeat intervals. */
  @Test
  void membersWaitForSourceTopicsAsLongAsConfigured() {
    StreamsHeartbeatResult waiting = group.join("m");
    assertThat(waiting.heartbeatIntervalMs()).isEqualTo(5_000);

    group.topic("in", 2);
    assertThat(group.beat("m", waiting.memberEpoch(), null).heartbeatIntervalMs())
        .isLessThan(1_000);
  }

  @Test
  void aMemberOfAnEarlierClassicGroupIsUnknownSoThatItJoinsAgain() {
    single();
    Answer<ErrorCode> heartbeat = new Answer<>();
    group.log.tell(new Heartbeat(GROUP, "old", null, 1, false, heartbeat));
    assertThat(heartbeat.response()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    Answer<LeaveGroupResult> left = new Answer<>();
    group.log.tell(new LeaveGroup(GROUP, List.of(new LeaveGroup.Leaver("old", null, null)), left));
    assertThat(left.response().members())
        .extracting(LeaveGroupResult.Left::error)
        .containsExactly(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.describe().group().members()).hasSize(1);
  }

  @Test
  void anInvalidJoinOfAnEmptyClassicGroupGetsItsOwnError() {
    group
        .log
        .machine()
        .replay(new ClassicGroupMetadata(GROUP, "consumer", 1, null, null, 0, List.of()), -1);

    assertThat(group.refusal(Beat.join("m", "m").running(null)))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void membersWithoutAProcessIdAreProcessesOfTheirOwn() {
    StreamsGroupDriver copied = new StreamsGroupDriver(Map.of("streams.num.standby.replicas", "1"));
    copied.topics(2);

    copied.tell(Beat.join("a", "")).response();
    copied.tell(Beat.join("b", "")).response();
    copied.log.advanceMs(StreamsGroupDriver.QUIET_MS);

    assertThat(copied.describe().group().members())
        .hasSize(2)
        .allSatisfy(member -> {
          assertThat(member.requireMetadata().processId()).isEmpty();
          assertThat(member.target().standby()).isNotEmpty();
        });
  }

  /** Forms a group of one member with all tasks, and returns its epoch. */
  private int single() {
    group.topics(2);
    group.join("m");
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    return group.beat("m", 1, null).memberEpoch();
  }

  private static List<Code> codes(StreamsHeartbeatResult result) {
    return result.status().stream().map(StreamsStatus::code).toList();
  }
}
