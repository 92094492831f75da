package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ResetShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.ShareGroupStates;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopicCollection;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles AlterShareGroupOffsets (KIP-932): sets the start offsets of an empty share group. Version
 * 0. Creates the group if necessary.
 */
public final class AlterShareGroupOffsetsHandler
    implements RequestHandler<AlterShareGroupOffsetsRequestData> {
  /** What the maps of a request, and the copies in its group, take. */
  private static final long PARTITION_BYTES = 600;

  private final GroupCoordinator groups;
  private final PartitionLookup partitions;
  private final ShareGroupStates states;

  public AlterShareGroupOffsetsHandler(
      GroupCoordinator groups, PartitionLookup partitions, ShareGroupStates states) {
    this.groups = groups;
    this.partitions = partitions;
    this.states = states;
  }

  @Override
  public void handle(
      AlterShareGroupOffsetsRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    GroupLimits.checkGroupId(request.groupId());
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.READ);
    List<AlterShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
    Map<TopicId, TopicPartitions> altered = new HashMap<>();
    Map<SharePartitionKey, Long> offsets = new HashMap<>();
    Map<SharePartitionKey, AlterShareGroupOffsetsResponsePartition> answers = new HashMap<>();
    boolean hasKnownTopic = false;
    for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
      AlterShareGroupOffsetsResponseTopic answer =
          new AlterShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
      topics.add(answer);
      boolean isAllowed = permissions.allow(topic.topicName());
      TopicImage image = isAllowed ? partitions.topic(topic.topicName()) : null;
      if (image != null) {
        hasKnownTopic = true;
        answer.setTopicId(WireIds.uuid(image.id()));
      }
      for (AlterShareGroupOffsetsRequestPartition partition : topic.partitions()) {
        AlterShareGroupOffsetsResponsePartition part =
            new AlterShareGroupOffsetsResponsePartition()
                .setPartitionIndex(partition.partitionIndex());
        answer.partitions().add(part);
        if (image == null || image.partition(partition.partitionIndex()) == null) {
          ErrorCode error =
              isAllowed
                  ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                  : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
          part.setErrorCode(error.code());
          continue;
        }
        altered
            .computeIfAbsent(
                image.id(), first -> new TopicPartitions(image.name(), new TreeSet<>()))
            .partitions()
            .add(partition.partitionIndex());
        SharePartitionKey key =
            new SharePartitionKey(request.groupId(), image.id(), partition.partitionIndex());
        offsets.put(key, Math.max(ShareState.NO_OFFSET, partition.startOffset()));
        answers.put(key, part);
      }
    }
    AlterShareGroupOffsetsResponseData response =
        new AlterShareGroupOffsetsResponseData()
            .setResponses(
                KeyedCollections.of(topics, AlterShareGroupOffsetsResponseTopicCollection::new));
    if (!hasKnownTopic) {
      reply.send(response);
      return;
    }
    reply.hold(answers.size() * PARTITION_BYTES);
    groups.tell(
        new ResetShareState(
            request.groupId(),
            altered,
            new CoordinatorReply<ShareStateChange, Runnable>(
                change -> () -> reset(request.groupId(), change, offsets, answers, response, reply),
                refusal -> () -> reply.send(refused(refusal)),
                Runnable::run,
                reply)));
  }

  private void reset(
      String groupId,
      ShareStateChange change,
      Map<SharePartitionKey, Long> offsets,
      Map<SharePartitionKey, AlterShareGroupOffsetsResponsePartition> answers,
      AlterShareGroupOffsetsResponseData response,
      Reply reply) {
    ResponseSender.sendLazilyWhenDone(
        states.initialize(groupId, change, reply.account(), key -> offsets.getOrDefault(key, 0L)),
        errors -> {
          answers.forEach((key, part) ->
              part.setErrorCode(errors.getOrDefault(key, ErrorCode.UNKNOWN_SERVER_ERROR).code()));
          return response;
        },
        AlterShareGroupOffsetsHandler::refused,
        reply);
  }

  private static AlterShareGroupOffsetsResponseData refused(Refusal refusal) {
    return new AlterShareGroupOffsetsResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
