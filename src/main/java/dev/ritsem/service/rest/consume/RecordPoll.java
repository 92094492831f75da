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
  private final boolean fromStart;
  private final ConsumedRecords records;
  private final Clock clock;
  private final Executor threads;
  private final Map<TopicPartition, Long> reached = new LinkedHashMap<>();

  /** The high watermarks, as far as the leaders know them. */
  private Map<TopicPartition, Long> ends = Map.of();

  /** For inflating and decoding, in all partitions together. */
  private long leftNanos = TimeSlice.RESPONSE_NANOS;

  /**
   * @param positions where to read, in the order in which to read
   * @param fromStart whether a position beyond the log end is reset to the start, or to the end
   * @param threads inflate and decode the records, one task at a time; schemas and permissions may
   *     arrive on an event loop
   */
  RecordPoll(
      TopicReader reader,
      Map<TopicPartition, Long> positions,
      boolean fromStart,
      ConsumedRecords records,
      Clock clock,
      Executor threads) {
    this.reader = reader;
    this.positions = positions;
    this.fromStart = fromStart;
    this.records = records;
    this.clock = clock;
    this.threads = threads;
  }

  /** Returns the next offset of each partition that it has read. */
  CompletionStage<Map<TopicPartition, Long>> run(PeakMemory memory) {
    return reader
        .offsets(positions.keySet(), TopicReader.END)
        .thenCompose(found -> {
          ends = found;
          return read(positions.entrySet().stream().filter(this::needsFetch).toList(), memory);
        })
        .thenApply(done -> reached);
  }

  /**
   * A position above the high watermark is fetched too: only the leader can tell whether it is
   * beyond the log end.
   */
  private boolean needsFetch(Map.Entry<TopicPartition, Long> position) {
    Long end = ends.get(position.getKey());
    return end != null && !end.equals(position.getValue());
  }

  /** Applies auto.offset.reset if the read went back, which it does only beyond the log end. */
  private long next(TopicPartition partition, ReadRecords read) {
    long position = positions.getOrDefault(partition, 0L);
    return read.next() >= position || fromStart
        ? read.next()
        : Math.min(position, ends.getOrDefault(partition, position));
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
        .thenCompose(hasRoom ->
            hasRoom
                ? readMore(starts.subList(1, starts.size()), memory)
                : CompletableFuture.completedFuture(null));
  }

  private void inflate(Runnable task) {
    threads.execute(() -> {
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
    reached.put(partition, next(partition, read));
    leftNanos = time.leftNanos();
    return leftNanos > 0;
  }

  /** A partition that fails does not hold back the records of the others. */
  private CompletionStage<Void> readMore(
      List<Map.Entry<TopicPartition, Long>> starts, PeakMemory memory) {
    return CompletableFuture.completedFuture(starts)
        .thenCompose(rest -> read(rest, memory))
        .exceptionallyCompose(failure ->
            records.isEmpty()
                ? CompletableFuture.failedStage(failure)
                : CompletableFuture.completedFuture(null));
  }
}
