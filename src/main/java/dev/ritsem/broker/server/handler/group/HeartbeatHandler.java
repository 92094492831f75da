package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles Heartbeat for the classic protocol. Versions 0 to 4; from 3 on with static members
 * (KIP-345).
 *
 * <p>The response to a client with background heartbeats is held for a while, so that the client
 * learns of a rebalance at once. It is sent with the next request on its connection.
 */
public final class HeartbeatHandler implements RequestHandler<HeartbeatRequestData> {
  private final GroupCoordinator groups;
  private final MemberConnections connections;

  public HeartbeatHandler(GroupCoordinator groups, MemberConnections connections) {
    this.groups = groups;
    this.connections = connections;
  }

  @Override
  public void handle(HeartbeatRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    GroupLimits.checkGroupId(request.groupId());
    boolean mayWait =
        BackgroundHeartbeatClients.include(context.connection().softwareName())
            && MemberConnections.mayRemember(request.groupId(), request.memberId());
    groups.tell(
        new Heartbeat(
            request.groupId(),
            request.memberId(),
            request.groupInstanceId(),
            request.generationId(),
            mayWait,
            CoordinatorReply.to(
                reply,
                (ErrorCode error) -> {
                  if (request.groupInstanceId() == null && isMember(error)) {
                    connections.update(context.connection(), request.groupId(), request.memberId());
                  }
                  return answer(error);
                },
                refusal -> answer(refusal.error()))));
    if (mayWait) {
      // The listener outlives the request, so it must not refer to it.
      ReleaseHeartbeat release =
          new ReleaseHeartbeat(
              request.groupId(), request.memberId(), context.connection().account());
      context.connection().onNextRequest(() -> groups.tell(release));
    }
  }

  private static boolean isMember(ErrorCode error) {
    return error == ErrorCode.NONE || error == ErrorCode.REBALANCE_IN_PROGRESS;
  }

  private static HeartbeatResponseData answer(ErrorCode error) {
    return new HeartbeatResponseData().setErrorCode(error.code());
  }
}
