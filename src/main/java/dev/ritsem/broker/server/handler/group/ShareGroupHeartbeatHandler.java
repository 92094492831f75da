package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.ShareGroupStates;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles ShareGroupHeartbeat (KIP-932). Version 1.
 *
 * <p>Partitions without delivery state cannot be assigned. Apache Kafka responds at once and
 * creates the state afterwards, so that a new member receives its partitions with its second
 * heartbeat. Here the response waits for the state, and has the partitions.
 */
public final class ShareGroupHeartbeatHandler
    implements RequestHandler<ShareGroupHeartbeatRequestData> {
  /** Of an assignment in the heap, without the partitions. */
  private static final long TOPIC_BYTES = 150;

  private static final long PARTITION_BYTES = 56;

  private final ShareVersion version;
  private final GroupCoordinator groups;
  private final MemberConnections connections;
  private final ShareGroupStates states;

  public ShareGroupHeartbeatHandler(
      ShareVersion version,
      GroupCoordinator groups,
      MemberConnections connections,
      ShareGroupStates states) {
    this.version = version;
    this.groups = groups;
    this.connections = connections;
    this.states = states;
  }

  @Override
  public void handle(ShareGroupHeartbeatRequestData request, RequestContext context, Reply reply) {
    version.require();
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    List<String> topics = request.subscribedTopicNames();
    if (topics != null) {
      GroupLimits.checkCount(topics, GroupLimits.SUBSCRIPTION_MAX, "topics");
      TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.DESCRIBE);
      topics.forEach(permissions::require);
    }
    new Beat(request, context, reply).tell(request.memberEpoch(), topics);
  }

  /** One request, which may need two heartbeats of the group. */
  private final class Beat {
    private final ShareGroupHeartbeatRequestData request;
    private final RequestContext context;
    private final Reply reply;
    private boolean isRepeated;

    /** An assignment that the member has not received yet. */
    private @Nullable Map<TopicId, SortedSet<Integer>> assignment;

    Beat(ShareGroupHeartbeatRequestData request, RequestContext context, Reply reply) {
      this.request = request;
      this.context = context;
      this.reply = reply;
    }

    void tell(int epoch, @Nullable List<String> topics) {
      GroupClientInfo client = GroupClientInfo.of(context);
      groups.tell(
          new ShareHeartbeat(
              request.groupId(),
              request.memberId(),
              epoch,
              request.rackId(),
              topics,
              client.id(),
              client.host(),
              new CoordinatorReply<ShareHeartbeatResult, Runnable>(
                  result -> () -> received(result),
                  refusal -> () -> reply.send(refused(refusal)),
                  Runnable::run,
                  reply)));
    }

    private void received(ShareHeartbeatResult result) {
      if (result.assignment() != null) {
        assignment = result.assignment();
      }
      ShareStateChange uninitialized = result.uninitialized();
      if (uninitialized != null) {
        CompletionStage<?> created =
            states.initialize(
                request.groupId(), uninitialized, reply.account(), key -> ShareState.NO_OFFSET);
        if (!isRepeated) {
          isRepeated = true;
          int epoch = result.memberEpoch();
          RequestTask.onComplete(reply, created, (errors, fault) -> tell(epoch, null));
          return;
        }
        // The share coordinator may still be loading. The next heartbeat comes soon and sees more.
      }
      connections.update(
          context.connection(),
          request.groupId(),
          result.memberEpoch() < 0 ? null : request.memberId());
      send(
          new ShareGroupHeartbeatResponseData()
              .setMemberId(request.memberId())
              .setMemberEpoch(result.memberEpoch())
              .setHeartbeatIntervalMs(result.heartbeatIntervalMs()),
          assignment,
          reply);
    }
  }

  /**
   * The group shares the assignment, so the copy is made in the turn of the client. Nothing else of
   * the group's result may wait that long, because it is not charged.
   */
  private static void send(
      ShareGroupHeartbeatResponseData response,
      @Nullable Map<TopicId, SortedSet<Integer>> assigned,
      Reply reply) {
    if (assigned != null) {
      reply.hold(heapBytes(assigned));
    }
    reply.sendLazily(() -> response.setAssignment(assigned == null ? null : answer(assigned)));
  }

  private static long heapBytes(Map<TopicId, SortedSet<Integer>> assignment) {
    return assignment.values().stream()
        .mapToLong(one -> TOPIC_BYTES + PARTITION_BYTES * one.size())
        .sum();
  }

  private static Assignment answer(Map<TopicId, SortedSet<Integer>> assignment) {
    List<TopicPartitions> topics = new ArrayList<>(assignment.size());
    assignment.forEach((id, partitions) ->
        topics.add(
            new TopicPartitions()
                .setTopicId(WireIds.uuid(id))
                .setPartitions(new ArrayList<>(partitions))));
    return new Assignment().setTopicPartitions(topics);
  }

  private static ShareGroupHeartbeatResponseData refused(Refusal refusal) {
    return new ShareGroupHeartbeatResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
