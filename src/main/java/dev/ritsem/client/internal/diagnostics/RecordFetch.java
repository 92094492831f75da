package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.routing.RecordRequests;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads some batches of a partition from its leader, in a copy of their bytes. */
public final class RecordFetch {

  private RecordFetch() {}

  /**
   * Where records are.
   *
   * @param leader the id of the broker that leads the partition
   */
  public record Source(String topic, Uuid topicId, int partition, int leader) {}

  /**
   * Some batches, and where the partition ends.
   *
   * @param lastStableOffset the start of the first open transaction, or the high watermark
   * @param aborted transactions among the batches; none if uncommitted records were requested
   */
  public record Fetched(
      MemoryRecords records,
      long highWatermark,
      long lastStableOffset,
      List<AbortedTransaction> aborted) {}

  /**
   * Sends one fetch request, which does not wait for new records.
   *
   * @param maxBytes the first batch comes whole all the same
   */
  public static CompletionStage<Fetched> read(
      ClusterReader reader, Source source, long offset, int maxBytes, IsolationLevel isolation) {
    return reader
        .ask(
            source.leader(),
            ApiKeys.FETCH,
            request(source, offset, maxBytes, isolation),
            FetchResponseData.class)
        .thenApply(RecordFetch::copy);
  }

  /** The request, for which {@link #copy} reads the response. */
  public static FetchRequestData request(
      Source source, long offset, int maxBytes, IsolationLevel isolation) {
    return new RecordRequests(source.topic(), source.topicId())
        .fetch(source.partition(), offset, maxBytes, isolation);
  }

  /** The batches of a response, whose memory is used again. */
  public static Fetched copy(FetchResponseData response) {
    try {
      if (response.errorCode() != Errors.NONE.code()) {
        throw Errors.forCode(response.errorCode()).exception();
      }
      PartitionData partition = response.responses().get(0).partitions().get(0);
      if (partition.errorCode() != Errors.NONE.code()) {
        throw Errors.forCode(partition.errorCode()).exception();
      }
      return new Fetched(
          MemoryRecords.readableRecords(WireRecords.copyOf(partition.records())),
          partition.highWatermark(),
          partition.lastStableOffset(),
          Objects.requireNonNullElse(partition.abortedTransactions(), List.of()));
    } finally {
      WireRecords.releaseAll(response);
    }
  }
}
