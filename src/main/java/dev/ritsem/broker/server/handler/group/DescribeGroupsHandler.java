package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeGroups for the classic protocol. Versions 0 to 6: from 3 on with authorized
 * operations (KIP-430), from 4 on with static members (KIP-345), from 6 on with an error for an
 * unknown group (KIP-1043); before, its state is Dead.
 */
public final class DescribeGroupsHandler implements RequestHandler<DescribeGroupsRequestData> {
  private static final short FIRST_VERSION_WITH_INSTANCE_ID = 4;
  private static final short FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND = 6;

  private final GroupCoordinator groups;

  public DescribeGroupsHandler(GroupCoordinator groups) {
    this.groups = groups;
  }

  @Override
  public void handle(DescribeGroupsRequestData request, RequestContext context, Reply reply) {
    ToIntFunction<String> operations =
        id ->
            AuthorizedOperations.onGroup(
                context.access(), id, request.includeAuthorizedOperations());
    NamedGroups.of(request.groups(), context.access(), AclOperation.DESCRIBE, ResourceType.GROUP)
        .describe(
            reply,
            context.version(),
            all -> new DescribeGroupsResponseData().setGroups(all),
            (id, why) -> refused(id, why, context.version(), operations),
            part ->
                groups.tell(
                    new DescribeClassicGroup(
                        part.id(),
                        part.with(group ->
                            answer(group, operations.applyAsInt(part.id()), context.version())))));
  }

  private static DescribedGroup answer(
      ClassicGroupDescription group, int operations, short version) {
    return new DescribedGroup()
        .setGroupId(group.groupId())
        .setGroupState(group.state())
        .setProtocolType(group.protocolType())
        .setProtocolData(group.protocolName())
        .setMembers(group.members().stream().map(member -> member(member, version)).toList())
        .setAuthorizedOperations(operations);
  }

  private static DescribedGroupMember member(ClassicGroupDescription.Member member, short version) {
    // A waiting response is charged only for what its version encodes.
    return new DescribedGroupMember()
        .setMemberId(member.memberId())
        .setGroupInstanceId(version >= FIRST_VERSION_WITH_INSTANCE_ID ? member.instanceId() : null)
        .setClientId(member.clientId())
        .setClientHost(member.clientHost())
        .setMemberMetadata(member.metadata().array())
        .setMemberAssignment(member.assignment().array());
  }

  private static DescribedGroup refused(
      String group, Refusal refusal, short version, ToIntFunction<String> operations) {
    DescribedGroup described = new DescribedGroup().setGroupId(group).setErrorCode(refusal.code());
    if (version >= FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND) {
      described.setErrorMessage(refusal.message());
    }
    if (refusal.error() == ErrorCode.GROUP_ID_NOT_FOUND) {
      described.setGroupState(ClassicGroupDescription.DEAD);
      if (version < FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND) {
        described
            .setErrorCode(ErrorCode.NONE.code())
            .setAuthorizedOperations(operations.applyAsInt(group));
      }
    }
    return described;
  }
}
