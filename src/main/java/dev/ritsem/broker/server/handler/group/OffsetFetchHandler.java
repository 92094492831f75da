package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.TopicOffsets;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles OffsetFetch. Versions 1 to 10: from 2 on for all topics and with an error per group, from
 * 7 on with UNSTABLE_OFFSET_COMMIT for open transactions (KIP-447), from 8 on for several groups
 * (KIP-709), from 9 on with the member's epoch (KIP-848), in 10 with topic ids.
 *
 * <p>Consumers ask for stable offsets, and get them only after a {@link CoordinatorConfirmation}.
 */
public final class OffsetFetchHandler implements RequestHandler<OffsetFetchRequestData> {
  private static final short FIRST_VERSION_WITH_GROUP_ERROR = 2;
  private static final short FIRST_VERSION_WITH_GROUPS = 8;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 10;

  private final GroupCoordinator groups;
  private final ImagePublisher images;
  private final CoordinatorConfirmation confirmation;

  public OffsetFetchHandler(
      GroupCoordinator groups, ImagePublisher images, CoordinatorConfirmation confirmation) {
    this.confirmation = confirmation;
    this.groups = groups;
    this.images = images;
  }

  @Override
  public void handle(OffsetFetchRequestData request, RequestContext context, Reply reply) {
    short version = context.version();
    boolean many = version >= FIRST_VERSION_WITH_GROUPS;
    List<OffsetFetchRequestGroup> requested = many ? request.groups() : List.of(onlyGroup(request));
    Confirmations confirmed = new Confirmations(context.access());
    NamedGroups.of(
            requested.stream().map(OffsetFetchRequestGroup::groupId).toList(),
            context.access(),
            AclOperation.DESCRIBE,
            ResourceType.GROUP)
        .describe(
            reply,
            version,
            all ->
                many
                    ? new OffsetFetchResponseData().setGroups(all)
                    : answerForOne(requested.get(0), all.get(0), version),
            OffsetFetchHandler::refused,
            part -> {
              OffsetFetchRequestGroup group = requested.get(part.place());
              if (repeatsItself(group)) {
                part.refuse(new Refusal(ErrorCode.INVALID_REQUEST, null));
              } else {
                new GroupFetch(
                        group,
                        version >= FIRST_VERSION_WITH_TOPIC_IDS,
                        request.requireStable(),
                        context.access())
                    .into(part, confirmed);
              }
            });
  }

  private static OffsetFetchRequestGroup onlyGroup(OffsetFetchRequestData request) {
    List<OffsetFetchRequestData.OffsetFetchRequestTopic> topics = request.topics();
    return new OffsetFetchRequestGroup()
        .setGroupId(request.groupId())
        .setTopics(
            topics == null
                ? null
                : topics.stream()
                    .map(topic ->
                        new OffsetFetchRequestTopics()
                            .setName(topic.name())
                            .setPartitionIndexes(topic.partitionIndexes()))
                    .toList());
  }

  // Duplicates are refused, because a partition takes more room in the response than in the
  // request.
  private static boolean repeatsItself(OffsetFetchRequestGroup group) {
    List<OffsetFetchRequestTopics> topics = group.topics();
    if (topics == null) {
      return false;
    }
    Set<TopicRef> seen = new HashSet<>();
    for (OffsetFetchRequestTopics topic : topics) {
      if (!seen.add(new TopicRef(topic.name(), WireIds.topicId(topic.topicId())))
          || new HashSet<>(topic.partitionIndexes()).size() < topic.partitionIndexes().size()) {
        return true;
      }
    }
    return false;
  }

  /** The confirmations that the groups of a request share. */
  private final class Confirmations {
    private final RequestAccess access;
    private final Map<Integer, CompletionStage<ErrorCode>> byPartition = new HashMap<>();
    private @Nullable CompletionStage<ErrorCode> caughtUp;

    Confirmations(RequestAccess access) {
      this.access = access;
    }

    CompletionStage<ErrorCode> ofCoordinator(String groupId) {
      return byPartition.computeIfAbsent(groups.partitionFor(groupId), confirmation::confirm);
    }

    /**
     * The consumer may know that a topic was undeleted, while this broker does not. It would take
     * the hidden offsets for missing ones, and reset its position.
     */
    CompletionStage<ErrorCode> ofDeletion(List<String> topics) {
      if (caughtUp == null) {
        caughtUp = confirmation.catchUp(access);
      }
      return caughtUp.thenApply(error ->
          topics.stream().anyMatch(name -> TopicsImage.of(images.current()).find(name) != null)
              ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
              : error);
    }
  }

  /** One group's part of a request. */
  private final class GroupFetch {
    private final OffsetFetchRequestGroup group;
    private final boolean byId;
    private final boolean requireStable;

    private final RequestAccess access;

    /** Topics with unknown ids, or without the permission to them: not sent to the coordinator. */
    private final List<OffsetFetchResponseTopics> refused = new ArrayList<>();

    /** The requested topics that are deleted, but can be undeleted. */
    private final List<String> deleted = new ArrayList<>();

    GroupFetch(
        OffsetFetchRequestGroup group, boolean byId, boolean requireStable, RequestAccess access) {
      this.group = group;
      this.byId = byId;
      this.requireStable = requireStable;
      this.access = access;
    }

    void into(NamedGroups.Part<OffsetFetchResponseGroup> part, Confirmations confirmed) {
      List<FetchOffsets.Topic> topics = topics(images.current());
      FetchOffsets fetch =
          new FetchOffsets(
              group.groupId(),
              group.memberId(),
              group.memberEpoch(),
              requireStable,
              topics,
              part.with(this::answer));
      if (!requireStable && deleted.isEmpty()) {
        groups.tell(fetch);
        return;
      }
      CompletionStage<ErrorCode> none = CompletableFuture.completedStage(ErrorCode.NONE);
      part.parts()
          .closeOnFailure(
              (requireStable ? confirmed.ofCoordinator(group.groupId()) : none)
                  .thenCombine(
                      deleted.isEmpty() ? none : confirmed.ofDeletion(deleted),
                      (first, second) -> first == ErrorCode.NONE ? second : first)
                  .thenAccept(error -> {
                    if (error == ErrorCode.NONE) {
                      groups.tell(fetch);
                    } else {
                      fetch.refuse(error, null);
                    }
                  }));
    }

    private @Nullable List<FetchOffsets.Topic> topics(ClusterImage image) {
      List<OffsetFetchRequestTopics> requested = group.topics();
      if (requested == null) {
        return null;
      }
      List<FetchOffsets.Topic> topics = new ArrayList<>(requested.size());
      for (OffsetFetchRequestTopics topic : requested) {
        TopicsImage known = TopicsImage.of(image);
        TopicImage found =
            byId ? known.find(WireIds.topicId(topic.topicId())) : known.find(topic.name());
        // Also by name: the offsets of a deleted topic may not be removed yet.
        TopicId id = found == null ? TopicId.ZERO : found.id();
        String name = found == null ? topic.name() : found.name();
        if (byId && found == null) {
          refused.add(failed(topic, ErrorCode.UNKNOWN_TOPIC_ID));
        } else if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
          refused.add(failed(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
        } else {
          topics.add(new FetchOffsets.Topic(name, id, topic.partitionIndexes()));
          if (DeletedTopicsImage.of(image).findLast(name) != null) {
            deleted.add(name);
          }
        }
      }
      return topics;
    }

    private OffsetFetchResponseGroup answer(List<TopicOffsets> offsets) {
      ClusterImage image = images.current();
      List<OffsetFetchResponseTopics> topics = new ArrayList<>(offsets.size() + refused.size());
      for (TopicOffsets topic : offsets) {
        TopicId id = byId ? topic.topicId() : TopicId.ZERO;
        if (group.topics() == null
            && !access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
          continue;
        }
        if (byId && group.topics() == null) {
          TopicImage found = TopicsImage.of(image).find(topic.name());
          if (found == null) {
            continue;
          }
          id = found.id();
        }
        topics.add(
            new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(WireIds.uuid(id))
                .setPartitions(
                    topic.partitions().stream().map(OffsetFetchHandler::partition).toList()));
      }
      topics.addAll(refused);
      return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(topics);
    }
  }

  private static OffsetFetchResponsePartitions partition(PartitionOffset partition) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(partition.partition())
        .setCommittedOffset(partition.offset())
        .setCommittedLeaderEpoch(partition.leaderEpoch())
        .setMetadata(partition.metadata())
        .setErrorCode(partition.error().code());
  }

  private static OffsetFetchResponseTopics failed(OffsetFetchRequestTopics topic, ErrorCode error) {
    return new OffsetFetchResponseTopics()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setPartitions(
            topic.partitionIndexes().stream()
                .map(index ->
                    new OffsetFetchResponsePartitions()
                        .setPartitionIndex(index)
                        .setCommittedOffset(PartitionOffset.NO_OFFSET)
                        .setMetadata("")
                        .setErrorCode(error.code()))
                .toList());
  }

  private static OffsetFetchResponseGroup refused(String group, Refusal refusal) {
    return new OffsetFetchResponseGroup().setGroupId(group).setErrorCode(refusal.code());
  }

  private static OffsetFetchResponseData answerForOne(
      OffsetFetchRequestGroup requested, OffsetFetchResponseGroup group, short version) {
    if (version >= FIRST_VERSION_WITH_GROUP_ERROR) {
      return new OffsetFetchResponseData()
          .setErrorCode(group.errorCode())
          .setTopics(group.topics().stream().map(OffsetFetchHandler::topic).toList());
    }
    ErrorCode error = ErrorCode.of(group.errorCode());
    List<OffsetFetchRequestTopics> topics = requested.topics();
    List<OffsetFetchResponseTopics> answers =
        error == ErrorCode.NONE || topics == null
            ? group.topics()
            : topics.stream().map(topic -> failed(topic, error)).toList();
    return new OffsetFetchResponseData()
        .setTopics(answers.stream().map(OffsetFetchHandler::topic).toList());
  }

  private static OffsetFetchResponseTopic topic(OffsetFetchResponseTopics topic) {
    return new OffsetFetchResponseTopic()
        .setName(topic.name())
        .setPartitions(
            topic.partitions().stream()
                .map(partition ->
                    new OffsetFetchResponsePartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setCommittedOffset(partition.committedOffset())
                        .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                        .setMetadata(partition.metadata())
                        .setErrorCode(partition.errorCode()))
                .toList());
  }
}
