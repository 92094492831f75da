package dev.ritsem.wire.routing;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The requests for the records of one topic, to a leader. They have its name and its id, so they
 * fit all versions.
 */
public record RecordRequests(String topic, Uuid topicId) {
  private static final short ALL_IN_SYNC = -1;
  private static final int WITHOUT_SESSION = -1;
  private static final int CONSUMER = -1;

  /**
   * Appends batches; the response comes when they are committed.
   *
   * @param batches by partition
   */
  public ProduceRequestData produce(Map<Integer, ByteBuffer> batches, int timeoutMs) {
    TopicProduceData data = new TopicProduceData().setName(topic).setTopicId(topicId);
    batches.forEach((partition, batch) ->
        data.partitionData()
            .add(
                new PartitionProduceData()
                    .setIndex(partition)
                    .setRecords(MemoryRecords.readableRecords(batch))));
    ProduceRequestData request =
        new ProduceRequestData().setAcks(ALL_IN_SYNC).setTimeoutMs(timeoutMs);
    request.topicData().add(data);
    return request;
  }

  /** The result of a produce request with one batch. */
  public static PartitionProduceResponse onlyResult(ProduceResponseData response) {
    return response.responses().iterator().next().partitionResponses().get(0);
  }

  /**
   * Reads one partition, and does not wait for new records.
   *
   * @param maxBytes the first batch comes whole all the same
   */
  public FetchRequestData fetch(
      int partition, long offset, int maxBytes, IsolationLevel isolation) {
    FetchPartition wanted =
        new FetchPartition()
            .setPartition(partition)
            .setFetchOffset(offset)
            .setPartitionMaxBytes(maxBytes);
    return fetch(List.of(wanted), maxBytes).setIsolationLevel(isolation.id());
  }

  /** Reads partitions up to their high watermarks, without a session and without waiting. */
  public FetchRequestData fetch(List<FetchPartition> partitions, int maxBytes) {
    return new FetchRequestData()
        .setMaxBytes(maxBytes)
        .setSessionEpoch(WITHOUT_SESSION)
        .setTopics(
            List.of(
                new FetchTopic().setTopic(topic).setTopicId(topicId).setPartitions(partitions)));
  }

  /** Finds offsets by time, or the starts or ends of partitions. */
  public ListOffsetsRequestData offsets(List<ListOffsetsPartition> partitions, int timeoutMs) {
    return new ListOffsetsRequestData()
        .setReplicaId(CONSUMER)
        .setTimeoutMs(timeoutMs)
        .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(partitions)));
  }
}
