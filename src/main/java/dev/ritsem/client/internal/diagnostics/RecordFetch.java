package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.routing.FetchedBatches;
import dev.ritsem.wire.routing.RecordRequests;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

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
   * Like {@link #read}, but only looks into the batches. Large ones are charged to the reader
   * meanwhile.
   */
  static <T> CompletionStage<T> inspect(
      ClusterReader reader,
      Source source,
      long offset,
      int maxBytes,
      IsolationLevel isolation,
      Function<FetchedBatches, T> look) {
    PeakMemory memory = reader.newPeakMemory();
    return read(reader, source, offset, maxBytes, isolation, memory)
        .thenApply(fetched -> {
          for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
            memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
          }
          return look.apply(fetched);
        })
        .whenComplete((result, failure) -> memory.close());
  }

  /**
   * Sends one fetch request, which does not wait for new records.
   *
   * @param maxBytes the first batch comes whole all the same
   * @return may fail with {@link PeakMemory.NoMemoryNow}
   */
  public static CompletionStage<FetchedBatches> read(
      ClusterReader reader,
      Source source,
      long offset,
      int maxBytes,
      IsolationLevel isolation,
      PeakMemory memory) {
    return reader
        .ask(
            source.leader(),
            ApiKeys.FETCH,
            request(source, offset, maxBytes, isolation),
            FetchResponseData.class)
        .thenApply(response -> FetchedBatches.onlyIfSmall(response, memory).orThrow());
  }

  /** The request, whose response {@link FetchedBatches#only} reads. */
  public static FetchRequestData request(
      Source source, long offset, int maxBytes, IsolationLevel isolation) {
    return new RecordRequests(source.topic(), source.topicId())
        .fetch(source.partition(), offset, maxBytes, isolation);
  }
}
