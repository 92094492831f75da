package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One partition of a delay topic, which any broker may lead, and the offset metadata that its group
 * keeps. Thread-safe; does not block.
 */
final class DelayTopic {
  private final TopicId topicId;
  private final String name;
  private final int partition;
  private final ImagePublisher images;
  private final BrokerClient brokers;
  private final CoordinatorLocator groups;
  private final CommittedRecords records;

  /**
   * @param topic is not kept, because each partition could keep another version of it
   * @param groups finds the coordinator of the group that keeps the state
   * @param blocking completes fetches, because their records are decompressed there
   */
  DelayTopic(
      TopicImage topic,
      int partition,
      ImagePublisher images,
      BrokerClient brokers,
      CoordinatorLocator groups,
      Executor blocking) {
    this.topicId = topic.id();
    this.name = topic.name();
    this.partition = partition;
    this.images = images;
    this.brokers = brokers;
    this.groups = groups;
    this.records =
        new CommittedRecords(new TopicPartition(name, partition), images, brokers, blocking);
  }

  /** Identifies the partition, also after its topic was created again. */
  String source() {
    return topicId + "-" + partition;
  }

  /**
   * Whether the records still go to this partition. Not if the topic was deleted: another one of
   * the same name has other records. More partitions of the target's topic change the target.
   */
  boolean goesTo(TopicIdPartition target) {
    TopicsImage topics = TopicsImage.of(images.current());
    TopicImage targets = topics.find(target.topicId());
    return topics.find(topicId) != null
        && targets != null
        && partition % targets.partitions().size() == target.partition();
  }

  private String groupId() {
    return "ritsem.delivery." + name;
  }

  /** The time to live of the delayed records; -1 for no limit. */
  long recordTtlMs() {
    return records.topic().own(TopicSettings.RECORD_TTL_MS);
  }

  /** The delayed records. */
  CommittedRecords records() {
    return records;
  }

  /** The text that was saved last; empty if there is none. */
  CompletionStage<String> savedState() {
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setGroups(
                List.of(
                    new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(groupId())
                        .setTopics(
                            List.of(
                                new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                    .setTopicId(records.topicId())
                                    .setPartitionIndexes(List.of(partition))))));
    return askGroup(ApiKeys.OFFSET_FETCH, request)
        .thenApply(response -> {
          OffsetFetchResponseData.OffsetFetchResponseGroup group =
              ((OffsetFetchResponseData) response).groups().get(0);
          check(group.errorCode());
          OffsetFetchResponsePartitions saved = group.topics().get(0).partitions().get(0);
          check(saved.errorCode());
          String text = saved.metadata();
          return saved.committedOffset() < 0 || text == null ? "" : text;
        });
  }

  /**
   * Saves a text.
   *
   * @param offset shown as the group's position in the partition
   */
  CompletionStage<Void> save(long offset, String text) {
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(groupId())
            .setTopics(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setTopicId(records.topicId())
                        .setPartitions(
                            List.of(
                                new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                    .setPartitionIndex(partition)
                                    .setCommittedOffset(offset)
                                    .setCommittedMetadata(text)))));
    PayerTag.add(request, MemoryBudget.DELAY_POSITIONS);
    return askGroup(ApiKeys.OFFSET_COMMIT, request)
        .thenAccept(response ->
            check(
                ((OffsetCommitResponseData) response)
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0)
                    .errorCode()));
  }

  private CompletionStage<ApiMessage> askGroup(ApiKeys api, ApiMessage request) {
    return groups.locate(groupId()).thenCompose(broker -> brokers.send(broker.id(), api, request));
  }

  private static void check(short errorCode) {
    ErrorCode error = ErrorCode.of(errorCode);
    if (error != ErrorCode.NONE) {
      throw new WireException(error, "A delayed delivery request failed");
    }
  }
}
