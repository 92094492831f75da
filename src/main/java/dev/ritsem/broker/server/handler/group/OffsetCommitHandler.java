package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles OffsetCommit. Versions 2 to 10: up to 4 with a retention time, from 6 on with leader
 * epochs (KIP-320), from 7 on with static members (KIP-345), from 9 on with the errors of the
 * consumer protocol (KIP-848), in 10 with topic ids. As in Kafka, an error of the whole commit is
 * set for each partition.
 */
public final class OffsetCommitHandler implements RequestHandler<OffsetCommitRequestData> {
  private static final short LAST_VERSION_WITH_RETENTION = 4;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 10;

  private final GroupCoordinator groups;
  private final ImagePublisher images;

  public OffsetCommitHandler(GroupCoordinator groups, ImagePublisher images) {
    this.groups = groups;
    this.images = images;
  }

  @Override
  public void handle(OffsetCommitRequestData request, RequestContext context, Reply reply) {
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    Commit commit = new Commit(request, context, images);
    if (commit.offsets.partitions().isEmpty()) {
      reply.send(commit.response);
      return;
    }
    groups.tell(
        new CommitOffsets(
            request.groupId(),
            new CommitterIdentity(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                /* transactional= */ false,
                context.version()),
            context.version() <= LAST_VERSION_WITH_RETENTION
                ? request.retentionTimeMs()
                : CommitOffsets.BROKERS_RETENTION,
            ProducerIdAndEpoch.NONE,
            commit.offsets.partitions(),
            CoordinatorReply.<List<ErrorCode>>to(
                    reply, commit::answered, refusal -> commit.refused(refusal.error()))
                .paidBy(context.payerOf(request, reply))));
  }

  /** The coordinator's request and the response that its results are set in. */
  private static final class Commit {
    private final OffsetsToCommit offsets;
    private final OffsetCommitResponseData response = new OffsetCommitResponseData();

    Commit(OffsetCommitRequestData request, RequestContext context, ImagePublisher images) {
      offsets =
          new OffsetsToCommit(
              images,
              context.version() >= FIRST_VERSION_WITH_TOPIC_IDS,
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
              context.access());
      request.topics().forEach(this::add);
    }

    private void add(OffsetCommitRequestTopic topic) {
      OffsetsToCommit.Topic found = offsets.topic(topic.name(), topic.topicId());
      List<OffsetCommitResponsePartition> answers = new ArrayList<>(topic.partitions().size());
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        OffsetCommitResponsePartition answer =
            new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        answers.add(answer);
        found.add(
            partition.partitionIndex(),
            partition.committedOffset(),
            partition.committedLeaderEpoch(),
            partition.committedMetadata(),
            answer::setErrorCode);
      }
      response
          .topics()
          .add(
              new OffsetCommitResponseTopic()
                  .setName(topic.name())
                  .setTopicId(topic.topicId())
                  .setPartitions(answers));
    }

    OffsetCommitResponseData answered(List<ErrorCode> errors) {
      offsets.answered(errors);
      return response;
    }

    OffsetCommitResponseData refused(ErrorCode error) {
      offsets.refused(error);
      return response;
    }
  }
}
