package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.SessionWindows;
import dev.ritsem.client.state.Windowed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Session windows. A result has the timestamp of its session's last record. */
public final class SessionOperator<K, V, A> extends KeyedOperator<K, V, A, Windowed<A>> {
  private final long gapMs;
  private final long graceMs;
  private final boolean earlyResults;
  private final Aggregation<K, V, A> aggregation;
  private final BinaryOperator<A> merge;

  /**
   * The sessions of each key by their start, so that a batch scans the store once per key. Some may
   * have closed.
   */
  private final Map<StateSlot, NavigableMap<Long, StateSlot>> sessions = new HashMap<>();

  public SessionOperator(
      KeyedState<K, A> state,
      SessionWindows windows,
      Aggregation<K, V, A> aggregation,
      BinaryOperator<A> merge) {
    super(state);
    this.gapMs = windows.gap().toMillis();
    this.graceMs = windows.grace().toMillis();
    this.earlyResults = windows.earlyResults();
    this.aggregation = aggregation;
    this.merge = merge;
  }

  @Override
  void onRecord(byte[] key, Keyed<K, V> record) {
    long timeMs = record.timestampMs();
    StateSlot session = new StateSlot(key, timeMs, timeMs);
    NavigableMap<Long, StateSlot> known = sessions.computeIfAbsent(StateSlot.of(key), this::load);
    Deque<A> parts = new ArrayDeque<>();
    for (StateSlot other : removeNear(known, timeMs)) {
      session =
          new StateSlot(
              key,
              Math.min(session.startMs(), other.startMs()),
              Math.max(session.endMs(), other.endMs()));
      parts.addFirst(state.values.take(other));
      state.timers.cancel(other, closesMs(other));
    }
    if (isOpen(session)) {
      A before = parts.stream().reduce(merge).orElseGet(aggregation.initial());
      A result = aggregation.add().apply(before, record.value());
      state.values.put(session, result);
      if (earlyResults) {
        output.add(record.withValue(session.with(result, /* isClosed= */ false)));
      }
      state.timers.set(session, closesMs(session));
      known.put(session.startMs(), session);
    } else {
      onLate(record);
    }
  }

  private NavigableMap<Long, StateSlot> load(StateSlot key) {
    NavigableMap<Long, StateSlot> open = new TreeMap<>();
    state.values.slots(key.key(), 0, KeyedState.TIME_MAX_MS).stream()
        .filter(this::isOpen)
        .forEach(session -> open.put(session.startMs(), session));
    return open;
  }

  /**
   * Removes the open sessions within the gap of a time, latest first. Open sessions never overlap.
   */
  private List<StateSlot> removeNear(NavigableMap<Long, StateSlot> known, long timeMs) {
    List<StateSlot> near = new ArrayList<>();
    var earlier = known.headMap(timeMs + gapMs, true).descendingMap().values().iterator();
    while (earlier.hasNext()) {
      StateSlot other = earlier.next();
      if (isOpen(other)) {
        if (other.endMs() < timeMs - gapMs) {
          break;
        }
        near.add(other);
      }
      earlier.remove();
    }
    return near;
  }

  private boolean isOpen(StateSlot session) {
    return closesMs(session) > state.streamTimeMs();
  }

  private long closesMs(StateSlot session) {
    return session.endMs() + gapMs + graceMs + 1;
  }

  @Override
  void onTimer(StateSlot session, long atMs) {
    emit(
        state.keyOf(session),
        session.with(state.values.take(session), /* isClosed= */ true),
        session.endMs());
  }
}
