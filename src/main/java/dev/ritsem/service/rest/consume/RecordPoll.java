package dev.ritsem.service.rest.consume;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.ReadRecords.ReadRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;

/** Fills one response of a consumer, from one partition after the other. */
final class RecordPoll {
  private final TopicReader reader;
  private final Map<TopicPartition, Long> positions;
  private final ConsumedRecords records;
  private final Clock clock;
  private final Executor threads;
  private final Map<TopicPartition, Long> reached = new LinkedHashMap<>();

  /** For inflating and decoding, in all partitions together. */
  private long leftNanos = TimeSlice.RESPONSE_NANOS;

  /**
   * @param positions where to read, in the order in which to read
   * @param threads inflate and decode the records, one task at a time; schemas and permissions may
   *     arrive on an event loop
   */
  RecordPoll(
      TopicReader reader,
      Map<TopicPartition, Long> positions,
      ConsumedRecords records,
      Clock clock,
      Executor threads) {
    this.reader = reader;
    this.positions = positions;
    this.records = records;
    this.clock = clock;
    this.threads = threads;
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
    memory.hold(PeakMemory.Buffer.RESPONSE, records.size());
    TopicPartition partition = starts.get(0).getKey();
    return reader
        .read(
            partition, starts.get(0).getValue(), Math.max(1, records.room()), memory, this::inflate)
        .thenCompose(
            read -> records.prepare(read).thenApplyAsync(prepared -> add(partition, read), threads))
        .thenCompose(
            hasRoom ->
                hasRoom
                    ? readMore(starts.subList(1, starts.size()), memory)
                    : CompletableFuture.completedFuture(null));
  }

  private void inflate(Runnable task) {
    threads.execute(
        () -> {
          TimeSlice time = new TimeSlice(clock, leftNanos);
          task.run();
          leftNanos = time.leftNanos();
        });
  }

  /** Returns whether all records have fitted, and time is left. */
  private boolean add(TopicPartition partition, ReadRecords read) {
    TimeSlice time = new TimeSlice(clock, leftNanos);
    for (ReadRecord one : read.records()) {
      if ((!records.isEmpty() && time.isOver()) || !records.add(partition, one)) {
        return false;
      }
      reached.put(partition, one.record().offset() + 1);
    }
    reached.put(partition, read.next());
    leftNanos = time.leftNanos();
    return leftNanos > 0;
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
