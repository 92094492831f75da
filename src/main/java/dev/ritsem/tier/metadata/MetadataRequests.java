package dev.ritsem.tier.metadata;

import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.protocol.WireIds;
import dev.ritsem.protocol.WireRecords;
import dev.ritsem.tier.metadata.MetadataProgress.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The requests to the leaders of the metadata topic, and the parts of their responses. */
final class MetadataRequests {
  static final long EARLIEST = -2;
  static final long LATEST = -1;

  private static final int WITHOUT_SESSION = -1;

  /** How long a leader waits for new records: also how long a new partition has to wait. */
  private static final int WAIT_MS = 500;

  private static final int RESPONSE_BYTES = 1 << 22;
  private static final int PARTITION_BYTES = 1 << 20;
  private static final int PRODUCE_TIMEOUT_MS = 5_000;

  private MetadataRequests() {}

  private static Uuid id(TopicImage topic) {
    return WireIds.uuid(topic.id());
  }

  private static int leaderEpoch(TopicImage topic, int partition) {
    PartitionRegistration registration = topic.partition(partition);
    return registration == null ? -1 : registration.leaderEpoch();
  }

  /** A request for committed records from these positions on. */
  static FetchRequestData fetch(TopicImage topic, List<Position> positions) {
    FetchTopic wanted = new FetchTopic().setTopic(topic.name()).setTopicId(id(topic));
    for (Position position : positions) {
      wanted
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(position.partition())
                  .setCurrentLeaderEpoch(leaderEpoch(topic, position.partition()))
                  .setFetchOffset(position.next())
                  .setLastFetchedEpoch(position.lastEpoch())
                  .setPartitionMaxBytes(PARTITION_BYTES));
    }
    return new FetchRequestData()
        .setMaxWaitMs(WAIT_MS)
        .setMinBytes(1)
        .setMaxBytes(RESPONSE_BYTES)
        .setSessionEpoch(WITHOUT_SESSION)
        .setTopics(List.of(wanted));
  }

  /**
   * A partition of a fetch response.
   *
   * @param diverges whether the leader's log has other records before the offset
   * @param batches a copy
   */
  record Fetched(short error, boolean diverges, ByteBuffer batches) {}

  /** The partitions of a response by their numbers; releases its records. */
  static Map<Integer, Fetched> copy(FetchResponseData response) {
    try {
      Map<Integer, Fetched> partitions = new HashMap<>();
      for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
        for (PartitionData one : topic.partitions()) {
          ByteBuffer bytes = WireRecords.bytesOf(one.records()).duplicate();
          partitions.put(
              one.partitionIndex(),
              new Fetched(
                  one.errorCode(),
                  one.divergingEpoch().epoch() >= 0,
                  ByteBuffer.allocate(bytes.remaining()).put(bytes).flip()));
        }
      }
      return partitions;
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  /** A request for the start or end of partitions. */
  static ListOffsetsRequestData offsets(
      TopicImage topic, List<Position> positions, long timestamp) {
    List<ListOffsetsPartition> wanted = new ArrayList<>();
    for (Position position : positions) {
      wanted.add(
          new ListOffsetsPartition()
              .setPartitionIndex(position.partition())
              .setCurrentLeaderEpoch(leaderEpoch(topic, position.partition()))
              .setTimestamp(timestamp));
    }
    return new ListOffsetsRequestData()
        .setReplicaId(-1)
        .setTimeoutMs(PRODUCE_TIMEOUT_MS)
        .setTopics(List.of(new ListOffsetsTopic().setName(topic.name()).setPartitions(wanted)));
  }

  /** The partitions of a response by their numbers. */
  static Map<Integer, ListOffsetsPartitionResponse> partitions(ListOffsetsResponseData response) {
    Map<Integer, ListOffsetsPartitionResponse> partitions = new HashMap<>();
    response
        .topics()
        .forEach(
            topic -> topic.partitions().forEach(one -> partitions.put(one.partitionIndex(), one)));
    return partitions;
  }

  /** A request to append a batch, with the response when it is committed. */
  static ProduceRequestData produce(TopicImage topic, int partition, ByteBuffer batch) {
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PRODUCE_TIMEOUT_MS);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(topic.name())
                .setTopicId(id(topic))
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.readableRecords(batch)))));
    return request;
  }
}
