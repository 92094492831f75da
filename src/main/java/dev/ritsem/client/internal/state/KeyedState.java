package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreBuffer;
import dev.ritsem.client.internal.time.Cut;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.State;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An operator's values, timers and stream time during one batch. */
public final class KeyedState<K, S> {
  /**
   * The limit for timestamps and durations, about 36 million years, below which their sums cannot
   * overflow.
   */
  public static final long TIME_MAX_MS = 1L << 60;

  final State<K, S> declared;
  final String description;
  final StateFormat<K, S> format;
  final TaskBatch batch;
  final StateValues<S> values;
  final StateTimers timers;
  private final String definition;
  private final Place place;
  private final StateLayout layout;
  private final StoreBuffer buffer;
  private final KeyPlacement placement;
  private long streamTimeMs;
  private long records;

  KeyedState(
      State<K, S> declared,
      StateFormat<K, S> format,
      StageRole.Operator role,
      Blueprint application,
      TaskBatch batch) {
    this.declared = declared;
    this.description = "operator '" + declared.name() + "'";
    this.format = format;
    this.batch = batch;
    this.definition = role.shape().definition();
    this.place = application.plan().placeOf(role);
    this.layout = new StateLayout(declared.name());
    this.buffer = new StoreBuffer(batch.store());
    byte[] stored = buffer.get(layout.header());
    OperatorHeader committed =
        stored == null ? OperatorHeader.empty(definition) : OperatorHeader.read(stored);
    if (!committed.definition().equals(definition)) {
      throw new ApplicationDefect(
          "The state '%s' was written for %s, but is now used for %s. Undo the change, or choose a new state name to start with empty state."
              .formatted(declared.name(), committed.definition(), definition));
    }
    this.placement =
        new KeyPlacement(description, place, application, batch, committed.placement());
    this.values = new StateValues<>(layout, buffer, format);
    this.timers = new StateTimers(layout, buffer, committed.firstTimerMs());
    this.streamTimeMs = committed.streamTimeMs();
    this.records = committed.records();
  }

  /** Checks that a record belongs here, and returns the serialized key. */
  byte[] admit(Keyed<K, ?> record) {
    byte[] key = format.writeKey(record.key());
    long timestampMs = record.timestampMs();
    if (key == null || timestampMs < 0 || timestampMs > TIME_MAX_MS) {
      throw new IllegalArgumentException(
          "The %s needs a key and a valid timestamp, but received the key %s and the timestamp %s"
              .formatted(description, record.key(), timestampMs));
    }
    placement.check(record, key);
    records++;
    return key;
  }

  K keyOf(StateSlot slot) {
    return format.readKey(slot.key());
  }

  long streamTimeMs() {
    return streamTimeMs;
  }

  /** The progress at which the operator has its stream time. */
  long progressMs() {
    return streamTimeMs + place.delayMs();
  }

  /** The progress at the end of the batch. */
  long endMs() {
    return batch.cut().ends().get(place.segment()).progressMs();
  }

  void advanceTo(long progressMs) {
    streamTimeMs = timeAt(progressMs);
  }

  private long timeAt(long progressMs) {
    return Math.max(streamTimeMs, progressMs - place.delayMs());
  }

  boolean isTimerDue(long progressMs) {
    return timers.isDue(timeAt(progressMs));
  }

  /** Returns the time that the timer was set for. */
  long advanceToFirstTimer() {
    long atMs = timers.firstMs();
    streamTimeMs = Math.max(streamTimeMs, atMs);
    return atMs;
  }

  /** The batch without what comes after now; empty if nothing does. */
  Optional<Cut> batchUpToNow(int lastIndex) {
    return batch.cut().upTo(place.segment(), progressMs(), lastIndex);
  }

  /** A number that identifies the current record. */
  long recordNumber() {
    return records;
  }

  /** Ends the batch. */
  BatchResult finish(long lateRecords) {
    values.flush();
    long firstMs = timers.firstMs();
    byte[] header =
        new OperatorHeader(definition, streamTimeMs, firstMs, records, placement.evidence())
            .toBytes();
    if (!Arrays.equals(header, buffer.get(layout.header()))) {
      buffer.put(layout.header(), header);
    }
    return new BatchResult(
        List.of(),
        buffer.changes(),
        firstMs == StateTimers.NEVER
            ? Map.of()
            : Map.of(place.segment(), firstMs + place.delayMs()),
        Map.of(declared.name(), lateRecords));
  }
}
