package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.time.Cut;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Provenance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A part of a graph with keyed state and timers. It collects its elements, and processes them in
 * the order in which the batch was cut, whatever the stages before it have done to that. Timers
 * that are due fire before the record that made them due. Late records are diverted.
 */
public abstract class KeyedOperator<K, V, S, R>
    extends GraphPart<Keyed<K, V>, Keyed<K, R>, Keyed<K, V>> {
  /** So that a transaction fits in memory. Each record allows one more. */
  private static final int TIMERS_PER_BATCH = 20_000;

  /** The limit for timers between two elements that a batch cannot separate. */
  private static final int TIMERS_MAX = 1_000_000;

  final KeyedState<K, S> state;
  private final List<Keyed<K, V>> elements = new ArrayList<>();
  private final RecordFailures failures = new RecordFailures();

  /** A failure may have left their state half changed, so their later records prove nothing. */
  private final Set<StateSlot> failedKeys = new HashSet<>();

  private boolean isSorted;
  private int processed;
  private int fired;
  private long lateRecords;

  /** Of the last element that was processed. */
  private int lastIndex = -1;

  private long lastProgressMs = Long.MIN_VALUE;

  KeyedOperator(KeyedState<K, S> state) {
    this.state = state;
  }

  abstract void onRecord(byte[] key, Keyed<K, V> record);

  abstract void onTimer(StateSlot slot, long atMs);

  /** Emits a result of the timer that is firing. */
  final void emit(K key, R result, long timestampMs) {
    long progressMs = state.progressMs();
    int index = progressMs == lastProgressMs ? lastIndex : -1;
    Provenance origin =
        new Lineage(null, state.batch.partition(), progressMs, index, key, timestampMs);
    output.add(new Keyed<>(key, result, timestampMs, List.of(), origin));
  }

  /** Emits a result of a record. */
  final void emit(Keyed<K, V> record, R result, long timestampMs) {
    Provenance origin = Lineage.of(record).withTimestamp(timestampMs);
    output.add(new Keyed<>(record.key(), result, timestampMs, record.headers(), origin));
  }

  final void onLate(Keyed<K, V> record) {
    lateRecords++;
    diverted.add(record);
  }

  @Override
  final void onElement(Keyed<K, V> element) {
    elements.add(Lineage.check(element, state.description));
  }

  @Override
  final boolean emitMore() {
    if (!isSorted) {
      elements.sort(Lineage.ORDER);
      isSorted = true;
    }
    Keyed<K, V> next = processed < elements.size() ? elements.get(processed) : null;
    long untilMs = next == null ? state.endMs() : Lineage.of(next).progressMs();
    if (state.isTimerDue(untilMs)) {
      return fire(/* isLast= */ next == null);
    }
    state.advanceTo(untilMs);
    if (next != null) {
      process(next);
    }
    return next != null;
  }

  /** Returns false if the remaining timers must wait for the next batch. */
  private boolean fire(boolean isLast) {
    long atMs = state.advanceToFirstTimer();
    if (++fired > TIMERS_PER_BATCH + processed) {
      failures.throwIfAny();
      Optional<Cut> shorter = state.batchUpToNow(lastIndex);
      if (shorter.isPresent()) {
        throw new TooManyTimers(shorter.get());
      } else if (isLast) {
        return false;
      } else if (fired > TIMERS_MAX + processed) {
        throw new ApplicationDefect(
            "The %s has fired %s timers between two elements of one record. Stop repeating a timer that is far behind stream time."
                .formatted(state.description, TIMERS_MAX));
      }
    }
    StateSlot slot = state.timers.removeFirst();
    try {
      onTimer(slot, atMs);
    } catch (RuntimeException cause) {
      failures.throwIfAny();
      throw RecordFailures.canBeBlamed(cause)
          ? new ApplicationDefect(
              "The timer of the key %s in the %s failed: %s"
                  .formatted(state.keyOf(slot), state.description, cause),
              cause)
          : cause;
    }
    return true;
  }

  private void process(Keyed<K, V> record) {
    processed++;
    lastIndex = Math.max(lastIndex, Lineage.of(record).index());
    lastProgressMs = Lineage.of(record).progressMs();
    byte[] key = null;
    try {
      key = state.admit(record);
      if (failedKeys.isEmpty() || !failedKeys.contains(StateSlot.of(key))) {
        onRecord(key, record);
      }
    } catch (RuntimeException cause) {
      failures.add(record.origin(), cause);
      if (key != null) {
        failedKeys.add(StateSlot.of(key));
      }
    }
    if (!failures.causes.isEmpty()) {
      output.clear();
      diverted.clear();
    }
  }

  @Override
  final BatchResult finish() {
    failures.throwIfAny();
    return state.finish(lateRecords);
  }
}
