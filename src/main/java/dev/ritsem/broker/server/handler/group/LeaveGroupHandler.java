package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult.Left;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles LeaveGroup, from members and administrators. Versions 0 to 5: up to 2 with one member,
 * whose error is that of the response; from 3 on with several, also static ones (KIP-345), from 5
 * on with a reason (KIP-800).
 */
public final class LeaveGroupHandler implements RequestHandler<LeaveGroupRequestData> {
  private static final short FIRST_VERSION_WITH_MEMBERS = 3;

  private final GroupCoordinator groups;
  private final MemberConnections connections;

  public LeaveGroupHandler(GroupCoordinator groups, MemberConnections connections) {
    this.groups = groups;
    this.connections = connections;
  }

  @Override
  public void handle(LeaveGroupRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    short version = context.version();
    GroupLimits.checkGroupId(request.groupId());
    GroupLimits.checkCount(request.members(), GroupLimits.MEMBERS_MAX, "members");
    connections.update(context.connection(), request.groupId(), null);
    groups.tell(
        new LeaveGroup(
            request.groupId(),
            leavers(request, version),
            CoordinatorReply.to(
                reply,
                (LeaveGroupResult answer) -> answer(answer, version),
                refusal -> new LeaveGroupResponseData().setErrorCode(refusal.code()))));
  }

  private static List<Leaver> leavers(LeaveGroupRequestData request, short version) {
    return version < FIRST_VERSION_WITH_MEMBERS
        ? List.of(new Leaver(request.memberId(), null, null))
        : request.members().stream().map(LeaveGroupHandler::leaver).toList();
  }

  private static Leaver leaver(MemberIdentity member) {
    return new Leaver(member.memberId(), member.groupInstanceId(), member.reason());
  }

  private static LeaveGroupResponseData answer(LeaveGroupResult answer, short version) {
    if (version < FIRST_VERSION_WITH_MEMBERS) {
      ErrorCode error =
          answer.members().isEmpty() ? ErrorCode.NONE : answer.members().get(0).error();
      return new LeaveGroupResponseData().setErrorCode(error.code());
    }
    return new LeaveGroupResponseData()
        .setMembers(answer.members().stream().map(LeaveGroupHandler::member).toList());
  }

  private static MemberResponse member(Left member) {
    return new MemberResponse()
        .setMemberId(member.memberId())
        .setGroupInstanceId(member.instanceId())
        .setErrorCode(member.error().code());
  }
}
