package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Windowed;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The place of a value in an operator's state: a serialized key and a window. Both times are 0 for
 * a value without a window.
 */
@SuppressWarnings("ArrayRecordComponent") // Never modified, and compared by content.
public record StateSlot(byte[] key, long startMs, long endMs) {
  static StateSlot of(byte[] key) {
    return new StateSlot(key, 0, 0);
  }

  static StateSlot read(ByteBuffer bytes) {
    byte[] key = new byte[bytes.getInt()];
    bytes.get(key);
    return new StateSlot(key, bytes.getLong(), bytes.getLong());
  }

  <A> Windowed<A> with(A result, boolean isClosed) {
    return new Windowed<>(startMs, endMs, result, isClosed);
  }

  int sizeInBytes() {
    return Integer.BYTES + key.length + 2 * Long.BYTES;
  }

  ByteBuffer write(ByteBuffer bytes) {
    return bytes.putInt(key.length).put(key).putLong(startMs).putLong(endMs);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StateSlot slot
        && startMs == slot.startMs
        && endMs == slot.endMs
        && Arrays.equals(key, slot.key);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Long.hashCode(31 * startMs + endMs);
  }
}
