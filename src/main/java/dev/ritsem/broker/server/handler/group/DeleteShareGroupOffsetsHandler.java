package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.ShareGroupStates;
import dev.ritsem.wire.protocol.WireIds;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DeleteShareGroupOffsets (KIP-932): an empty share group forgets how far it has come in
 * whole topics. Version 0.
 */
public final class DeleteShareGroupOffsetsHandler
    implements RequestHandler<DeleteShareGroupOffsetsRequestData> {
  private final PartitionLookup partitions;
  private final ShareGroupStates states;

  public DeleteShareGroupOffsetsHandler(PartitionLookup partitions, ShareGroupStates states) {
    this.partitions = partitions;
    this.states = states;
  }

  @Override
  public void handle(
      DeleteShareGroupOffsetsRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.DELETE, ResourceType.GROUP, request.groupId());
    GroupLimits.checkGroupId(request.groupId());
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.READ);
    DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData();
    Map<TopicId, DeleteShareGroupOffsetsResponseTopic> deleted = new HashMap<>();
    for (DeleteShareGroupOffsetsRequestTopic topic : request.topics()) {
      DeleteShareGroupOffsetsResponseTopic answer =
          new DeleteShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
      response.responses().add(answer);
      TopicImage image = partitions.topic(topic.topicName());
      if (!permissions.allow(topic.topicName())) {
        answer.setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        continue;
      }
      if (image == null) {
        answer.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
      } else {
        deleted.put(image.id(), answer);
      }
    }
    ResponseSender.sendLazilyWhenDone(
        states.delete(request.groupId(), deleted.keySet(), reply.account()),
        errors -> {
          // A topic without state is as unknown to the group as one that does not exist.
          deleted.forEach((id, answer) ->
              answer
                  .setTopicId(errors.containsKey(id) ? WireIds.uuid(id) : Uuid.ZERO_UUID)
                  .setErrorCode(
                      errors.getOrDefault(id, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).code()));
          return response;
        },
        refusal ->
            new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(refusal.code())
                .setErrorMessage(refusal.message()),
        reply);
  }
}
