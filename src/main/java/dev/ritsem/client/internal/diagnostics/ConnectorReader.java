package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.RecordFetch.Source;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.routing.FetchedBatches;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of connectors and tasks in the topic in which the workers of Kafka Connect keep
 * them. So no worker has to be reached. Each reading continues where the last one has ended.
 *
 * <p>Users can write to the topic, and the threads are shared, so a reading takes one short step at
 * a time, and ends early with a result that says so. Thread-safe; does not block.
 */
public final class ConnectorReader {
  /** As {@code ritsem connect} and the settings file of Apache Kafka name it. */
  public static final String TOPIC = "connect-status";

  private static final int STEP_BYTES = 1_000_000;

  /** No further step begins after this time. */
  private static final long READING_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /** A stack trace is shorter. */
  private static final int VALUE_BYTES_MAX = 256 * 1024;

  private final ClusterReader reader;
  private final Clock clock;

  /** Only the reading in flight uses the fields below. */
  private final SingleFlight<String, Connectors> readings = new SingleFlight<>();

  /** Null before the first reading. */
  private @Nullable Uuid topicId;

  /** The next offsets. The partition that has waited longest for a step comes first. */
  private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();

  private ConnectorStates states = new ConnectorStates();

  /** Why the last reading has not reached the end of the topic; empty if it has. */
  private String unread = "";

  public ConnectorReader(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
  }

  /** Reads what has changed since the last reading. */
  public CompletionStage<Connectors> read(ClusterState state) {
    Topic topic = state.topics().get(TOPIC);
    return topic == null
        ? CompletableFuture.completedFuture(Connectors.NONE)
        : readings.runAfresh(TOPIC, () -> read(state, topic));
  }

  private CompletionStage<Connectors> read(ClusterState state, Topic topic) {
    if (!topic.id().equals(topicId) || (unread.isEmpty() && states.isWorthRereading())) {
      topicId = topic.id();
      positions.clear();
      states = new ConnectorStates();
    }
    unread = "";
    return reader
        .offsets(state, ClusterState.partitionsOf(List.of(topic)), ClusterReader.START)
        .thenCompose(starts -> {
          if (starts.size() < topic.partitions().size()) {
            unread = "some partitions of %s could not be read".formatted(TOPIC);
          }
          starts.forEach((partition, start) -> positions.merge(partition, start, Math::max));
          Queue<TopicPartition> waiting = new ArrayDeque<>(positions.keySet());
          waiting.retainAll(starts.keySet());
          return readInTurns(state, topic, waiting, clock.nanoTime());
        })
        .exceptionally(this::failed)
        .thenApply(done -> result());
  }

  private @Nullable Void failed(Throwable failure) {
    unread = String.valueOf(CompletionCause.of(failure).getMessage());
    return null;
  }

  private Connectors result() {
    String reason =
        states.isIncomplete()
            ? "the states in %s exceed the memory for them".formatted(TOPIC)
            : unread;
    return new Connectors(
        states.connectors(), reason.isEmpty() ? "" : "failed connectors: " + reason);
  }

  private CompletionStage<Void> readInTurns(
      ClusterState state, Topic topic, Queue<TopicPartition> waiting, long begunNanos) {
    if (waiting.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (clock.nanoTime() - begunNanos > READING_NANOS_MAX) {
      endedEarly();
      return CompletableFuture.completedFuture(null);
    }
    TopicPartition partition = waiting.remove();
    long offset = positions.getOrDefault(partition, 0L);
    // Moves the partition behind the others.
    positions.remove(partition);
    positions.put(partition, offset);
    return RecordFetch.inspect(
            reader,
            new Source(topic.name(), topic.id(), partition.partition(), state.leaderOf(partition)),
            offset,
            STEP_BYTES,
            IsolationLevel.READ_UNCOMMITTED,
            fetched -> {
              long next = add(offset, fetched);
              positions.put(partition, next);
              return next < fetched.highWatermark();
            })
        .thenAccept(hasMore -> {
          if (hasMore && positions.getOrDefault(partition, offset) > offset) {
            waiting.add(partition);
          } else if (hasMore) {
            endedEarly();
          }
        })
        .exceptionally(this::failed)
        .thenCompose(done -> readInTurns(state, topic, waiting, begunNanos));
  }

  private void endedEarly() {
    unread = "%s has not been read to its end yet".formatted(TOPIC);
  }

  /** Applies the records from an offset on for one time slice; returns the offset of the rest. */
  private long add(long offset, FetchedBatches fetched) {
    long next = offset;
    // Begins at the first new record, or else a step might only skip what earlier steps have read.
    TimeSlice time = null;
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      if (!batch.isControl()) {
        try (RecordIterator records = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
          records.skipTowards(offset);
          while (records.hasNext()) {
            LogRecord record = records.next();
            if (record.offset() >= offset) {
              time = time == null ? new TimeSlice(clock, TimeSlice.STEP_NANOS) : time;
              states.add(record);
              if (time.isOver()) {
                return record.offset() + 1;
              }
            }
          }
        }
      }
      next = batch.nextOffset();
    }
    return next;
  }
}
