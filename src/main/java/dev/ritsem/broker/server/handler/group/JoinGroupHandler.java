package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles JoinGroup for the classic protocol. Versions 0 to 9: from 1 on with a rebalance timeout,
 * from 4 on a new member first receives an id (KIP-394), from 5 on with static members (KIP-345),
 * from 8 on with a reason (KIP-800), from 9 on the leader can skip the assignment (KIP-814).
 */
public final class JoinGroupHandler implements RequestHandler<JoinGroupRequestData> {
  private static final short FIRST_VERSION_WITH_REBALANCE_TIMEOUT = 1;
  private static final short FIRST_VERSION_WITH_MEMBER_ID_REQUIRED = 4;
  private static final short FIRST_VERSION_WITHOUT_PROTOCOL_NAME = 7;
  private static final short FIRST_VERSION_WITH_SKIPPED_ASSIGNMENT = 9;

  private final GroupCoordinator groups;
  private final MemberConnections connections;

  public JoinGroupHandler(GroupCoordinator groups, MemberConnections connections) {
    this.groups = groups;
    this.connections = connections;
  }

  @Override
  public void handle(JoinGroupRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    short version = context.version();
    try {
      check(request);
    } catch (WireException e) {
      reply.send(answer(JoinGroupResult.refusal(request.memberId(), e.error()), version));
      return;
    }
    GroupClientInfo client = GroupClientInfo.of(context);
    boolean dynamic = request.groupInstanceId() == null;
    groups.tell(
        new JoinGroup(
            request.groupId(),
            request.memberId(),
            request.groupInstanceId(),
            client.id(),
            client.host(),
            request.sessionTimeoutMs(),
            version < FIRST_VERSION_WITH_REBALANCE_TIMEOUT
                ? request.sessionTimeoutMs()
                : request.rebalanceTimeoutMs(),
            request.protocolType(),
            protocols(request),
            dynamic && version >= FIRST_VERSION_WITH_MEMBER_ID_REQUIRED,
            version >= FIRST_VERSION_WITH_SKIPPED_ASSIGNMENT,
            request.reason(),
            new WaitingReply<>(context.connection(), callback(request, context, reply))));
  }

  /** The leader's response is as large as the group, so it is built in the turn of its client. */
  private CoordinatorReply<JoinGroupResult, Supplier<ApiMessage>> callback(
      JoinGroupRequestData request, RequestContext context, Reply reply) {
    short version = context.version();
    return new CoordinatorReply<>(
        answer -> {
          reply.hold(answer.heapBytes());
          if (request.groupInstanceId() == null && answer.error() == ErrorCode.NONE) {
            connections.update(context.connection(), request.groupId(), answer.memberId());
          }
          return () -> answer(answer, version);
        },
        refusal -> () -> refusal(refusal.error(), version),
        reply::sendLazily,
        reply);
  }

  private static JoinGroupResponseData refusal(ErrorCode error, short version) {
    return answer(JoinGroupResult.refusal(JoinGroup.UNKNOWN_MEMBER_ID, error), version);
  }

  private static void check(JoinGroupRequestData request) {
    GroupLimits.checkGroupId(request.groupId());
    GroupLimits.checkCount(request.protocols(), GroupLimits.PROTOCOLS_MAX, "protocols");
    long bytes = 0;
    for (JoinGroupRequestProtocol protocol : request.protocols()) {
      bytes += protocol.metadata().length;
    }
    if (bytes > GroupLimits.METADATA_BYTES_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "More than %s bytes of metadata.".formatted(GroupLimits.METADATA_BYTES_MAX));
    }
  }

  private static List<ClassicProtocol> protocols(JoinGroupRequestData request) {
    List<ClassicProtocol> protocols = new ArrayList<>(request.protocols().size());
    for (JoinGroupRequestProtocol protocol : request.protocols()) {
      protocols.add(new ClassicProtocol(protocol.name(), Bytes.wrap(protocol.metadata())));
    }
    return protocols;
  }

  private static JoinGroupResponseData answer(JoinGroupResult answer, short version) {
    return new JoinGroupResponseData()
        .setErrorCode(answer.error().code())
        .setGenerationId(answer.generation())
        .setProtocolType(answer.protocolType())
        .setProtocolName(protocolName(answer.protocolName(), version))
        .setLeader(answer.leader())
        .setSkipAssignment(
            answer.skipAssignment() && version >= FIRST_VERSION_WITH_SKIPPED_ASSIGNMENT)
        .setMemberId(answer.memberId())
        .setMembers(answer.members().stream().map(JoinGroupHandler::member).toList());
  }

  private static @Nullable String protocolName(@Nullable String name, short version) {
    return name == null && version < FIRST_VERSION_WITHOUT_PROTOCOL_NAME ? "" : name;
  }

  private static JoinGroupResponseMember member(JoinGroupResult.Member member) {
    return new JoinGroupResponseMember()
        .setMemberId(member.memberId())
        .setGroupInstanceId(member.instanceId())
        .setMetadata(member.metadata().array());
  }
}
