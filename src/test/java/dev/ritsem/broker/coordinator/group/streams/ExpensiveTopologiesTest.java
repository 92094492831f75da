package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.Beat;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a topology can make a streams group do. The timeouts catch quadratic work. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExpensiveTopologiesTest {
  private static final int PARTITIONS = 30_000;

  private final StreamsGroupDriver group = new StreamsGroupDriver();

  @Test
  void aSubtopologyIdIsShortBecauseTasksAreComparedByIt() {
    assertThat(group.refusal(Beat.join("m", "p").running(reading("0".repeat(256), 1))))
        .isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
  }

  /** A replay makes a copy of an ID for each record. */
  @Test
  void theChargeDoesNotDependOnWhatRecordsShare() {
    group.topic("in", 1);
    group.tell(Beat.join("m", "p").running(reading("\u20ac".repeat(255), 1)));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    group.tell(Beat.of("m", 1));
    assertThat(group.describe().group().members().get(0).held().isEmpty()).isFalse();
    long admitted = group.log.machine().heapBytes();

    group.log.reload();

    assertThat(group.log.machine().heapBytes()).isLessThanOrEqualTo(admitted);
  }

  @Test
  void aRefusedJoinLeavesNothingOfItsTopology() {
    group.topic("in", 1);
    group.log.holdAppends();
    group.tell(Beat.join("m", "p").running(reading("0", 10_000)).querying(new Endpoint("h", 1), 0));
    long joined = HeapSize.of(group.log.machine());

    group.log.refuseNext(ErrorCode.RECORD_LIST_TOO_LARGE);

    assertThat(HeapSize.of(group.log.machine())).isLessThan(joined - 40_000);
  }

  @Test
  void aRefusedAssignmentLeavesNothingOfItsTasks() {
    group.topic("in", PARTITIONS);
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    long before = HeapSize.of(group.log.machine());
    group.log.holdAppends();
    group.tell(Beat.of("m", 1));

    group.log.refuseNext(ErrorCode.RECORD_LIST_TOO_LARGE);

    assertThat(HeapSize.of(group.log.machine())).isLessThan(before + PARTITIONS);
  }

  @Test
  void aRefusedAssignmentLeavesNothingOfTheTasksThatWereConfirmed() {
    group.topic("in", PARTITIONS);
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    long before = HeapSize.of(group.log.machine());
    StreamsGroupState state = group.describe().group();
    group.log.holdAppends();
    group.tell(Beat.of("m", 1));
    group.tell(Beat.of("m", state.assignmentEpoch()).owning(state.members().get(0).target()));

    group.log.refuseNext(ErrorCode.RECORD_LIST_TOO_LARGE);

    assertThat(HeapSize.of(group.log.machine())).isLessThan(before + PARTITIONS);
  }

  /** A static member that returns gets an epoch again that it had before. */
  @Test
  void aRefusedAssignmentInTheSameEpochIsForgotten() {
    group.topic("in", PARTITIONS);
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    StreamsGroupState earlier = group.describe().group();
    StreamsMember member = earlier.members().get(0);
    TaskReports reports = new TaskReports();

    reports.changed(holding(member, -2), holding(member, member.epoch()));
    reports.rolledBack(earlier);

    assertThat(HeapSize.of(reports)).isLessThan(PARTITIONS);
  }

  private static StreamsMember holding(StreamsMember member, int epoch) {
    return member.at(
        new StreamsGroupCurrentMemberAssignment(
            StreamsGroupDriver.GROUP,
            member.id(),
            epoch,
            epoch,
            StreamsMember.STABLE,
            epoch < 0 ? AssignedTasks.NONE : member.target(),
            AssignedTasks.NONE,
            Collections.emptySortedMap()));
  }

  @Test
  void aLargeAssignmentThatTheLogRefusesIsNotRepeatedAtOnce() {
    group.topic("in", PARTITIONS);
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    group.log.holdAppends();
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    group.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    group.log.releaseAppends();

    group.beat("m", 1, null);

    assertThat(group.described("m").target().active().size()).isZero();
    group.log.advanceMs(1_000);
    assertThat(group.described("m").target().active().size()).isEqualTo(PARTITIONS);
  }

  /** A log refuses at once while it has too few replicas. */
  @Test
  void aGroupWithoutAnAssignmentIntervalDoesNotSpinWhileTheLogRefuses() {
    StreamsGroupDriver eager =
        new StreamsGroupDriver(Map.of("streams.assignment.interval.ms", "0"));
    eager.topic("in", 1);
    eager.tell(Beat.join("m", "p").running(reading("0", 1)));
    eager.log.holdAppends();
    eager.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    eager.log.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    eager.log.advanceMs(100);
    assertThat(eager.log.heldAppends()).isZero();
    eager.log.advanceMs(900);
    assertThat(eager.log.heldAppends()).isOne();
  }

  @Test
  void anAssignmentThatIsTooLargeIsRepeatedOnlyAfterAChange() {
    refuseFirstAssignment();

    group.log.advanceMs(10_000);
    group.beat("m", 1, null);
    group.log.advanceMs(10_000);

    assertThat(group.described("m").target().isEmpty()).isTrue();
    group.tell(Beat.join("o", "p").running(reading("0", 1)));
    group.log.advanceMs(10_000);
    assertThat(group.described("m").target().isEmpty()).isFalse();
  }

  @Test
  void anAssignmentThatIsTooLargeDoesNotTakeBackTheRemovalOfAMember() {
    refuseFirstAssignment();
    group.log.advanceMs(10_000);
    group.log.holdAppends();

    Answer<?> left = group.tell(Beat.of("n", -1));
    group.log.advanceMs(1);

    assertThat(group.log.heldAppends()).isEqualTo(2);
    group.log.commitNext();
    assertThat(left.isOpen()).isFalse();
  }

  @Test
  void aLoadLeavesTheAssignmentToATimer() {
    refuseFirstAssignment();

    group.log.reload();

    assertThat(group.described("m").target().isEmpty()).isTrue();
    group.log.advanceMs(1);
    assertThat(group.described("m").target().isEmpty()).isFalse();
  }

  private void refuseFirstAssignment() {
    group.topic("in", 10);
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    group.tell(Beat.join("n", "p").running(reading("0", 1)));
    group.log.holdAppends();
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    // What a state machine is told about RECORD_LIST_TOO_LARGE.
    group.log.refuseNext(ErrorCode.UNKNOWN_SERVER_ERROR);
    group.log.releaseAppends();
  }

  @Test
  void standbyTasksNeedMemoryBeforeTheyAreAssigned() {
    StreamsGroupDriver copied = new StreamsGroupDriver(Map.of("streams.num.standby.replicas", "2"));
    copied.topics(PARTITIONS);
    List.of("a", "b", "c").forEach(copied::join);
    // Leaves room for the active tasks only.
    MemoryBudget memory = copied.log.memory();
    MemoryBudget.Charge others = memory.charge(MemoryBudget.NODE, MemoryUse.GROUPS);
    others.resize(memory.accountLimit() - (25 << 20));
    copied.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    assertThat(copied.described("a").target().isEmpty()).isTrue();
    others.resize(0);

    copied.beat("a", 1, null);

    // After a computation the group would pause.
    assertThat(copied.described("a").target().isEmpty()).isFalse();
  }

  @Test
  void aResultCountsTheTasksOfAllEndpoints() {
    group.topic("in", PARTITIONS);
    group.tell(Beat.join("m", "p").running(reading("0", 1)).querying(new Endpoint("host", 1), 0));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    group.beat("m", 1, null);

    var other = group.tell(Beat.join("n", "q").running(reading("0", 1))).response();

    assertThat(other.heapBytes()).isGreaterThan(PARTITIONS * 40L);
  }

  /** A response may wait for minutes, and each could keep other topics. */
  @Test
  void aResultDoesNotKeepTheTopics() {
    group.topic("in", 2);
    group.tell(Beat.join("m", "p").running(reading("0", 1)).querying(new Endpoint("host", 1), 0));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);

    var endpoints = Objects.requireNonNull(group.beat("m", 1, null).endpoints());

    assertThat(endpoints.get(0).active().get("in")).hasSize(2);
    assertThat(endpoints.getClass().getDeclaredFields())
        .noneMatch(field -> field.getType().equals(TopicsImage.class));
  }

  @Test
  void endpointsAreListedAfterTheWriteAsTheyWereAtTheHeartbeat() {
    group.topic("in", 2);
    group.log.holdAppends();
    LazyBeat reply = new LazyBeat();
    Endpoint first = new Endpoint("host", 1);

    group.log.tell(Beat.join("m", "p").running(reading("0", 1)).querying(first, -1).request(reply));
    group.tell(Beat.join("n", "q").running(reading("0", 1)).querying(new Endpoint("host", 2), 0));
    group.log.releaseAppends();

    assertThat(reply.later.response().get().endpoints())
        .extracting(StreamsHeartbeatResult.EndpointPartitions::endpoint)
        .containsExactly(first);
  }

  @Test
  void missingTopicsShareTheirConfigsWithTheTopology() {
    StreamsTopology topology = changelogs(1);
    InternalTopic changelog = topology.subtopologies().get(0).changelogTopics().get(0);

    var missing = ResolvedTopology.of(topology, topic -> topic.equals("in") ? 1 : 0).missing();

    assertThat(missing.get(0).configs()).isSameAs(changelog.configs());
  }

  @Test
  void aWaitingHeartbeatPaysForTheMissingTopics() {
    group.topic("in", 1);
    group.log.holdAppends();
    LazyBeat reply = new LazyBeat();

    group.log.tell(Beat.join("m", "p").running(changelogs(1_000)).request(reply));

    assertThat(reply.heldBytes).isGreaterThan(30_000);
  }

  @Test
  void aWaitingHeartbeatPaysForTheInputsOnlyIfItGetsEndpoints() {
    group.topic("in", 1);
    group.log.holdAppends();
    LazyBeat outdated = new LazyBeat();
    LazyBeat current = new LazyBeat();
    Endpoint endpoint = new Endpoint("host", 1);
    Beat join = Beat.join("m", "p").running(reading("0", 1));

    group.log.tell(join.querying(endpoint, -1).request(outdated));
    group.log.releaseAppends();
    int epoch = outdated.later.response().get().endpointEpoch();
    group.log.tell(Beat.of("m", 1).querying(endpoint, epoch).request(current));

    assertThat(current.later.response().get().endpoints()).isNull();
    assertThat(outdated.heldBytes).isGreaterThan(current.heldBytes);
  }

  private static StreamsTopology changelogs(int count) {
    List<InternalTopic> topics =
        IntStream.range(0, count)
            .mapToObj(i -> new InternalTopic("c" + i, 0, (short) 0, new TreeMap<>()))
            .toList();
    return new StreamsTopology(
        0,
        List.of(
            new Subtopology(
                "0", List.of("in"), List.of(), topics, List.of(), List.of(), List.of())));
  }

  /** Takes only a response that is not built yet. */
  private static final class LazyBeat implements ResponseCallback<StreamsHeartbeatResult> {
    final Answer<Supplier<StreamsHeartbeatResult>> later = new Answer<>();
    long heldBytes;

    @Override
    public void hold(long bytes) {
      heldBytes += bytes;
    }

    @Override
    public ResponseCallback<Supplier<StreamsHeartbeatResult>> lazily() {
      return later;
    }

    @Override
    public void send(StreamsHeartbeatResult response) {
      later.refuse(ErrorCode.UNKNOWN_SERVER_ERROR, "built at once");
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      later.refuse(error, message);
    }
  }

  @Test
  void aRepeatedInputCountsOnceForEndpoints() {
    group.topic("in", PARTITIONS);
    group.tell(
        Beat.join("m", "p").running(reading("0", 10_000)).querying(new Endpoint("host", 1), 0));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);

    var endpoints = Objects.requireNonNull(group.beat("m", 1, null).endpoints());

    assertThat(endpoints.get(0).active().get("in")).hasSize(PARTITIONS);
  }

  @Test
  void anInputOfSeveralSubtopologiesHasOneActiveEndpoint() {
    group.topic("in", 1);
    StreamsTopology both =
        new StreamsTopology(
            0,
            List.of(
                reading("0", 1).subtopologies().get(0), reading("1", 1).subtopologies().get(0)));
    group.tell(Beat.join("m", "p").running(both).querying(new Endpoint("host", 1), 0));
    var second = group.tell(Beat.join("n", "q").running(both).querying(new Endpoint("host", 2), 0));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    group.beat("m", 1, null);

    var endpoints =
        Objects.requireNonNull(group.beat("n", second.response().memberEpoch(), null).endpoints());

    assertThat(endpoints).hasSize(2).filteredOn(one -> !one.active().isEmpty()).hasSize(1);
  }

  @Test
  void theSubscribedTopicsAreCollectedOnceForADeletionOfOffsets() {
    group.topic("in", 1);
    group.tell(Beat.join("m", "p").running(reading("0", 10_000)));
    Answer<List<ErrorCode>> answer = new Answer<>();

    group.log.tell(
        new DeleteOffsets(
            StreamsGroupDriver.GROUP,
            Collections.nCopies(500_000, new TopicPartition("in", 0)),
            answer));

    assertThat(Set.copyOf(answer.response())).containsExactly(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
  }

  @Test
  void aTopologyIsResolvedAgainOnlyWhenItsOwnTopicsChange() {
    group.tell(Beat.join("m", "p").running(reading("0", 1)));
    ResolvedTopology first = resolved();

    group.topic("other", 1);
    assertThat(resolved()).isSameAs(first);

    group.topic("in", 2);
    assertThat(resolved().tasks()).containsEntry("0", 2);
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void subtopologiesWithEqualHashCodesAreComparedQuickly() {
    List<Subtopology> colliding =
        IntStream.range(1 << 16, 1 << 17)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .map(id -> reading(id, 1).subtopologies().get(0))
            .toList();

    assertThat(new StreamsTopology(0, colliding).isSameAs(new StreamsTopology(0, colliding)))
        .isTrue();
  }

  private ResolvedTopology resolved() {
    Answer<StreamsGroupDescription> answer = new Answer<>();
    group.log.tell(new DescribeStreamsGroup(StreamsGroupDriver.GROUP, answer));
    return Objects.requireNonNull(answer.response().resolved());
  }

  private static StreamsTopology reading(String id, int times) {
    return new StreamsTopology(
        0,
        List.of(
            new StreamsTopology.Subtopology(
                id,
                Collections.nCopies(times, "in"),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of())));
  }
}
