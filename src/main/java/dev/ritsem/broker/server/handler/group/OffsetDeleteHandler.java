package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartitionCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopicCollection;
import org.apache.kafka.common.resource.ResourceType;

/** Handles OffsetDelete: deletes a group's offsets for some partitions (KIP-496). Version 0. */
public final class OffsetDeleteHandler implements RequestHandler<OffsetDeleteRequestData> {
  private final GroupCoordinator groups;
  private final ImagePublisher images;

  public OffsetDeleteHandler(GroupCoordinator groups, ImagePublisher images) {
    this.groups = groups;
    this.images = images;
  }

  @Override
  public void handle(OffsetDeleteRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.DELETE, ResourceType.GROUP, request.groupId());
    if (request.groupId().isEmpty()) {
      reply.send(new OffsetDeleteResponseData().setErrorCode(ErrorCode.INVALID_GROUP_ID.code()));
      return;
    }
    Deletion deletion = new Deletion(request, images.current(), context.access());
    groups.tell(
        new DeleteOffsets(
            request.groupId(),
            deletion.partitions,
            CoordinatorReply.to(
                reply,
                deletion::answered,
                refusal -> new OffsetDeleteResponseData().setErrorCode(refusal.code()))));
  }

  /** The coordinator's request and the response that its results are set in. */
  private static final class Deletion {
    private final List<TopicPartition> partitions = new ArrayList<>();

    /** The response entries of {@link #partitions}, in the same order. */
    private final List<OffsetDeleteResponsePartition> places = new ArrayList<>();

    private final OffsetDeleteResponseData response = new OffsetDeleteResponseData();

    Deletion(OffsetDeleteRequestData request, ClusterImage image, RequestAccess access) {
      List<OffsetDeleteResponseTopic> topics = new ArrayList<>();
      for (OffsetDeleteRequestTopic topic : request.topics()) {
        TopicImage known = TopicsImage.of(image).find(topic.name());
        boolean allowed = access.allows(AclOperation.READ, ResourceType.TOPIC, topic.name());
        List<OffsetDeleteResponsePartition> answers = new ArrayList<>();
        for (OffsetDeleteRequestPartition partition : topic.partitions()) {
          OffsetDeleteResponsePartition place =
              new OffsetDeleteResponsePartition().setPartitionIndex(partition.partitionIndex());
          answers.add(place);
          if (!allowed) {
            place.setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
          } else if (known != null && known.partition(partition.partitionIndex()) != null) {
            places.add(place);
            partitions.add(new TopicPartition(topic.name(), partition.partitionIndex()));
          } else {
            place.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
          }
        }
        topics.add(
            new OffsetDeleteResponseTopic()
                .setName(topic.name())
                .setPartitions(
                    KeyedResults.of(
                        answers,
                        request.topics().size(),
                        OffsetDeleteResponsePartitionCollection::new)));
      }
      response.setTopics(KeyedCollections.of(topics, OffsetDeleteResponseTopicCollection::new));
    }

    OffsetDeleteResponseData answered(List<ErrorCode> errors) {
      for (int i = 0; i < places.size(); i++) {
        places.get(i).setErrorCode(errors.get(i).code());
      }
      return response;
    }
  }
}
