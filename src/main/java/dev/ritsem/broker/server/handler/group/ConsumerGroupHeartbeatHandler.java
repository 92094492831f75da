package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles ConsumerGroupHeartbeat, the request of members of the consumer protocol (KIP-848).
 * Versions 0 and 1; from 1 on members choose their own id (KIP-1082) and can subscribe with a
 * regular expression.
 *
 * <p>The response to a client with background heartbeats is held while there is no change, until
 * the next request on its connection.
 */
public final class ConsumerGroupHeartbeatHandler
    implements RequestHandler<ConsumerGroupHeartbeatRequestData> {
  private final GroupCoordinator groups;
  private final MemberConnections connections;
  private final BooleanSupplier served;

  /**
   * @param served whether the consumer protocol is enabled at the moment
   */
  public ConsumerGroupHeartbeatHandler(
      GroupCoordinator groups, MemberConnections connections, BooleanSupplier served) {
    this.groups = groups;
    this.connections = connections;
    this.served = served;
  }

  @Override
  public void handle(
      ConsumerGroupHeartbeatRequestData request, RequestContext context, Reply reply) {
    try {
      check(request);
    } catch (WireException e) {
      reply.send(refused(new Refusal(e.error(), e.getMessage())));
      return;
    }
    RequestAccess access = context.access();
    access.require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    List<String> subscribed = request.subscribedTopicNames();
    if (subscribed != null) {
      TopicPermissions permissions = new TopicPermissions(access, AclOperation.DESCRIBE);
      subscribed.forEach(permissions::require);
    }
    GroupClientInfo client = GroupClientInfo.of(context);
    boolean dynamic = request.instanceId() == null;
    boolean mayWait =
        BackgroundHeartbeatClients.include(context.connection().softwareName())
            && MemberConnections.mayRemember(request.groupId(), request.memberId());
    groups.tell(
        new ConsumerHeartbeat(
            context.version(),
            request.groupId(),
            request.memberId(),
            request.memberEpoch(),
            request.instanceId(),
            request.rackId(),
            request.rebalanceTimeoutMs(),
            request.subscribedTopicNames(),
            request.subscribedTopicRegex(),
            request.serverAssignor(),
            owned(request.topicPartitions()),
            client.id(),
            client.host(),
            mayDescribe(access.detached()),
            null,
            mayWait,
            CoordinatorReply.to(
                reply,
                (ConsumerHeartbeatResult answer) -> {
                  if (dynamic) {
                    connections.update(
                        context.connection(),
                        request.groupId(),
                        answer.memberEpoch() < 0 ? null : answer.memberId());
                  }
                  return answer(answer);
                },
                ConsumerGroupHeartbeatHandler::refused)));
    if (mayWait) {
      // The listener outlives the request, so it must not refer to it.
      ReleaseHeartbeat release =
          new ReleaseHeartbeat(
              request.groupId(), request.memberId(), context.connection().account());
      context.connection().onNextRequest(() -> groups.tell(release));
    }
  }

  /** A group with a pattern keeps it. */
  private static Predicate<String> mayDescribe(RequestAccess access) {
    return topic -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  private void check(ConsumerGroupHeartbeatRequestData request) {
    if (!served.getAsBoolean()) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION);
    }
    List<String> topics = request.subscribedTopicNames();
    if (topics != null) {
      GroupLimits.checkCount(topics, GroupLimits.SUBSCRIPTION_MAX, "topics");
    }
    List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned = request.topicPartitions();
    if (owned != null) {
      GroupLimits.checkCount(owned, GroupLimits.SUBSCRIPTION_MAX, "topics");
    }
  }

  private static @Nullable Map<TopicId, List<Integer>> owned(
      @Nullable List<ConsumerGroupHeartbeatRequestData.TopicPartitions> topics) {
    if (topics == null) {
      return null;
    }
    Map<TopicId, List<Integer>> owned = new HashMap<>();
    for (ConsumerGroupHeartbeatRequestData.TopicPartitions topic : topics) {
      owned
          .computeIfAbsent(WireIds.topicId(topic.topicId()), id -> new ArrayList<>())
          .addAll(topic.partitions());
    }
    return owned;
  }

  private static ConsumerGroupHeartbeatResponseData answer(ConsumerHeartbeatResult answer) {
    Map<TopicId, SortedSet<Integer>> assignment = answer.assignment();
    return new ConsumerGroupHeartbeatResponseData()
        .setMemberId(answer.memberId())
        .setMemberEpoch(answer.memberEpoch())
        .setHeartbeatIntervalMs(answer.heartbeatIntervalMs())
        .setAssignment(assignment == null ? null : assignment(assignment));
  }

  private static Assignment assignment(Map<TopicId, SortedSet<Integer>> assignment) {
    List<TopicPartitions> topics = new ArrayList<>(assignment.size());
    assignment.forEach((id, partitions) ->
        topics.add(
            new TopicPartitions()
                .setTopicId(WireIds.uuid(id))
                .setPartitions(new ArrayList<>(partitions))));
    return new Assignment().setTopicPartitions(topics);
  }

  private static ConsumerGroupHeartbeatResponseData refused(Refusal refusal) {
    return new ConsumerGroupHeartbeatResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
