package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Windowed;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.utils.Utils;

/**
 * A request for the committed values of one key of an operator. Requests and answers travel between
 * instances as bytes.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record StateQuery(String state, byte[] key) {
  /** An answer must fit in one record. */
  private static final int ANSWER_BYTES_MAX = 1_000_000;

  private static final int ENTRY_OVERHEAD_BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final byte[] TOO_LARGE = {0};

  /** Returns the start, end, length and value of each of the key's slots. */
  public byte[] answer(Store store) {
    StateLayout layout = new StateLayout(state);
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    for (byte[] found :
        store.keys(
            layout.value(StateSlot.of(key)),
            layout.value(new StateSlot(key, Long.MAX_VALUE, 0)),
            ANSWER_BYTES_MAX / ENTRY_OVERHEAD_BYTES + 1)) {
      StateSlot slot = StateSlot.read(layout.fields(found));
      byte[] value = Objects.requireNonNull(store.get(found));
      answer.writeBytes(
          ByteBuffer.allocate(ENTRY_OVERHEAD_BYTES)
              .putLong(slot.startMs())
              .putLong(slot.endMs())
              .putInt(value.length)
              .array());
      answer.writeBytes(value);
      if (answer.size() > ANSWER_BYTES_MAX) {
        return TOO_LARGE;
      }
    }
    return answer.toByteArray();
  }

  static <S> List<Windowed<S>> read(byte[] answer, Topic<?, S> format) {
    if (Arrays.equals(answer, TOO_LARGE)) {
      throw new RecordTooLargeException(
          "The state of this key exceeds the %s bytes that a query can return"
              .formatted(ANSWER_BYTES_MAX));
    }
    List<Windowed<S>> values = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(answer);
    while (bytes.hasRemaining()) {
      long startMs = bytes.getLong();
      long endMs = bytes.getLong();
      int length = bytes.getInt();
      byte[] value = Utils.toArray(bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      values.add(
          new Windowed<>(
              startMs, endMs, format.values().deserializer().deserialize(format.name(), value)));
    }
    return values;
  }
}
