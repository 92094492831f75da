package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.JoinWindow;
import dev.ritsem.client.state.Joined;
import dev.ritsem.client.state.Keyed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;

/**
 * The outer join of two streams. Each record has a slot of its own, whose start is its side and
 * timestamp and whose end is its number. The value is a flag and the serialized record value.
 *
 * <p>A record's first timer closes its window and reports it if it has no partner. The second
 * deletes it, when the windows of all possible partners have closed as well.
 */
public final class StreamJoinOperator<K, L, R>
    extends KeyedOperator<K, JoinSide<L, R>, byte[], Joined<L, R>> {
  private static final long LEFT = 0;
  private static final long RIGHT = 4 * KeyedState.TIME_MAX_MS;
  private static final byte UNMATCHED = 0;
  private static final byte MATCHED = 1;

  private final long differenceMs;
  private final long graceMs;
  private final StateFormat<K, L> leftFormat;
  private final StateFormat<K, R> rightFormat;

  public StreamJoinOperator(
      KeyedState<K, byte[]> state, JoinWindow window, Serde<L> leftFormat, Serde<R> rightFormat) {
    super(state);
    this.differenceMs = window.difference().toMillis();
    this.graceMs = window.grace().toMillis();
    this.leftFormat =
        new StateFormat<>(state.format.name() + "-left", state.format.keys(), leftFormat);
    this.rightFormat =
        new StateFormat<>(state.format.name() + "-right", state.format.keys(), rightFormat);
  }

  @Override
  void onRecord(byte[] key, Keyed<K, JoinSide<L, R>> record) {
    long timeMs = record.timestampMs();
    if (closesMs(timeMs) <= state.streamTimeMs()) {
      onLate(record);
      return;
    }
    Joined<L, R> own = record.value().alone();
    byte[] value = serialize(own);
    long side = own.left().isPresent() ? LEFT : RIGHT;
    long otherSide = RIGHT - side;
    List<StateSlot> partners =
        state.values.slots(
            key, otherSide + Math.max(0, timeMs - differenceMs), otherSide + timeMs + differenceMs);
    for (StateSlot partner : partners) {
      Joined<L, R> other = read(partner);
      Joined<L, R> pair = new Joined<>(own.left().or(other::left), own.right().or(other::right));
      emit(record, pair, Math.max(timeMs, timestampMs(partner)));
      markMatched(partner);
    }
    StateSlot slot = new StateSlot(key, side + timeMs, state.recordNumber());
    state.values.put(
        slot,
        ByteBuffer.allocate(1 + value.length)
            .put(partners.isEmpty() ? UNMATCHED : MATCHED)
            .put(value)
            .array());
    state.timers.set(slot, closesMs(timeMs));
  }

  @Override
  void onTimer(StateSlot slot, long atMs) {
    if (atMs > closesMs(timestampMs(slot))) {
      state.values.delete(slot);
      return;
    }
    if (stored(slot)[0] == UNMATCHED) {
      emit(state.keyOf(slot), read(slot), timestampMs(slot));
    }
    state.timers.set(slot, atMs + differenceMs + 1);
  }

  private void markMatched(StateSlot slot) {
    if (stored(slot)[0] == UNMATCHED) {
      byte[] matched = stored(slot).clone();
      matched[0] = MATCHED;
      state.values.put(slot, matched);
    }
  }

  private byte[] serialize(Joined<L, R> own) {
    return own.left()
        .map(leftFormat::write)
        .or(() -> own.right().map(rightFormat::write))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "The join '%s' received a tombstone. Filter records without a value."
                    .formatted(state.declared.name())));
  }

  private Joined<L, R> read(StateSlot slot) {
    byte[] stored = stored(slot);
    byte[] value = Arrays.copyOfRange(stored, 1, stored.length);
    return slot.startMs() < RIGHT
        ? new Joined<>(Optional.of(leftFormat.read(value)), Optional.empty())
        : new Joined<>(Optional.empty(), Optional.of(rightFormat.read(value)));
  }

  private byte[] stored(StateSlot slot) {
    return state.values.get(slot).orElseThrow();
  }

  private static long timestampMs(StateSlot slot) {
    return slot.startMs() % RIGHT;
  }

  private long closesMs(long timestampMs) {
    return timestampMs + differenceMs + graceMs + 1;
  }
}
