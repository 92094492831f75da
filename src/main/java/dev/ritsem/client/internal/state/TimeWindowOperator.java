package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Windowed;
import java.util.Optional;

/** Tumbling and hopping windows. A result has its window's last millisecond as the timestamp. */
public final class TimeWindowOperator<K, V, A> extends KeyedOperator<K, V, A, Windowed<A>> {
  private final long sizeMs;
  private final long advanceMs;
  private final long graceMs;
  private final boolean earlyResults;
  private final Aggregation<K, V, A> aggregation;

  public TimeWindowOperator(
      KeyedState<K, A> state, TimeWindows windows, Aggregation<K, V, A> aggregation) {
    super(state);
    this.sizeMs = windows.size().toMillis();
    this.advanceMs = windows.advance().toMillis();
    this.graceMs = windows.grace().toMillis();
    this.earlyResults = windows.earlyResults();
    this.aggregation = aggregation;
  }

  @Override
  void onRecord(byte[] key, Keyed<K, V> record) {
    long timeMs = record.timestampMs();
    for (long start = timeMs - timeMs % advanceMs;
        start >= 0 && timeMs - start < sizeMs;
        start -= advanceMs) {
      long closesMs = start + sizeMs + graceMs;
      if (closesMs <= state.streamTimeMs()) {
        onLate(record);
        return;
      }
      StateSlot window = new StateSlot(key, start, start + sizeMs);
      Optional<A> before = state.values.get(window);
      if (before.isEmpty()) {
        state.timers.set(window, closesMs);
      }
      A result = aggregation.add().apply(before.orElseGet(aggregation.initial()), record.value());
      state.values.put(window, result);
      if (earlyResults) {
        output.add(record.withValue(window.with(result, /* isClosed= */ false)));
      }
    }
  }

  @Override
  void onTimer(StateSlot window, long atMs) {
    emit(
        state.keyOf(window),
        window.with(state.values.take(window), /* isClosed= */ true),
        window.endMs() - 1);
  }
}
