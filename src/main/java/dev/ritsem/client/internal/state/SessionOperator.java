package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.SessionWindows;
import dev.ritsem.client.state.Windowed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/** Session windows. A result has the timestamp of its session's last record. */
public final class SessionOperator<K, V, A> extends KeyedOperator<K, V, A, Windowed<A>> {
  private final long gapMs;
  private final long graceMs;
  private final Supplier<A> initial;
  private final BiFunction<A, V, A> add;
  private final BinaryOperator<A> merge;

  public SessionOperator(
      KeyedState<K, A> state,
      SessionWindows windows,
      Supplier<A> initial,
      BiFunction<A, V, A> add,
      BinaryOperator<A> merge) {
    super(state);
    this.gapMs = windows.gap().toMillis();
    this.graceMs = windows.grace().toMillis();
    this.initial = initial;
    this.add = add;
    this.merge = merge;
  }

  @Override
  void onRecord(byte[] key, Keyed<K, V> record) {
    long timeMs = record.timestampMs();
    StateSlot session = new StateSlot(key, timeMs, timeMs);
    List<A> parts = new ArrayList<>();
    for (StateSlot other : state.values.slots(key, 0, timeMs + gapMs)) {
      if (other.endMs() >= timeMs - gapMs && isOpen(other)) {
        session =
            new StateSlot(
                key,
                Math.min(session.startMs(), other.startMs()),
                Math.max(session.endMs(), other.endMs()));
        parts.add(state.values.take(other));
        state.timers.cancel(other, closesMs(other));
      }
    }
    if (isOpen(session)) {
      state.values.put(
          session, add.apply(parts.stream().reduce(merge).orElseGet(initial), record.value()));
      state.timers.set(session, closesMs(session));
    } else {
      diverted.add(record);
    }
  }

  private boolean isOpen(StateSlot session) {
    return closesMs(session) > state.streamTimeMs();
  }

  private long closesMs(StateSlot session) {
    return session.endMs() + gapMs + graceMs + 1;
  }

  @Override
  void onTimer(StateSlot session, long atMs) {
    output.add(state.close(session, session.endMs()));
  }
}
