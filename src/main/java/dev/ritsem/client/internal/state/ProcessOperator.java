package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.KeyContext;
import dev.ritsem.client.state.Keyed;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One value per key, with a timer for the application and a timer for the value's expiry. */
public final class ProcessOperator<K, V, S, R> extends KeyedOperator<K, V, S, R> {
  private final BiFunction<KeyContext<K, S>, V, List<R>> onRecord;
  private final Function<KeyContext<K, S>, List<R>> onTimer;

  public ProcessOperator(
      KeyedState<K, S> state,
      BiFunction<KeyContext<K, S>, V, List<R>> onRecord,
      Function<KeyContext<K, S>, List<R>> onTimer) {
    super(state);
    this.onRecord = onRecord;
    this.onTimer = onTimer;
  }

  /** The expiry timer has the value's slot, so it fires first on a tie. */
  private static StateSlot timerSlot(byte[] key) {
    return new StateSlot(key, 0, 1);
  }

  @Override
  void onRecord(byte[] key, Keyed<K, V> record) {

    try (Call call = new Call(key, record.key(), record.timestampMs(), 0)) {
      onRecord.apply(call, record.value()).forEach(result -> output.add(record.withValue(result)));
    }
  }

  @Override
  void onTimer(StateSlot slot, long atMs) {
    state.timers.move(slot, StateTimers.NEVER);
    if (slot.equals(timerSlot(slot.key()))) {
      K key = state.keyOf(slot);
      try (Call call = new Call(slot.key(), key, atMs, atMs + 1)) {
        onTimer.apply(call).forEach(result -> emit(key, result, atMs));
      }
    } else if (state.declared.timeToLive().isPresent()) {
      state.values.delete(slot);
    }
  }

  private final class Call implements KeyContext<K, S>, AutoCloseable {
    private final StateSlot slot;
    private final K key;
    private final long timestampMs;
    private final long earliestTimerMs;
    private boolean returned;

    Call(byte[] serializedKey, K key, long timestampMs, long earliestTimerMs) {
      this.slot = StateSlot.of(serializedKey);
      this.key = key;
      this.timestampMs = timestampMs;
      this.earliestTimerMs = earliestTimerMs;
    }

    private StateSlot slot() {
      if (returned) {
        throw new IllegalStateException(
            "A KeyContext is only valid until the function that received it returns");
      }
      return slot;
    }

    @Override
    public K key() {
      return key;
    }

    @Override
    public long timestampMs() {
      return timestampMs;
    }

    @Override
    public Optional<S> value() {
      return state.values.get(slot());
    }

    @Override
    public void update(S value) {
      state.values.put(slot(), value);
      // A timer runs at its own time, however far stream time has jumped.
      long nowMs = earliestTimerMs > 0 ? timestampMs : Math.max(timestampMs, state.streamTimeMs());
      state.declared.timeToLive().ifPresent(ttl -> state.timers.move(slot, nowMs + ttl.toMillis()));
    }

    @Override
    public void delete() {
      state.values.delete(slot());
      state.timers.move(slot, StateTimers.NEVER);
    }

    @Override
    public void setTimer(long atMs) {
      if (atMs < earliestTimerMs || atMs > KeyedState.TIME_MAX_MS) {
        throw new IllegalArgumentException(
            "The timer of the key %s must be between %s and %s, but is %s"
                .formatted(key, earliestTimerMs, KeyedState.TIME_MAX_MS, atMs));
      }
      state.timers.move(timerSlot(slot().key()), atMs);
    }

    @Override
    public void cancelTimer() {
      state.timers.move(timerSlot(slot().key()), StateTimers.NEVER);
    }

    @Override
    public void close() {
      returned = true;
    }
  }
}
