package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopicCollection;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Describes partitions in pages: topics in the order of their names, a limited number of
 * partitions, and a cursor to the next page (KIP-966). Version 0.
 */
public final class DescribeTopicPartitionsHandler
    implements RequestHandler<DescribeTopicPartitionsRequestData> {
  /** The maximum number of partitions in one response. */
  static final int PARTITIONS_PER_RESPONSE_MAX = 2_000;

  private static final int NO_LEADER = -1;

  private final ImagePublisher images;

  public DescribeTopicPartitionsHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(
      DescribeTopicPartitionsRequestData request, RequestContext context, Reply reply) {
    DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
    if (cursor != null && !isValid(cursor, request)) {
      reply.send(refused(request));
      return;
    }
    Page page = new Page(images.current(), limit(request), context.access());
    for (String name : names(request, page.image)) {
      boolean atCursor = cursor != null && name.equals(cursor.topicName());
      page.add(name, atCursor ? cursor.partitionIndex() : 0, request.topics().isEmpty());
      if (page.isFull()) {
        break;
      }
    }
    reply.send(page.response.setTopics(keyed(page.topics)));
  }

  /** Whether the cursor names a partition of a requested topic. */
  private static boolean isValid(
      DescribeTopicPartitionsRequestData.Cursor cursor,
      DescribeTopicPartitionsRequestData request) {
    return cursor.partitionIndex() >= 0
        && (request.topics().isEmpty()
            || request.topics().stream()
                .anyMatch(topic -> topic.name().equals(cursor.topicName())));
  }

  private static DescribeTopicPartitionsResponseData refused(
      DescribeTopicPartitionsRequestData request) {
    return new DescribeTopicPartitionsResponseData()
        .setTopics(
            keyed(
                request.topics().stream()
                    .map(topic ->
                        new DescribeTopicPartitionsResponseTopic()
                            .setName(topic.name())
                            .setErrorCode(ErrorCode.INVALID_REQUEST.code()))
                    .toList()));
  }

  private static DescribeTopicPartitionsResponseTopicCollection keyed(
      List<DescribeTopicPartitionsResponseTopic> topics) {
    return KeyedResults.of(topics, DescribeTopicPartitionsResponseTopicCollection::new);
  }

  private static int limit(DescribeTopicPartitionsRequestData request) {
    return Math.max(1, Math.min(PARTITIONS_PER_RESPONSE_MAX, request.responsePartitionLimit()));
  }

  private static NavigableSet<String> names(
      DescribeTopicPartitionsRequestData request, ClusterImage image) {
    DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
    NavigableSet<String> names = new TreeSet<>();
    if (request.topics().isEmpty()) {
      TopicsImage.of(image).from(cursor == null ? "" : cursor.topicName()).stream()
          .map(TopicImage::name)
          .forEach(names::add);
    } else {
      request.topics().forEach(topic -> names.add(topic.name()));
    }
    return cursor == null ? names : names.tailSet(cursor.topicName(), true);
  }

  /** A response that is being filled. */
  private static final class Page {
    private final ClusterImage image;
    private final DescribeTopicPartitionsResponseData response =
        new DescribeTopicPartitionsResponseData();
    private final List<DescribeTopicPartitionsResponseTopic> topics = new ArrayList<>();
    private final RequestAccess access;
    private int room;

    Page(ClusterImage image, int limit, RequestAccess access) {
      this.image = image;
      this.room = limit;
      this.access = access;
    }

    /** Whether there is a cursor: what comes after it belongs to the next page. */
    boolean isFull() {
      return response.nextCursor() != null;
    }

    /**
     * @param all whether the client has requested all topics: those that it may not see are left
     *     out
     */
    void add(String name, int firstPartition, boolean all) {
      if (all && !access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
        return;
      }
      if (!all && !access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
        topics.add(
            new DescribeTopicPartitionsResponseTopic()
                .setName(name)
                .setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()));
        return;
      }
      TopicImage topic = TopicsImage.of(image).find(name);
      if (room == 0) {
        response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(0));
      } else if (topic != null) {
        addTopic(topic, firstPartition);
      } else if (!all) {
        topics.add(entry(name).setErrorCode(unknown(name).code()));
      }
    }

    private void addTopic(TopicImage topic, int firstPartition) {
      int count = topic.partitions().size();
      int first = Math.min(firstPartition, count);
      int end = Math.min(count, first + room);
      DescribeTopicPartitionsResponseTopic entry =
          entry(topic.name()).setTopicId(WireIds.uuid(topic.id()));
      for (int partition = first; partition < end; partition++) {
        entry.partitions().add(partition(partition, topic.partitions().get(partition)));
      }
      topics.add(entry);
      room -= end - first;
      if (end < count) {
        response.setNextCursor(new Cursor().setTopicName(topic.name()).setPartitionIndex(end));
      }
    }

    private DescribeTopicPartitionsResponsePartition partition(
        int number, PartitionRegistration partition) {
      BrokerId leader = partition.leader();
      List<BrokerId> isr = partition.isr();
      List<BrokerId> eligible = partition.eligibleLeaders();
      List<BrokerId> lastKnown = partition.recovery().candidates();
      if (leader == null) {
        // The controller keeps the last leader in the ISR, which Kafka empties (KIP-966).
        lastKnown = isr;
        eligible =
            partition.recovery().comparing()
                ? eligible
                : Stream.concat(eligible.stream(), isr.stream()).toList();
        isr = List.of();
      }
      return new DescribeTopicPartitionsResponsePartition()
          .setPartitionIndex(number)
          .setErrorCode((leader == null ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE).code())
          .setLeaderId(leader == null ? NO_LEADER : leader.value())
          .setLeaderEpoch(partition.leaderEpoch())
          .setReplicaNodes(ids(partition.replicas()))
          .setIsrNodes(ids(isr))
          .setEligibleLeaderReplicas(ids(eligible))
          .setLastKnownElr(ids(lastKnown))
          .setOfflineReplicas(
              ids(
                  partition.replicas().stream()
                      .filter(id -> !partition.isOnline(id, BrokersImage.of(image)))
                      .toList()));
    }

    private DescribeTopicPartitionsResponseTopic entry(String name) {
      return new DescribeTopicPartitionsResponseTopic()
          .setName(name)
          .setIsInternal(SystemTopics.isInternal(name))
          .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(access, name, true));
    }

    private static ErrorCode unknown(String name) {
      try {
        TopicNames.validate(name);
        return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      } catch (WireException e) {
        return e.error();
      }
    }

    private static List<Integer> ids(List<BrokerId> brokers) {
      return brokers.stream().map(BrokerId::value).toList();
    }
  }
}
