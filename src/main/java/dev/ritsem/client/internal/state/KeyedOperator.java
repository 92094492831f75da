package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;

/**
 * A part of a graph with keyed state and timers. Timers that are due fire before the record that
 * made them due. Late records are diverted.
 *
 * <p>A batch fires a limited number of timers, so that a transaction fits in memory. Subclasses
 * must therefore expect state whose timer is overdue.
 */
public abstract class KeyedOperator<K, V, S, R>
    extends GraphPart<Keyed<K, V>, Keyed<K, R>, Keyed<K, V>> {
  static final int TIMERS_PER_BATCH = 20_000;

  final KeyedState<K, S> state;

  /** Grows with the input, so that timers keep up with the records that set them. */
  private int timersLeft = TIMERS_PER_BATCH;

  KeyedOperator(KeyedState<K, S> state) {
    this.state = state;
  }

  abstract void onRecord(byte[] key, Keyed<K, V> record);

  abstract void onTimer(StateSlot slot, long atMs);

  @Override
  final void onElement(Keyed<K, V> record) {
    byte[] key = state.admit(record);
    timersLeft++;
    while (hasDueTimer()) {
      fire();
    }
    onRecord(key, record);
  }

  @Override
  final boolean emitMore() {
    state.advanceIfIdle();
    if (!hasDueTimer()) {
      return false;
    }
    fire();
    return true;
  }

  private boolean hasDueTimer() {
    return timersLeft > 0 && state.timers.isDue(state.streamTimeMs());
  }

  private void fire() {
    timersLeft--;
    long atMs = state.timers.firstMs();
    onTimer(state.timers.removeFirst(), atMs);
  }

  @Override
  final BatchResult finish() {
    return state.finish();
  }
}
