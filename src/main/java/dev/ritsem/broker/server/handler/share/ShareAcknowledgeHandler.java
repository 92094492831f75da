package dev.ritsem.broker.server.handler.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.ShareGroupValues;
import dev.ritsem.broker.server.share.ShareSession;
import dev.ritsem.broker.server.share.ShareSessions;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponseCollection;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles ShareAcknowledge (KIP-932): acknowledges records without acquiring others. Versions 1 and
 * 2; from 2 on members may extend locks (KIP-1222).
 */
public final class ShareAcknowledgeHandler implements RequestHandler<ShareAcknowledgeRequestData> {
  private final ShareVersion version;
  private final ShareSessions sessions;
  private final ShareAcknowledgements acknowledgements;
  private final ShareGroupValues values;

  public ShareAcknowledgeHandler(
      ShareVersion version,
      ShareSessions sessions,
      ShareAcknowledgements acknowledgements,
      ShareGroupValues values) {
    this.version = version;
    this.sessions = sessions;
    this.acknowledgements = acknowledgements;
    this.values = values;
  }

  @Override
  public void handle(ShareAcknowledgeRequestData request, RequestContext context, Reply reply) {
    version.require();
    if (request.groupId() == null) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "GroupId must be set.");
    }
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    ShareVersion.requireMemberId(request.memberId());
    int epoch = request.shareSessionEpoch();
    if (epoch == ShareSessions.OPEN_EPOCH) {
      throw new WireException(
          ErrorCode.INVALID_SHARE_SESSION_EPOCH, "This request cannot open a share session.");
    }
    ShareSession session = sessions.require(request.groupId(), request.memberId(), epoch);
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.READ);
    ShareAcknowledgeResponseData response =
        new ShareAcknowledgeResponseData()
            .setAcquisitionLockTimeoutMs(values.lockDurationMs(request.groupId()));
    // One more than there are, so that the response waits for the end of this method.
    AtomicInteger open = new AtomicInteger(1);
    Runnable completed =
        () -> {
          if (open.decrementAndGet() > 0) {
            return;
          }
          if (epoch == ShareSessions.FINAL_EPOCH) {
            context.connection().eventLoop().execute(() -> end(session, response, reply));
          } else {
            reply.send(response);
          }
        };
    Set<SharePartitionKey> acknowledged = new HashSet<>();
    List<ShareAcknowledgeTopicResponse> topics = new ArrayList<>();
    for (AcknowledgeTopic topic : request.topics()) {
      ShareAcknowledgeTopicResponse answer =
          new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
      topics.add(answer);
      for (AcknowledgePartition partition : topic.partitions()) {
        PartitionData part = new PartitionData().setPartitionIndex(partition.partitionIndex());
        answer.partitions().add(part);
        open.incrementAndGet();
        RequestTask.closeOnFailure(
            reply,
            acknowledgements
                .apply(
                    new SharePartitionKey(
                        request.groupId(),
                        WireIds.topicId(topic.topicId()),
                        partition.partitionIndex()),
                    acknowledged,
                    request.memberId(),
                    permissions,
                    partition.acknowledgementBatches(),
                    batch ->
                        new ShareAcknowledgements.Batch(
                            batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()),
                    request.isRenewAck())
                .thenAccept(error -> {
                  part.setErrorCode(error.code());
                  completed.run();
                }));
      }
    }
    response.setResponses(
        KeyedCollections.of(topics, ShareAcknowledgeTopicResponseCollection::new));
    completed.run();
  }

  private void end(ShareSession session, ShareAcknowledgeResponseData response, Reply reply) {
    reply.send(response);
    sessions.end(session);
  }
}
