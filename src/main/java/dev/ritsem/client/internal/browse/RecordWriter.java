package dev.ritsem.client.internal.browse;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.KeyPartitioner;
import dev.ritsem.wire.routing.RecordRequests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Writes single records by hand. Thread-safe; does not block; does not retry. */
public final class RecordWriter {
  private static final int REPLICATION_MS_MAX = 3_000;

  /** A record is in memory by itself, in its batch and in the request. */
  private static final long COPIES = 3;

  private final ClusterClient cluster;
  private final Clock clock;

  public RecordWriter(ClusterClient cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /**
   * What is written.
   *
   * @param key null for none
   * @param value null for a tombstone
   */
  public record Content(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    public Content {
      headers = List.copyOf(headers);
    }

    /** The heap that it takes until it is written. */
    public long bytesWhileWritten() {
      return COPIES * BatchBuilder.sizeInBytesMax(key, value, headers);
    }
  }

  /**
   * Writes a record with the present time. Completes when all in-sync replicas have it.
   *
   * @param partition null for by key, as producers choose it
   */
  public CompletionStage<RecordPlace> write(
      String topic, @Nullable Integer partition, Content content) {
    return cluster
        .metadata(List.of(topic))
        .thenCompose(metadata -> write(metadata, topic, partition, content));
  }

  /** The same with metadata of the topic that the caller has. */
  CompletionStage<RecordPlace> write(
      MetadataResponseData metadata, String topic, @Nullable Integer partition, Content content) {
    TopicPartition to =
        new TopicPartition(
            topic, partition == null ? partitionOf(content.key(), metadata, topic) : partition);
    return cluster
        .at(
            ClusterClient.leader(metadata, to),
            ApiKeys.PRODUCE,
            request(metadata, to, content),
            ProduceResponseData.class)
        .thenApply(response -> written(response, to));
  }

  /** Records without a key may go anywhere. */
  private int partitionOf(@Nullable ByteBuffer key, MetadataResponseData metadata, String topic) {
    MetadataResponseTopic found = metadata.topics().find(topic);
    int count = found == null ? 0 : found.partitions().size();
    if (count == 0) {
      // The search for the leader says what is wrong.
      return 0;
    }
    return key == null
        ? Math.floorMod(clock.nowMs(), count)
        : KeyPartitioner.partitionOf(Utils.toArray(key), count);
  }

  private ProduceRequestData request(
      MetadataResponseData metadata, TopicPartition to, Content content) {
    return new RecordRequests(to.topic(), metadata.topics().find(to.topic()).topicId())
        .produce(Map.of(to.partition(), batch(content)), REPLICATION_MS_MAX);
  }

  private ByteBuffer batch(Content content) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(clock.nowMs(), content.key(), content.value(), content.headers());
      return batch.build();
    }
  }

  private static RecordPlace written(ProduceResponseData response, TopicPartition to) {
    PartitionProduceResponse written = RecordRequests.onlyResult(response);
    // The broker's summary of rejected records is a dump of Java objects, as in Apache Kafka.
    String reason =
        written.recordErrors().isEmpty()
            ? written.errorMessage()
            : written.recordErrors().get(0).batchIndexErrorMessage();
    ClusterClient.throwIfFailed(written.errorCode(), to.toString(), reason);
    return new RecordPlace(to.topic(), to.partition(), written.baseOffset());
  }
}
