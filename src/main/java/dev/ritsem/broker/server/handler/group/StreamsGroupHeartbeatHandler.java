package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.CopartitionGroup;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeat;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.handler.topic.InternalTopicCreation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles StreamsGroupHeartbeat, the request of the members of streams groups (KIP-1071). Versions
 * 0 and 1; from 1 on members understand the status MISSING_CLIENT_TAGS.
 */
public final class StreamsGroupHeartbeatHandler
    implements RequestHandler<StreamsGroupHeartbeatRequestData> {
  /** As in DNS. Every member gets the hosts of all. */
  private static final int HOST_LENGTH_MAX = 255;

  private static final int FIRST_VERSION_WITH_TAG_STATUS = 1;

  /** A topology is checked and resolved in one step, on an event loop. */
  private static final int SUBTOPOLOGIES_MAX = 1_000;

  /** The most topics in a topology, with repetitions. */
  private static final int TOPICS_MAX = 10_000;

  private final GroupCoordinator groups;
  private final MemberConnections connections;
  private final InternalTopicCreation topics;
  private final BooleanSupplier served;

  /**
   * @param served whether streams groups are enabled
   */
  public StreamsGroupHeartbeatHandler(
      GroupCoordinator groups,
      MemberConnections connections,
      InternalTopicCreation topics,
      BooleanSupplier served) {
    this.groups = groups;
    this.connections = connections;
    this.topics = topics;
    this.served = served;
  }

  @Override
  public void handle(
      StreamsGroupHeartbeatRequestData request, RequestContext context, Reply reply) {
    StreamsHeartbeat heartbeat;
    try {
      check(request, context.access());
      heartbeat = heartbeat(request, context, reply);
    } catch (WireException e) {
      reply.send(refused(new Refusal(e.error(), e.getMessage())));
      return;
    }
    groups.tell(heartbeat);
  }

  private void check(StreamsGroupHeartbeatRequestData request, RequestAccess access) {
    if (!served.getAsBoolean()) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION);
    }
    access.require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    Topology topology = request.topology();
    if (topology != null) {
      GroupLimits.checkCount(topology.subtopologies(), SUBTOPOLOGIES_MAX, "subtopologies");
      List<String> references = topicsOf(topology);
      GroupLimits.checkCount(references, TOPICS_MAX, "topics");
      Set<String> names = new TreeSet<>(references);
      refuseIf(
          names.stream().filter(SystemTopics::isInternal).toList(),
          "Use of Kafka internal topics %s in a Kafka Streams topology is prohibited.");
      refuseIf(
          names.stream().filter(name -> !Topic.isValid(name)).toList(),
          "Topic names %s are not valid topic names.");
      TopicPermissions permissions = new TopicPermissions(access, AclOperation.DESCRIBE);
      names.forEach(permissions::require);
    }
  }

  private static List<String> topicsOf(Topology topology) {
    List<String> names = new ArrayList<>();
    for (Subtopology subtopology : topology.subtopologies()) {
      names.addAll(subtopology.sourceTopics());
      names.addAll(subtopology.repartitionSinkTopics());
      subtopology.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
      subtopology.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
    }
    return names;
  }

  private static void refuseIf(List<String> wrong, String message) {
    if (!wrong.isEmpty()) {
      throw new WireException(
          ErrorCode.STREAMS_INVALID_TOPOLOGY, message.formatted(ClientNames.quoted(",", wrong)));
    }
  }

  private StreamsHeartbeat heartbeat(
      StreamsGroupHeartbeatRequestData request, RequestContext context, Reply reply) {
    GroupClientInfo client = GroupClientInfo.of(context);
    StreamsGroupHeartbeatRequestData.Endpoint endpoint = request.userEndpoint();
    if (endpoint != null && endpoint.host().length() > HOST_LENGTH_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "The host of UserEndpoint has more than %s characters.".formatted(HOST_LENGTH_MAX));
    }
    List<KeyValue> tags = request.clientTags();
    return new StreamsHeartbeat(
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        request.instanceId(),
        request.rackId(),
        request.rebalanceTimeoutMs(),
        topology(request.topology()),
        request.processId(),
        endpoint == null ? null : new StreamsGroupEvent.Endpoint(endpoint.host(), endpoint.port()),
        tags == null ? null : pairs(tags),
        owned(request),
        offsets(request.taskOffsets()),
        offsets(request.taskEndOffsets()),
        request.endpointInformationEpoch(),
        request.shutdownApplication(),
        client.id(),
        client.host(),
        new CoordinatorReply<StreamsHeartbeatResult, Supplier<ApiMessage>>(
            result -> received(result, request, context, reply),
            refusal -> () -> refused(refusal),
            reply::sendLazily,
            reply));
  }

  private static @Nullable StreamsTopology topology(@Nullable Topology topology) {
    return topology == null
        ? null
        : new StreamsTopology(
            topology.epoch(),
            topology.subtopologies().stream()
                .map(StreamsGroupHeartbeatHandler::subtopology)
                .toList());
  }

  private static StreamsTopology.Subtopology subtopology(Subtopology subtopology) {
    return new StreamsTopology.Subtopology(
        subtopology.subtopologyId(),
        subtopology.sourceTopics(),
        subtopology.sourceTopicRegex(),
        internalTopics(subtopology.stateChangelogTopics()),
        subtopology.repartitionSinkTopics(),
        internalTopics(subtopology.repartitionSourceTopics()),
        subtopology.copartitionGroups().stream()
            .map(group ->
                new CopartitionGroup(
                    group.sourceTopics(),
                    group.sourceTopicRegex(),
                    group.repartitionSourceTopics()))
            .toList());
  }

  private static List<InternalTopic> internalTopics(
      List<StreamsGroupHeartbeatRequestData.TopicInfo> topics) {
    return topics.stream()
        .map(topic ->
            new InternalTopic(
                topic.name(),
                topic.partitions(),
                topic.replicationFactor(),
                pairs(topic.topicConfigs())))
        .toList();
  }

  private static SortedMap<String, String> pairs(List<KeyValue> pairs) {
    SortedMap<String, String> map = new TreeMap<>();
    pairs.forEach(pair -> map.put(pair.key(), pair.value()));
    return map;
  }

  private static @Nullable AssignedTasks owned(StreamsGroupHeartbeatRequestData request) {
    List<StreamsGroupHeartbeatRequestData.TaskIds> active = request.activeTasks();
    List<StreamsGroupHeartbeatRequestData.TaskIds> standby = request.standbyTasks();
    List<StreamsGroupHeartbeatRequestData.TaskIds> warmup = request.warmupTasks();
    if (active == null && standby == null && warmup == null) {
      return null;
    }
    if (active == null || standby == null || warmup == null) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "If one task-type is non-null, all must be non-null.");
    }
    return AssignedTasks.of(taskIds(active), taskIds(standby), taskIds(warmup));
  }

  private static Collection<TaskId> taskIds(List<StreamsGroupHeartbeatRequestData.TaskIds> tasks) {
    List<TaskId> ids = new ArrayList<>();
    for (StreamsGroupHeartbeatRequestData.TaskIds some : tasks) {
      if (some.subtopologyId().length() > TaskId.ID_LENGTH_MAX) {
        throw new WireException(
            ErrorCode.INVALID_REQUEST,
            "A subtopology id has more than %s characters.".formatted(TaskId.ID_LENGTH_MAX));
      }
      some.partitions().forEach(n -> ids.add(taskId(some.subtopologyId(), n)));
    }
    GroupLimits.checkCount(ids, GroupLimits.SUBSCRIPTION_MAX, "tasks");
    return ids;
  }

  private static TaskId taskId(String subtopology, int partition) {
    if (partition < 0) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "Partition %s of subtopology %s is negative.".formatted(partition, subtopology));
    }
    return new TaskId(subtopology, partition);
  }

  private static @Nullable Map<TaskId, Long> offsets(@Nullable List<TaskOffset> offsets) {
    if (offsets == null) {
      return null;
    }
    GroupLimits.checkCount(offsets, GroupLimits.SUBSCRIPTION_MAX, "tasks");
    Map<TaskId, Long> byTask = new HashMap<>();
    // As in Kafka, the offset of a task that cannot exist is not an error.
    offsets.stream()
        .filter(task -> task.partition() >= 0)
        .forEach(task -> byTask.put(taskId(task.subtopologyId(), task.partition()), task.offset()));
    return byTask;
  }

  /** The response can be as large as the group, so it is built in the turn of its client. */
  private Supplier<ApiMessage> received(
      StreamsHeartbeatResult result,
      StreamsGroupHeartbeatRequestData request,
      RequestContext context,
      Reply reply) {
    reply.hold(result.heapBytes());
    boolean left = result.memberEpoch() < 0;
    if (request.instanceId() == null) {
      connections.update(context.connection(), request.groupId(), left ? null : result.memberId());
    }
    return () -> answer(result, context);
  }

  private StreamsGroupHeartbeatResponseData answer(
      StreamsHeartbeatResult result, RequestContext context) {
    String failure =
        result.missingTopics().isEmpty() ? null : topics.create(result.missingTopics(), context);
    List<Status> status = new ArrayList<>();
    for (StreamsStatus one : result.status()) {
      if (one.code() != Code.MISSING_CLIENT_TAGS
          || context.version() >= FIRST_VERSION_WITH_TAG_STATUS) {
        boolean explains = failure != null && one.code() == Code.MISSING_INTERNAL_TOPICS;
        status.add(
            new Status()
                .setStatusCode(one.code().number())
                .setStatusDetail(explains ? one.detail() + "; " + failure : one.detail()));
      }
    }
    StreamsGroupHeartbeatResponseData response =
        new StreamsGroupHeartbeatResponseData()
            .setMemberId(result.memberId())
            .setMemberEpoch(result.memberEpoch())
            .setHeartbeatIntervalMs(result.heartbeatIntervalMs())
            .setTaskOffsetIntervalMs(result.taskOffsetIntervalMs())
            .setAcceptableRecoveryLag(result.recoveryLagMax())
            .setStatus(status)
            .setEndpointInformationEpoch(result.endpointEpoch());
    AssignedTasks tasks = result.tasks();
    if (tasks != null) {
      response
          .setActiveTasks(taskIds(tasks.active()))
          .setStandbyTasks(taskIds(tasks.standby()))
          .setWarmupTasks(taskIds(tasks.warmup()));
    }
    List<EndpointPartitions> endpoints = result.endpoints();
    return endpoints == null
        ? response
        : response.setPartitionsByUserEndpoint(
            endpoints.stream().map(StreamsGroupHeartbeatHandler::endpoint).toList());
  }

  private static List<TaskIds> taskIds(SortedSet<TaskId> tasks) {
    List<TaskIds> ids = new ArrayList<>();
    TaskId.bySubtopology(tasks)
        .forEach((id, partitions) ->
            ids.add(new TaskIds().setSubtopologyId(id).setPartitions(partitions)));
    return ids;
  }

  private static EndpointToPartitions endpoint(EndpointPartitions endpoint) {
    return new EndpointToPartitions()
        .setUserEndpoint(
            new Endpoint().setHost(endpoint.endpoint().host()).setPort(endpoint.endpoint().port()))
        .setActivePartitions(partitions(endpoint.active()))
        .setStandbyPartitions(partitions(endpoint.standby()));
  }

  private static List<TopicPartition> partitions(SortedMap<String, SortedSet<Integer>> partitions) {
    List<TopicPartition> topics = new ArrayList<>();
    partitions.forEach((topic, numbers) ->
        topics.add(new TopicPartition().setTopic(topic).setPartitions(List.copyOf(numbers))));
    return topics;
  }

  private static StreamsGroupHeartbeatResponseData refused(Refusal refusal) {
    return new StreamsGroupHeartbeatResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message())
        .setStatus(List.of());
  }
}
