package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An operator's values during one batch. Each value is deserialized and serialized at most once.
 */
final class StateValues<S> {
  /** Makes a new slot visible to range scans until {@link #flush} writes its value. */
  private static final byte[] PLACEHOLDER = {};

  private final StateLayout layout;
  private final StoreBuffer buffer;
  private final StateFormat<?, S> format;
  private final Map<StateSlot, Cell<S>> cells = new HashMap<>();

  private static final class Cell<S> {
    @Nullable S value;
    boolean dirty;
  }

  StateValues(StateLayout layout, StoreBuffer buffer, StateFormat<?, S> format) {
    this.layout = layout;
    this.buffer = buffer;
    this.format = format;
  }

  Optional<S> get(StateSlot slot) {
    return Optional.ofNullable(cell(slot).value);
  }

  void put(StateSlot slot, S value) {
    Cell<S> cell = cell(slot);
    if (cell.value == null) {
      buffer.put(layout.value(slot), PLACEHOLDER);
    }
    cell.value = Objects.requireNonNull(value, "A state value or aggregate must not be null");
    cell.dirty = true;
  }

  void delete(StateSlot slot) {
    cells.remove(slot);
    buffer.delete(layout.value(slot));
  }

  /** Deletes a value that exists, and returns it. */
  S take(StateSlot slot) {
    S value = get(slot).orElseThrow();
    delete(slot);
    return value;
  }

  /** The slots of a key that start in an inclusive range, in order. */
  List<StateSlot> slots(byte[] key, long fromMs, long toMs) {
    return buffer
        .keys(
            layout.value(new StateSlot(key, fromMs, 0)),
            layout.value(new StateSlot(key, toMs + 1, 0)))
        .stream()
        .map(found -> StateSlot.read(layout.fields(found)))
        .toList();
  }

  private Cell<S> cell(StateSlot slot) {
    Cell<S> cell = cells.get(slot);
    if (cell == null) {
      cell = new Cell<>();
      byte[] stored = buffer.get(layout.value(slot));
      // A deserializer may return the array itself, which the application may then modify.
      cell.value = stored == null ? null : format.read(stored.clone());
      cells.put(slot, cell);
    }
    return cell;
  }

  void flush() {
    cells.forEach((slot, cell) -> {
      if (cell.dirty) {
        buffer.put(layout.value(slot), format.write(cell.value));
      }
    });
  }
}
