package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles StreamsGroupTopologyDescriptionUpdate (KIP-1331), version 0, like a Kafka without a
 * plugin that stores descriptions. Members are never asked to send one.
 */
public final class TopologyDescriptionUpdateHandler
    implements RequestHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {
  @Override
  public void handle(
      StreamsGroupTopologyDescriptionUpdateRequestData request,
      RequestContext context,
      Reply reply) {
    StreamsGroupTopologyDescriptionUpdateResponseData response =
        new StreamsGroupTopologyDescriptionUpdateResponseData();
    reply.send(
        context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())
            ? response
                .setErrorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                .setErrorMessage(
                    "The broker has no streams group topology description plugin configured.")
            : response.setErrorCode(ErrorCode.GROUP_AUTHORIZATION_FAILED.code()));
  }
}
