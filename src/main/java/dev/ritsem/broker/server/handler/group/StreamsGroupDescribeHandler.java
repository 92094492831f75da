package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.DescribeStreamsGroup;
import dev.ritsem.broker.coordinator.group.streams.ResolvedTopology;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDescription;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupState;
import dev.ritsem.broker.coordinator.group.streams.StreamsMember;
import dev.ritsem.broker.coordinator.group.streams.TaskPositions.Positions;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;
import org.jspecify.annotations.Nullable;

/**
 * Handles StreamsGroupDescribe (KIP-1071). Versions 0 and 1; from 1 on with the name of the
 * assignor. No topology description is stored, because that needs a plugin (KIP-1331).
 */
public final class StreamsGroupDescribeHandler
    implements RequestHandler<StreamsGroupDescribeRequestData> {
  private static final int FIRST_VERSION_WITH_ASSIGNOR = 1;
  private static final byte DESCRIPTION_NOT_REQUESTED = 0;
  private static final byte DESCRIPTION_NOT_STORED = 1;

  private static final GroupDescriber<StreamsGroupDescription, DescribedGroup> DESCRIBER =
      new GroupDescriber<>(
          DescribeStreamsGroup::new,
          all -> new StreamsGroupDescribeResponseData().setGroups(all),
          StreamsGroupDescribeHandler::refused,
          StreamsGroupDescribeHandler::topics);

  private final GroupCoordinator groups;
  private final BooleanSupplier served;

  /**
   * @param served whether streams groups are enabled
   */
  public StreamsGroupDescribeHandler(GroupCoordinator groups, BooleanSupplier served) {
    this.groups = groups;
    this.served = served;
  }

  @Override
  public void handle(StreamsGroupDescribeRequestData request, RequestContext context, Reply reply) {
    if (!served.getAsBoolean()) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION);
    }
    DESCRIBER.send(
        request.groupIds(),
        request.includeAuthorizedOperations(),
        context,
        reply,
        groups,
        (group, operations) -> answer(group, operations, request, context.version()));
  }

  private static Stream<String> topics(DescribedGroup group) {
    Topology topology = group.topology();
    return topology == null
        ? Stream.of()
        : topology.subtopologies().stream()
            .flatMap(subtopology ->
                Stream.concat(
                    subtopology.sourceTopics().stream(),
                    subtopology.repartitionSourceTopics().stream().map(TopicInfo::name)));
  }

  private static DescribedGroup answer(
      StreamsGroupDescription group,
      int operations,
      StreamsGroupDescribeRequestData request,
      int version) {
    ModernGroupDescription<StreamsGroupState> described = group.description();
    StreamsGroupState state = described.group();
    return new DescribedGroup()
        .setGroupId(described.groupId())
        .setAuthorizedOperations(operations)
        .setGroupState(described.state())
        .setGroupEpoch(state.epoch())
        .setAssignmentEpoch(state.assignmentEpoch())
        .setTopology(topology(state.topology(), group.resolved()))
        .setMembers(
            state.members().stream()
                .map(member ->
                    member(member, group.positions().getOrDefault(member.id(), Positions.NONE)))
                .toList())
        .setAssignorName(version >= FIRST_VERSION_WITH_ASSIGNOR ? described.assignor() : null)
        .setTopologyDescriptionStatus(
            request.includeTopologyDescription()
                ? DESCRIPTION_NOT_STORED
                : DESCRIPTION_NOT_REQUESTED);
  }

  private static @Nullable Topology topology(
      @Nullable StreamsTopology topology, @Nullable ResolvedTopology resolved) {
    return topology == null || resolved == null
        ? null
        : new Topology()
            .setEpoch(topology.epoch())
            .setSubtopologies(
                topology.subtopologies().stream()
                    .map(subtopology ->
                        new Subtopology()
                            .setSubtopologyId(subtopology.id())
                            .setSourceTopics(subtopology.sourceTopics())
                            .setRepartitionSinkTopics(subtopology.repartitionSinkTopics())
                            .setStateChangelogTopics(
                                topics(subtopology.changelogTopics(), resolved))
                            .setRepartitionSourceTopics(
                                topics(subtopology.repartitionSourceTopics(), resolved)))
                    .toList());
  }

  private static List<TopicInfo> topics(List<InternalTopic> topics, ResolvedTopology resolved) {
    return topics.stream()
        .map(topic ->
            new TopicInfo()
                .setName(topic.name())
                .setPartitions(resolved.partitionsOf(topic))
                .setReplicationFactor(topic.replicationFactor())
                .setTopicConfigs(pairs(topic.configs())))
        .toList();
  }

  private static List<KeyValue> pairs(Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(pair -> new KeyValue().setKey(pair.getKey()).setValue(pair.getValue()))
        .toList();
  }

  private static Member member(StreamsMember member, Positions positions) {
    StreamsGroupMemberMetadata metadata = member.requireMetadata();
    Member described =
        new Member()
            .setMemberId(metadata.memberId())
            .setMemberEpoch(member.epoch())
            .setInstanceId(metadata.instanceId())
            .setRackId(metadata.rackId())
            .setClientId(metadata.clientId())
            .setClientHost(metadata.clientHost())
            .setTopologyEpoch(metadata.topologyEpoch())
            .setProcessId(metadata.processId())
            .setClientTags(pairs(metadata.clientTags()))
            .setTaskOffsets(offsets(positions.offsets()))
            .setTaskEndOffsets(offsets(positions.endOffsets()))
            .setAssignment(assignment(member.current().assigned()))
            .setTargetAssignment(assignment(member.target()));
    dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint endpoint =
        metadata.userEndpoint();
    return endpoint == null
        ? described
        : described.setUserEndpoint(
            new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()));
  }

  private static List<TaskOffset> offsets(Map<TaskId, Long> offsets) {
    List<TaskOffset> all = new ArrayList<>();
    new TreeMap<>(offsets)
        .forEach((task, offset) ->
            all.add(
                new TaskOffset()
                    .setSubtopologyId(task.subtopologyId())
                    .setPartition(task.partition())
                    .setOffset(offset)));
    return all;
  }

  private static Assignment assignment(AssignedTasks tasks) {
    return new Assignment()
        .setActiveTasks(taskIds(tasks.active()))
        .setStandbyTasks(taskIds(tasks.standby()))
        .setWarmupTasks(taskIds(tasks.warmup()));
  }

  private static List<TaskIds> taskIds(SortedSet<TaskId> tasks) {
    List<TaskIds> ids = new ArrayList<>();
    TaskId.bySubtopology(tasks)
        .forEach((id, partitions) ->
            ids.add(new TaskIds().setSubtopologyId(id).setPartitions(partitions)));
    return ids;
  }

  private static DescribedGroup refused(String group, Refusal refusal) {
    return new DescribedGroup()
        .setGroupId(group)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
