package dev.ritsem.client.internal.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.keyed.LeaderQuery;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A fetch of the record at one offset, which must have the given key. */
record SnapshotFetch(String recordKey, long offset) implements LeaderQuery<LogRecord> {
  @Override
  public ApiMessage request(TopicMetadata topic, int partition, byte[] key) {
    // A broker always returns the first batch, even if it exceeds the limit.
    FetchPartition position =
        new FetchPartition().setPartition(partition).setFetchOffset(offset).setPartitionMaxBytes(1);
    return new FetchRequestData()
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopic(topic.name())
                    .setTopicId(topic.id())
                    .setPartitions(List.of(position))));
  }

  @Override
  public LogRecord result(int partition, ApiMessage response) {
    try {
      FetchResponseData fetch = (FetchResponseData) response;
      Errors.forCode(fetch.errorCode()).maybeThrow();
      if (fetch.responses().isEmpty()) {
        throw new OffsetNotAvailableException(
            "the fetch of snapshot " + recordKey + " was throttled");
      }
      FetchResponseData.PartitionData data = fetch.responses().get(0).partitions().get(0);
      Errors.forCode(data.errorCode()).maybeThrow();
      return find(partition, new BatchIterator(WireRecords.copyOf(data.records())));
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  private LogRecord find(int partition, BatchIterator batches) {
    if (!batches.hasNext()) {
      // The high watermark of a new leader can briefly be behind.
      throw new OffsetNotAvailableException("snapshot " + recordKey + " is not readable yet");
    }
    RecordBatch batch = batches.next();
    if (!batch.hasValidCrc()) {
      throw new CorruptRecordException("the checksum of snapshot " + recordKey + " does not match");
    }
    ByteBuffer key = UTF_8.encode(recordKey);
    return RecordIterator.toList(batch).stream()
        .filter(record -> record.offset() == offset && key.equals(record.key()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "snapshot %s is missing at offset %s of partition %s"
                    .formatted(recordKey, offset, partition)));
  }
}
