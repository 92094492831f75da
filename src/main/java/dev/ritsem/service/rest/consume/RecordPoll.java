package dev.ritsem.service.rest.consume;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.ReadRecords.ReadRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;

/** Fills one response of a consumer, from one partition after the other. */
final class RecordPoll {
  private final TopicReader reader;
  private final Map<TopicPartition, Long> positions;
  private final ConsumedRecords records;
  private final Map<TopicPartition, Long> reached = new LinkedHashMap<>();

  /**
   * @param positions where to read, in the order in which to read
   */
  RecordPoll(TopicReader reader, Map<TopicPartition, Long> positions, ConsumedRecords records) {
    this.reader = reader;
    this.positions = positions;
    this.records = records;
  }

  /** Returns the next offset of each partition that it has read. */
  CompletionStage<Map<TopicPartition, Long>> run(PeakMemory memory) {
    return reader
        .offsets(positions.keySet(), TopicReader.END)
        .thenCompose(
            ends ->
                read(
                    positions.entrySet().stream()
                        .filter(one -> ends.getOrDefault(one.getKey(), 0L) > one.getValue())
                        .toList(),
                    memory))
        .thenApply(done -> reached);
  }

  private CompletionStage<Void> read(
      List<Map.Entry<TopicPartition, Long>> starts, PeakMemory memory) {
    if (starts.isEmpty() || records.isFull()) {
      return CompletableFuture.completedFuture(null);
    }
    TopicPartition partition = starts.get(0).getKey();
    return reader
        .read(partition, starts.get(0).getValue(), Math.max(1, records.room()), memory)
        .thenCompose(read -> records.prepare(read).thenApply(prepared -> add(partition, read)))
        .thenCompose(
            hasRoom ->
                hasRoom
                    ? readMore(starts.subList(1, starts.size()), memory)
                    : CompletableFuture.completedFuture(null));
  }

  /** Returns whether all records have fitted. */
  private boolean add(TopicPartition partition, ReadRecords read) {
    for (ReadRecord one : read.records()) {
      if (!records.add(partition, one)) {
        return false;
      }
      reached.put(partition, one.record().offset() + 1);
    }
    reached.put(partition, read.next());
    return true;
  }

  /** A partition that fails does not hold back the records of the others. */
  private CompletionStage<Void> readMore(
      List<Map.Entry<TopicPartition, Long>> starts, PeakMemory memory) {
    return CompletableFuture.completedFuture(starts)
        .thenCompose(rest -> read(rest, memory))
        .exceptionallyCompose(
            failure ->
                records.isEmpty()
                    ? CompletableFuture.failedStage(failure)
                    : CompletableFuture.completedFuture(null));
  }
}
