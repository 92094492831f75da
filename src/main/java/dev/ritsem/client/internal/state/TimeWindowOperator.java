package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Windowed;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Tumbling and hopping windows. A result has its window's last millisecond as the timestamp. */
public final class TimeWindowOperator<K, V, A> extends KeyedOperator<K, V, A, Windowed<A>> {
  private final long sizeMs;
  private final long advanceMs;
  private final long graceMs;
  private final Supplier<A> initial;
  private final BiFunction<A, V, A> add;

  public TimeWindowOperator(
      KeyedState<K, A> state, TimeWindows windows, Supplier<A> initial, BiFunction<A, V, A> add) {
    super(state);
    this.sizeMs = windows.size().toMillis();
    this.advanceMs = windows.advance().toMillis();
    this.graceMs = windows.grace().toMillis();
    this.initial = initial;
    this.add = add;
  }

  @Override
  void onRecord(byte[] key, Keyed<K, V> record) {
    long timeMs = record.timestampMs();
    for (long start = timeMs - timeMs % advanceMs;
        start >= 0 && timeMs - start < sizeMs;
        start -= advanceMs) {
      long closesMs = start + sizeMs + graceMs;
      if (closesMs <= state.streamTimeMs()) {
        diverted.add(record);
        return;
      }
      StateSlot window = new StateSlot(key, start, start + sizeMs);
      Optional<A> before = state.values.get(window);
      if (before.isEmpty()) {
        state.timers.set(window, closesMs);
      }
      state.values.put(window, add.apply(before.orElseGet(initial), record.value()));
    }
  }

  @Override
  void onTimer(StateSlot window, long atMs) {
    output.add(state.close(window, window.endMs() - 1));
  }
}
