package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles SyncGroup. Versions 0 to 5: from 3 on with static members (KIP-345), from 5 on with the
 * protocol's type and name (KIP-559).
 */
public final class SyncGroupHandler implements RequestHandler<SyncGroupRequestData> {
  private static final short FIRST_VERSION_WITH_PROTOCOL = 5;

  /** This client joins again within milliseconds after REBALANCE_IN_PROGRESS. */
  private static final String JAVA_CLIENT = "apache-kafka-java";

  private final GroupCoordinator groups;

  public SyncGroupHandler(GroupCoordinator groups) {
    this.groups = groups;
  }

  @Override
  public void handle(SyncGroupRequestData request, RequestContext context, Reply reply) {
    check(request, context);
    groups.tell(
        new SyncGroup(
            request.groupId(),
            request.memberId(),
            request.groupInstanceId(),
            request.generationId(),
            request.protocolType(),
            request.protocolName(),
            assignments(request),
            context.connection().softwareName().startsWith(JAVA_CLIENT),
            new WaitingReply<>(
                context.connection(),
                new InClientsTurn(
                    new CoordinatorReply<Supplier<SyncGroupResult>, Supplier<ApiMessage>>(
                        result -> () -> answer(result.get()),
                        refusal -> () -> answer(SyncGroupResult.refusal(refusal.error())),
                        reply::sendLazily,
                        reply)))));
  }

  /** Leaves a result that is not built yet to the connection, which builds one at a time. */
  private record InClientsTurn(ResponseCallback<Supplier<SyncGroupResult>> lazily)
      implements ResponseCallback<SyncGroupResult> {
    @Override
    public void send(SyncGroupResult result) {
      hold(
          result.assignment().length()
              + HeapSize.of(result.protocolType())
              + HeapSize.of(result.protocolName()));
      lazily.send(() -> result);
    }

    @Override
    public String account() {
      return lazily.account();
    }

    @Override
    public boolean isAbandoned() {
      return lazily.isAbandoned();
    }

    @Override
    public void hold(long bytes) {
      lazily.hold(bytes);
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      lazily.refuse(error, message);
    }
  }

  private static void check(SyncGroupRequestData request, RequestContext context) {
    if (context.version() >= FIRST_VERSION_WITH_PROTOCOL
        && (request.protocolType() == null || request.protocolName() == null)) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "The protocol type and name are required.");
    }
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    GroupLimits.checkGroupId(request.groupId());
  }

  private static Map<String, Bytes> assignments(SyncGroupRequestData request) {
    Map<String, Bytes> assignments = new HashMap<>();
    for (SyncGroupRequestAssignment assignment : request.assignments()) {
      assignments.put(assignment.memberId(), Bytes.wrap(assignment.assignment()));
    }
    return assignments;
  }

  private static SyncGroupResponseData answer(SyncGroupResult answer) {
    return new SyncGroupResponseData()
        .setErrorCode(answer.error().code())
        .setProtocolType(answer.protocolType())
        .setProtocolName(answer.protocolName())
        .setAssignment(answer.assignment().array());
  }
}
