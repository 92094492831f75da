package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.copy.PartitionOffsets.Kind;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.routing.ClusterClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * A partition at its leader, as a consumer sees it.
 *
 * @param offsets from its log start offset to its high watermark
 */
record ReadPartition(ClusterClient cluster, TopicId topicId, Wanted leader, OffsetRange offsets) {
  /** Only tiered records are not there at once. */
  private static final int FETCH_WAIT_MS = 5_000;

  private static final int FETCH_BYTES_MAX =
      (int) Math.min(4 << 20, OperationLimit.FETCHED_BATCHES.bytes() / 16);

  /** Fails if the topic of that name is another one. */
  static CompletionStage<ReadPartition> find(ClusterClient cluster, TopicIdPartition id) {
    TopicPartition name = id.topicPartition();
    return cluster
        .metadata(List.of(name.topic()))
        .thenCompose(metadata -> {
          requireTopic(metadata, id);
          BrokerId broker =
              ClusterClient.leader(
                  metadata,
                  new org.apache.kafka.common.TopicPartition(name.topic(), name.partition()));
          Wanted leader = new Wanted(name, broker, /* leaderEpoch= */ -1);
          return offset(cluster, leader, Kind.LOG_START)
              .thenCombine(
                  offset(cluster, leader, Kind.HIGH_WATERMARK),
                  (start, end) ->
                      new ReadPartition(
                          cluster,
                          id.topicId(),
                          leader,
                          new OffsetRange(Math.min(start, end), end)));
        });
  }

  private static void requireTopic(MetadataResponseData metadata, TopicIdPartition id) {
    for (MetadataResponseTopic topic : metadata.topics()) {
      if (topic.errorCode() == ErrorCode.NONE.code()
          ? !WireIds.uuid(id.topicId()).equals(topic.topicId())
          : topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
        throw WireException.invalidRequest("Topic %s was deleted".formatted(id.topic()));
      }
    }
  }

  private static CompletionStage<Long> offset(ClusterClient cluster, Wanted leader, Kind kind) {
    return PartitionOffsets.list(cluster.brokers(), List.of(leader), kind)
        .thenApply(found -> Objects.requireNonNull(found.all().get(leader.partition())));
  }

  /** Some batches from an offset on; none if the leader throttles. */
  CompletionStage<ByteBuffer> fetch(long offset) {
    FetchPartition partition =
        new FetchPartition()
            .setPartition(leader.partition().partition())
            .setFetchOffset(offset)
            .setPartitionMaxBytes(FETCH_BYTES_MAX);
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(FETCH_WAIT_MS)
            .setMinBytes(1)
            .setMaxBytes(FETCH_BYTES_MAX)
            .setSessionEpoch(FetchMetadata.FINAL_EPOCH)
            .setTopics(
                List.of(
                    new FetchTopic()
                        .setTopic(leader.partition().topic())
                        .setTopicId(WireIds.uuid(topicId))
                        .setPartitions(List.of(partition))));
    return cluster
        .at(leader.leader(), ApiKeys.FETCH, request, FetchResponseData.class)
        .thenApply(this::copy);
  }

  private ByteBuffer copy(FetchResponseData response) {
    try {
      ClusterClient.throwIfFailed(response.errorCode(), leader.partition().toString(), null);
      return response.responses().stream()
          .flatMap(topic -> topic.partitions().stream())
          .findFirst()
          .map(this::copy)
          .orElse(ByteBuffer.allocate(0));
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  private ByteBuffer copy(FetchResponseData.PartitionData data) {
    ClusterClient.throwIfFailed(data.errorCode(), leader.partition().toString(), null);
    return WireRecords.copyOf(data.records());
  }
}
