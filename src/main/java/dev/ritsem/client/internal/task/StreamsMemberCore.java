package dev.ritsem.client.internal.task;

import dev.ritsem.base.ClientTags;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.CoordinatorLookup;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.group.GroupHeartbeats;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.state.TaskStatus;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/**
 * An instance's membership in its streams group (KIP-1071). Errors that end it are thrown from its
 * methods.
 */
final class StreamsMemberCore implements ClientCore {
  private final ApplicationTopics topics;
  private final ClientConfig config;
  private final String memberId;
  private final MetadataCore metadata;
  private final CoordinatorLookup lookup;
  private final GroupHeartbeats heartbeats;
  private final StartupWait waiting;
  private final TaskAssignment tasks = new TaskAssignment();
  private final Runnable onAssignment;
  private boolean joining;
  private boolean outputsExist;

  /** The callback runs whenever a heartbeat confirms, changes or takes away the {@link #tasks}. */
  StreamsMemberCore(CoreFactory cores, String memberId, Runnable onAssignment, long nowMs) {
    this.topics = cores.topics();
    this.config = cores.config();
    this.memberId = memberId;
    this.onAssignment = onAssignment;
    this.metadata =
        new MetadataCore(cores.bootstrap(), cores.metadataLimits(true), cores.random(), nowMs);
    this.lookup =
        new CoordinatorLookup(
            CoordinatorType.GROUP, topics.applicationId(), metadata, cores.backoff(), this);
    this.heartbeats = new GroupHeartbeats(cores.backoff());
    this.waiting = new StartupWait(cores);
    topics.outputs().forEach(metadata::want);
  }

  void join() {
    joining = true;
  }

  TaskAssignment tasks() {
    return tasks;
  }

  /** Empty while the instance is not a member. */
  Optional<GroupMemberIdentity> identity() {
    return heartbeats.isAdmitted()
        ? Optional.of(
            new GroupMemberIdentity(
                topics.applicationId(), heartbeats.epoch(), memberId, Optional.empty()))
        : Optional.empty();
  }

  void onStatus(TaskStatus task, long nowMs) {
    if (tasks.update(task)) {
      heartbeats.dueBy(nowMs);
    }
  }

  /** The request that hands the tasks to the other instances at once, if there is one. */
  List<OutgoingRequest> leave() {
    BrokerAddress coordinator = lookup.coordinator();
    return coordinator != null && heartbeats.isPerhapsKnown()
        ? List.of(to(coordinator, request(GroupHeartbeats.LEAVING)))
        : List.of();
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    CompositeCore.rethrow(metadata.unavailability(nowMs));
    waiting.outage(metadata.outage(), nowMs);
    metadata.poll(nowMs, out);
    lookup.poll(nowMs, out);
    if (!outputsExist) {
      String obstacle = missingOutput();
      waiting.update(obstacle, nowMs);
      outputsExist = obstacle == null;
    }
    BrokerAddress coordinator = coordinator();
    if (coordinator != null && heartbeats.isDue(nowMs)) {
      heartbeats.sent();
      out.accept(to(coordinator, heartbeat()));
    }
  }

  /** Checked at the start, because a rarely used sink would otherwise fail much later. */
  private @Nullable String missingOutput() {
    for (String name : topics.outputs()) {
      TopicMetadata topic = metadata.current().topic(name);
      if (topic == null) {
        return "No broker has responded at %s."
            .formatted(config.get(ConnectionKeys.BOOTSTRAP_SERVERS));
      }
      if (topic.error() != ErrorCode.NONE && !topic.error().retriable()) {
        throw refused(topic.error(), "cannot write to the topic " + name, null);
      }
      if (!topic.isUsable()) {
        return "The output topic %s is missing.".formatted(name);
      }
    }
    return null;
  }

  private @Nullable BrokerAddress coordinator() {
    return joining && outputsExist ? lookup.coordinator() : null;
  }

  private StreamsGroupHeartbeatRequestData heartbeat() {
    StreamsGroupHeartbeatRequestData request = request(heartbeats.epoch());
    tasks.report(request);
    if (!heartbeats.isAdmitted()) {
      request
          .setTopology(GroupTopology.of(topics))
          .setProcessId(memberId)
          .setRebalanceTimeoutMs(config.get(StateKeys.BATCH_TIMEOUT_MS))
          .setClientTags(
              List.of(
                  new KeyValue()
                      .setKey(ClientTags.HEARTBEAT_INTERVAL_MS)
                      .setValue(config.get(StateKeys.HEARTBEAT_INTERVAL_MS).toString())));
    }
    return request;
  }

  private StreamsGroupHeartbeatRequestData request(int epoch) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(topics.applicationId())
        .setMemberId(memberId)
        .setMemberEpoch(epoch);
  }

  private OutgoingRequest to(BrokerAddress coordinator, StreamsGroupHeartbeatRequestData request) {
    return new OutgoingRequest(
        coordinator, ConnectionPurpose.REQUESTS, ApiKeys.STREAMS_GROUP_HEARTBEAT, request, this);
  }

  @Override
  public long wakeAtMs() {
    return Math.min(
        metadata.wakeAtMs(), coordinator() == null ? lookup.wakeAtMs() : heartbeats.wakeAtMs());
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    metadata.onBrokerResponded(nowMs);
    if (response instanceof StreamsGroupHeartbeatResponseData heartbeat) {
      onHeartbeat(request.broker(), heartbeat, nowMs);
    } else if (response instanceof FindCoordinatorResponseData found) {
      ErrorCode error = lookup.onResponse(found, nowMs);
      if (error != ErrorCode.NONE) {
        throw refused(error, "cannot find its group", null);
      }
    } else {
      metadata.onResponse(request, response, nowMs);
    }
  }

  private void onHeartbeat(
      BrokerAddress coordinator, StreamsGroupHeartbeatResponseData response, long nowMs) {
    ErrorCode error = ErrorCode.of(response.errorCode());
    int intervalMs =
        Math.min(response.heartbeatIntervalMs(), config.get(StateKeys.HEARTBEAT_INTERVAL_MS));
    switch (heartbeats.onResponse(error, response.memberEpoch(), intervalMs, nowMs)) {
      case MEMBER -> {
        waiting.update(obstacle(response), nowMs);
        if (response.activeTasks() != null) {
          tasks.assign(response);
        }
        onAssignment.run();
      }
      case LOST -> {
        tasks.lose();
        onAssignment.run();
      }
      case ELSEWHERE -> lookup.wrong(coordinator, nowMs);
      case LATER -> {}
      case FATAL -> throw refused(error, "cannot join its group", response.errorMessage());
    }
  }

  private @Nullable String obstacle(StreamsGroupHeartbeatResponseData response) {
    for (var status :
        Objects.requireNonNullElse(
            response.status(), List.<StreamsGroupHeartbeatResponseData.Status>of())) {
      byte code = status.statusCode();
      if (code == Status.INCORRECTLY_PARTITIONED_TOPICS.code()) {
        throw new IllegalStateException(
            "The number of tasks of %s has changed. %s. To keep the state, set state.partitions to the old number, repartition the inputs that have grown, and add the same partitions to the internal topics. To start over, run: ritsem groups --reset-application --group %s"
                .formatted(topics.applicationId(), status.statusDetail(), topics.applicationId()));
      }
      if (code == Status.MISSING_SOURCE_TOPICS.code()
          || code == Status.MISSING_INTERNAL_TOPICS.code()) {
        return status.statusDetail();
      }
    }
    return null;
  }

  private ApiException refused(ErrorCode error, String what, @Nullable String detail) {
    Errors kafka = Errors.forCode(error.code());
    String advice =
        switch (error) {
          case INVALID_REQUEST ->
              " If its input topics or repartition steps have changed, stop all instances and delete the group. The changelog keeps the state and the offsets.";
          case TOPIC_AUTHORIZATION_FAILED ->
              " It reads %s, writes %s, and also uses %s and %s."
                  .formatted(
                      topics.inputs(), topics.outputs(), topics.changelog(), topics.queries());
          default -> "";
        };
    return kafka.exception(
        "The application %s %s: %s%s"
            .formatted(
                topics.applicationId(),
                what,
                Objects.requireNonNullElse(detail, kafka.message()),
                advice));
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    if (request.api() == ApiKeys.METADATA) {
      metadata.onFailure(request, failure, nowMs);
      return;
    }
    if (!(failure instanceof RetriableException)) {
      throw failure instanceof RuntimeException runtime ? runtime : new ApiException(failure);
    }
    metadata.onUnreachable(request.broker(), failure);
    if (request.api() == ApiKeys.FIND_COORDINATOR) {
      lookup.onFailure(nowMs);
    } else {
      heartbeats.onFailure(nowMs);
      lookup.wrong(request.broker(), nowMs);
    }
  }
}
