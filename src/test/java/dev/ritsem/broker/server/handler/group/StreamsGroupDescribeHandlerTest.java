package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.DescribeStreamsGroup;
import dev.ritsem.broker.coordinator.group.streams.ResolvedTopology;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDescription;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupState;
import dev.ritsem.broker.coordinator.group.streams.TaskPositions.Positions;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedGroups;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.junit.jupiter.api.Test;

/** StreamsGroupDescribe: the state of a group, its topology and the tasks of its members. */
class StreamsGroupDescribeHandlerTest {
  private static final TaskId TASK = new TaskId("0", 1);
  private static final StreamsTopology TOPOLOGY =
      new StreamsTopology(
          2,
          List.of(
              new StreamsTopology.Subtopology(
                  "0", List.of("in"), List.of(), List.of(), List.of(), List.of(), List.of())));

  private final RecordedGroups groups = new RecordedGroups();

  @Test
  void describesTheGroupItsTopologyAndItsMembers() {
    groups.on(DescribeStreamsGroup.class, asked -> asked.reply().send(description()));

    DescribedGroup group = describe("g", true);

    assertThat(group.errorCode()).isZero();
    assertThat(group.groupState()).isEqualTo("Reconciling");
    assertThat(group.groupEpoch()).isEqualTo(5);
    assertThat(group.assignmentEpoch()).isEqualTo(4);
    assertThat(group.assignorName()).isEqualTo("sticky");
    assertThat(group.topology().epoch()).isEqualTo(2);
    assertThat(group.topology().subtopologies())
        .extracting(Subtopology::sourceTopics)
        .containsExactly(List.of("in"));
    Member member = group.members().get(0);
    assertThat(member.memberId()).isEqualTo("m");
    assertThat(member.memberEpoch()).isEqualTo(3);
    assertThat(member.processId()).isEqualTo("p");
    assertThat(member.assignment().activeTasks())
        .containsExactly(new TaskIds().setSubtopologyId("0").setPartitions(List.of(1)));
    assertThat(member.targetAssignment().standbyTasks())
        .containsExactly(new TaskIds().setSubtopologyId("0").setPartitions(List.of(1)));
    assertThat(member.taskOffsets())
        .containsExactly(new TaskOffset().setSubtopologyId("0").setPartition(1).setOffset(7));
  }

  @Test
  void aDisabledProtocolIsAnErrorOfEachGroup() {
    assertThat(describe("g", false).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
  }

  private static StreamsGroupDescription description() {
    StreamsGroupState state = StreamsGroupState.NONE;
    for (GroupEvent event :
        List.of(
            new StreamsGroupMetadata("g", 5, 0, 2, new TreeMap<>()),
            new StreamsGroupTargetAssignmentMetadata("g", 4, 0),
            new StreamsGroupTopology("g", TOPOLOGY),
            new StreamsGroupMemberMetadata(
                "g", "m", null, null, "c", "/h", 1_000, 2, "p", null, new TreeMap<>()),
            new StreamsGroupTargetAssignmentMember(
                "g", "m", AssignedTasks.of(List.of(), List.of(TASK), List.of())),
            new StreamsGroupCurrentMemberAssignment(
                "g",
                "m",
                3,
                2,
                (byte) 1,
                AssignedTasks.of(List.of(TASK), List.of(), List.of()),
                AssignedTasks.NONE,
                new TreeMap<>()))) {
      state = state.apply(event);
    }
    return new StreamsGroupDescription(
        new ModernGroupDescription<>("g", "Reconciling", "sticky", state),
        ResolvedTopology.of(TOPOLOGY, topic -> 2),
        Map.of("m", new Positions(Map.of(TASK, 7L), Map.of(TASK, 9L))));
  }

  private DescribedGroup describe(String group, boolean served) {
    return HandlerCalls.call(
            new StreamsGroupDescribeHandler(groups.coordinator(), () -> served),
            1,
            new StreamsGroupDescribeRequestData().setGroupIds(List.of(group)),
            StreamsGroupDescribeResponseData.class)
        .groups()
        .get(0);
  }
}
