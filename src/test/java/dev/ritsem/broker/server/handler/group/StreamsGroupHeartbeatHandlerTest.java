package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeat;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.topic.InternalTopicCreation;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StreamsGroupHeartbeatHandlerTest {
  private final RecordedGroups groups = new RecordedGroups();
  private final StreamsGroupHeartbeatHandler handler =
      new StreamsGroupHeartbeatHandler(
          groups.coordinator(),
          new MemberConnections(groups.coordinator()),
          new InternalTopicCreation(CoreController.ofBrokers(1), new ManualClock(0)),
          () -> true);

  @Test
  void anErrorQuotesTheBeginningsOfAFewInvalidTopics() {
    List<String> names = IntStream.range(0, 25).mapToObj(i -> i + "?".repeat(1_000)).toList();
    Topology topology =
        new Topology().setSubtopologies(List.of(new Subtopology().setSourceTopics(names)));

    String message =
        HandlerCalls.call(
                handler, 0, beat().setTopology(topology), StreamsGroupHeartbeatResponseData.class)
            .errorMessage();

    assertThat(message.length()).isLessThan(2_600);
    assertThat(message).endsWith("? and 15 more are not valid topic names.");
  }

  @Test
  void offsetsOfNegativePartitionsAreIgnored() {
    answer(null);
    TaskOffset offset = new TaskOffset().setSubtopologyId("0").setPartition(-1);
    assertThat(errorOf(beat().setInstanceId("static").setTaskOffsets(List.of(offset))))
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void whatAResultKeepsIsChargedUntilItIsSent() {
    List<TaskId> tasks = IntStream.range(0, 1_000).mapToObj(i -> new TaskId("0", i)).toList();
    answer(AssignedTasks.of(tasks, List.of(), List.of()));

    FutureReply reply = HandlerCalls.start(handler, 0, beat(), new ClosableConnection());

    assertThat(reply.held().get()).isGreaterThan(1_000 * 40);
  }

  @Test
  void tasksOfNegativePartitionsAreRefused() {
    TaskIds task = new TaskIds().setSubtopologyId("0").setPartitions(List.of(0, -1));
    assertThat(errorOf(beat().setActiveTasks(List.of(task)))).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void tasksWithLongIdsAreRefusedBeforeTheyAreSorted() {
    answer(null);
    TaskIds task = new TaskIds().setSubtopologyId("0".repeat(256)).setPartitions(List.of(0));
    assertThat(
            errorOf(
                beat()
                    .setInstanceId("static")
                    .setActiveTasks(List.of(task))
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of())))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  /** The Java client keeps the statuses that it knows if it receives null. */
  @Test
  void aResponseWithoutStatusesHasAnEmptyList() {
    answer(null);
    assertThat(respond(0).status()).isEmpty();

    groups.refuseAll(ErrorCode.FENCED_MEMBER_EPOCH, "fenced");
    assertThat(respond(0).status()).isEmpty();
  }

  /** The Java client fails if it receives only some of the three lists. */
  @Test
  void aResponseHasAllListsOfTasksOrNone() {
    answer(AssignedTasks.of(List.of(new TaskId("0", 1)), List.of(), List.of()));
    StreamsGroupHeartbeatResponseData assigned = respond(0);
    assertThat(assigned.activeTasks())
        .containsExactly(
            new StreamsGroupHeartbeatResponseData.TaskIds()
                .setSubtopologyId("0")
                .setPartitions(List.of(1)));
    assertThat(assigned.standbyTasks()).isEmpty();
    assertThat(assigned.warmupTasks()).isEmpty();

    answer(null);
    StreamsGroupHeartbeatResponseData unchanged = respond(0);
    assertThat(unchanged.activeTasks()).isNull();
    assertThat(unchanged.standbyTasks()).isNull();
    assertThat(unchanged.warmupTasks()).isNull();
  }

  @Test
  void clientsOfTheFirstVersionDoNotReceiveLaterStatuses() {
    answer(
        null,
        new StreamsStatus(Code.ASSIGNMENT_DELAYED, "later"),
        new StreamsStatus(Code.MISSING_CLIENT_TAGS, "zone"));

    assertThat(respond(0).status()).extracting(Status::statusCode).containsExactly((byte) 5);
    assertThat(respond(1).status())
        .extracting(Status::statusCode)
        .containsExactly((byte) 5, (byte) 6);
    assertThat(respond(1).topologyDescriptionRequired()).isFalse();
  }

  /** It can be as large as the group, and one commit can release thousands of them. */
  @Test
  void theCoordinatorLeavesBuildingTheResponseToTheConnection() {
    answer(null);
    List<String> calls = new ArrayList<>();
    Reply reply =
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("sendLazily", all -> calls.add("lazily")));

    handler.handle(
        beat(),
        new RequestContext(
            new ClosableConnection(), ApiKeys.STREAMS_GROUP_HEARTBEAT, (short) 0, 0, "c", false),
        reply);

    assertThat(calls).containsExactly("lazily");
  }

  private void answer(@Nullable AssignedTasks tasks, StreamsStatus... status) {
    groups.on(
        StreamsHeartbeat.class,
        heartbeat ->
            heartbeat
                .reply()
                .send(
                    new StreamsHeartbeatResult(
                        heartbeat.memberId(),
                        heartbeat.memberEpoch(),
                        5_000,
                        List.of(status),
                        tasks,
                        60_000,
                        10_000,
                        0,
                        null,
                        List.of())));
  }

  private StreamsGroupHeartbeatResponseData respond(int version) {
    return HandlerCalls.call(
        handler,
        version,
        beat(),
        StreamsGroupHeartbeatResponseData.class,
        new ClosableConnection());
  }

  private static StreamsGroupHeartbeatRequestData beat() {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId("g")
        .setMemberId("m")
        .setMemberEpoch(1)
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of());
  }

  private ErrorCode errorOf(StreamsGroupHeartbeatRequestData request) {
    return ErrorCode.of(
        HandlerCalls.call(handler, 0, request, StreamsGroupHeartbeatResponseData.class)
            .errorCode());
  }
}
