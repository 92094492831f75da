package dev.ritsem.client.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** See {@link Windowed#serde}. */
final class WindowedSerde {
  private static final int WINDOW_BYTES = 2 * Long.BYTES + 1;

  private WindowedSerde() {}

  static <A> Serde<Windowed<A>> of(Serde<A> results) {
    return Serdes.serdeFrom(
        (topic, window) ->
            window == null
                ? null
                : write(window, results.serializer().serialize(topic, window.result())),
        (topic, bytes) -> bytes == null ? null : read(topic, bytes, results));
  }

  private static byte[] write(Windowed<?> window, byte[] result) {
    return ByteBuffer.allocate(WINDOW_BYTES + result.length)
        .putLong(window.startMs())
        .putLong(window.endMs())
        .put((byte) (window.closed() ? 1 : 0))
        .put(result)
        .array();
  }

  private static <A> Windowed<A> read(String topic, byte[] bytes, Serde<A> results) {
    if (bytes.length < WINDOW_BYTES) {
      throw new SerializationException(
          "A window in %s has %s bytes, but needs at least %s"
              .formatted(topic, bytes.length, WINDOW_BYTES));
    }
    ByteBuffer window = ByteBuffer.wrap(bytes);
    byte[] result = Arrays.copyOfRange(bytes, WINDOW_BYTES, bytes.length);
    return new Windowed<>(
        window.getLong(),
        window.getLong(),
        results.deserializer().deserialize(topic, result),
        window.get() != 0);
  }
}
