package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.Store;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page of the committed values of one operator in one task. Requests and answers
 * travel between instances as bytes.
 *
 * @param task taken modulo the number of tasks
 * @param key null for all keys
 * @param after the last slot of the previous page
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record StateQuery(String state, int task, byte @Nullable [] key, @Nullable StateSlot after) {
  /** An answer must fit in one record. It exceeds this only if it has a single value. */
  private static final int PAGE_BYTES = 500_000;

  private static final int PAGE_ENTRIES = 5_000;

  /**
   * An answer.
   *
   * @param hasMore whether the task may have values after the last one
   */
  record Page(int task, int tasks, boolean hasMore, List<Map.Entry<StateSlot, byte[]>> entries) {
    static Page read(byte[] answer) {
      ByteBuffer bytes = ByteBuffer.wrap(answer);
      Page page = new Page(bytes.getInt(), bytes.getInt(), bytes.get() != 0, new ArrayList<>());
      while (bytes.hasRemaining()) {
        page.entries.add(Map.entry(StateSlot.read(bytes), readArray(bytes)));
      }
      return page;
    }
  }

  /** Empty if the bytes are malformed. */
  public static Optional<StateQuery> read(String state, byte[] question) {
    ByteBuffer bytes = ByteBuffer.wrap(question);
    try {
      return Optional.of(
          new StateQuery(
              state,
              0,
              bytes.get() == 0 ? null : readArray(bytes),
              bytes.get() == 0
                  ? null
                  : new StateSlot(readArray(bytes), bytes.getLong(), bytes.getLong())));
    } catch (BufferUnderflowException malformed) {
      return Optional.empty();
    }
  }

  private static byte[] readArray(ByteBuffer bytes) {
    int length = bytes.getInt();
    if (length < 0 || length > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] array = new byte[length];
    bytes.get(array);
    return array;
  }

  /** The key and the slot. */
  public byte[] toBytes() {
    ByteBuffer bytes =
        ByteBuffer.allocate(
            2
                + (key == null ? 0 : Integer.BYTES + key.length)
                + (after == null ? 0 : after.sizeInBytes()));
    bytes.put((byte) (key == null ? 0 : 1));
    if (key != null) {
      bytes.putInt(key.length).put(key);
    }
    bytes.put((byte) (after == null ? 0 : 1));
    return (after == null ? bytes : after.write(bytes)).array();
  }

  /** The query for the page after this one. */
  StateQuery following(Page page) {
    return new StateQuery(state, page.task, key, page.entries.getLast().getKey());
  }

  public byte[] answer(Store store, int self, int tasks) {
    StateLayout layout = new StateLayout(state);
    List<byte[]> keys = keys(store, layout);
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    int count = 0;
    for (byte[] found : keys) {
      StateSlot slot = StateSlot.read(layout.fields(found));
      byte[] value = Objects.requireNonNull(store.get(found));
      int size = slot.sizeInBytes() + Integer.BYTES + value.length;
      if (count > 0 && entries.size() + size > PAGE_BYTES) {
        break;
      }
      entries.writeBytes(
          slot.write(ByteBuffer.allocate(size)).putInt(value.length).put(value).array());
      count++;
    }
    return ByteBuffer.allocate(2 * Integer.BYTES + 1 + entries.size())
        .putInt(self)
        .putInt(tasks)
        .put((byte) (count < keys.size() || count == PAGE_ENTRIES ? 1 : 0))
        .put(entries.toByteArray())
        .array();
  }

  private List<byte[]> keys(Store store, StateLayout layout) {
    byte[] from = key == null ? layout.valuesFrom() : layout.value(StateSlot.of(key));
    byte[] to =
        key == null ? layout.valuesTo() : layout.value(new StateSlot(key, Long.MAX_VALUE, 0));
    if (after != null) {
      from = layout.value(new StateSlot(after.key(), after.startMs(), after.endMs() + 1));
    }
    return Arrays.compareUnsigned(from, to) < 0 ? store.keys(from, to, PAGE_ENTRIES) : List.of();
  }
}
