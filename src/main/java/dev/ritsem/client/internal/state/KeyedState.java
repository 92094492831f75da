package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreBuffer;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Windowed;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.util.List;

/** An operator's values, timers and stream time during one batch. */
public final class KeyedState<K, S> {
  /**
   * The limit for timestamps and durations, about 36 million years, below which their sums cannot
   * overflow.
   */
  public static final long TIME_MAX_MS = 1L << 60;

  /**
   * A timestamp further ahead of the clock does not advance stream time, because it would make all
   * other records late.
   */
  private static final long CLOCK_DRIFT_MAX_MS = 60_000;

  final State<K, S> declared;
  final Topic<K, S> format;
  final StateValues<S> values;
  final StateTimers timers;

  private final TaskBatch batch;
  private final long idleTimeoutMs;
  private final StateLayout layout;
  private final StoreBuffer buffer;
  private final OperatorHeader committed;
  private long streamTimeMs;
  private long newestMs;
  private long quietSinceMs;
  private long records;

  KeyedState(State<K, S> declared, String definition, Blueprint application, TaskBatch batch) {
    this.declared = declared;
    this.format = application.format(declared);
    this.batch = batch;
    this.idleTimeoutMs = application.idleTimeoutMs();
    this.layout = new StateLayout(declared.name());
    this.buffer = new StoreBuffer(batch.store());
    byte[] stored = buffer.get(layout.header());
    this.committed =
        stored == null
            ? new OperatorHeader(definition, -1, -1, batch.caughtUpMs(), StateTimers.NEVER, 0)
            : OperatorHeader.read(stored);
    if (!committed.definition().equals(definition)) {
      throw new IllegalStateException(
          "The state '%s' was written for %s, but is now used for %s. Undo the change, or choose a new state name to start with empty state."
              .formatted(declared.name(), committed.definition(), definition));
    }
    this.values = new StateValues<>(layout, buffer, format);
    this.timers = new StateTimers(layout, buffer, committed.firstTimerMs());
    this.streamTimeMs = committed.streamTimeMs();
    this.newestMs = committed.newestMs();
    this.quietSinceMs = committed.quietSinceMs();
    this.records = committed.records();
  }

  /** Checks that a record belongs here, advances stream time, and returns the serialized key. */
  byte[] admit(Keyed<K, ?> record) {
    byte[] key = format.keys().serializer().serialize(format.name(), record.key());
    long timestampMs = record.timestampMs();
    if (key == null || timestampMs < 0 || timestampMs > TIME_MAX_MS) {
      throw new IllegalArgumentException(
          "The operator '%s' received a record with the key %s and the timestamp %s. Filter or divert records without a key or a valid timestamp."
              .formatted(declared.name(), record.key(), timestampMs));
    }
    int owner = KeyPartitioner.partitionOf(key, batch.partitions());
    if (owner != batch.partition()) {
      throw new IllegalStateException(
          "The input of the operator '%s' is not co-partitioned with its state: the key %s arrived in partition %s, but belongs in partition %s of %s. Use Topology.repartition if the stream changes its keys, or if the topic has another partitioner, key format or partition count."
              .formatted(
                  declared.name(), record.key(), batch.partition(), owner, batch.partitions()));
    }
    records++;
    if (timestampMs <= batch.nowMs() + CLOCK_DRIFT_MAX_MS) {
      newestMs = Math.max(newestMs, timestampMs);
      streamTimeMs = Math.max(streamTimeMs, timestampMs);
      quietSinceMs = batch.caughtUpMs();
    }
    return key;
  }

  K keyOf(StateSlot slot) {
    return format.keys().deserializer().deserialize(format.name(), slot.key());
  }

  /** Deletes a window and returns its result. */
  Keyed<K, Windowed<S>> close(StateSlot window, long timestampMs) {
    return new Keyed<>(
        keyOf(window),
        new Windowed<>(window.startMs(), window.endMs(), values.take(window)),
        timestampMs);
  }

  long streamTimeMs() {
    return streamTimeMs;
  }

  /** A number that identifies the current record. */
  long recordNumber() {
    return records;
  }

  /**
   * Lets stream time run on from the newest record if the operator is idle and a timer is waiting
   * for that.
   */
  void advanceIfIdle() {
    long idleMs = batch.caughtUpMs() - quietSinceMs - idleTimeoutMs;
    if (idleMs >= 0 && nextTimerMs() <= batch.caughtUpMs()) {
      // If all timestamps so far were in the future, the clock is the only starting point.
      newestMs = newestMs < 0 ? Math.max(0, batch.nowMs() - idleMs) : newestMs;
      streamTimeMs = Math.max(streamTimeMs, newestMs + idleMs);
    }
  }

  /** The caught-up time at which a timer is due if no more records arrive. */
  long nextTimerMs() {
    long firstMs = timers.firstMs();
    if (firstMs == StateTimers.NEVER) {
      return firstMs;
    }
    if (firstMs <= streamTimeMs) {
      return batch.caughtUpMs();
    }
    return quietSinceMs + idleTimeoutMs + (newestMs < 0 ? 0 : firstMs - newestMs);
  }

  /** Ends the batch. */
  BatchResult finish() {
    values.flush();
    OperatorHeader header =
        new OperatorHeader(
            committed.definition(),
            streamTimeMs,
            newestMs,
            quietSinceMs,
            timers.firstMs(),
            records);
    if (!header.equals(committed)) {
      buffer.put(layout.header(), header.toBytes());
    }
    return new BatchResult(List.of(), buffer.changes(), nextTimerMs());
  }
}
