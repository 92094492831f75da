package dev.ritsem.client.state;

import dev.ritsem.client.serde.JsonSerde;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * A topic with the formats of its keys and values. Tasks share the serdes, which must be configured
 * and thread-safe.
 *
 * @param eventTime how a source finds it in a value; empty for the record's timestamp
 */
public record Topic<K, V>(
    String name, Serde<K> keys, Serde<V> values, Optional<ToLongFunction<V>> eventTime) {
  /** A topic whose event time is the timestamp of its records. */
  public Topic(String name, Serde<K> keys, Serde<V> values) {
    this(name, keys, values, Optional.empty());
  }

  /** A topic with string keys and JSON values. */
  public static <V> Topic<String, V> json(String name, Class<V> type) {
    return new Topic<>(name, Serdes.String(), JsonSerde.of(type));
  }

  /** A topic of raw records, such as those that could not be deserialized. */
  public static Topic<byte[], byte[]> ofBytes(String name) {
    return new Topic<>(name, Serdes.ByteArray(), Serdes.ByteArray());
  }

  /**
   * Returns a copy whose source takes the event time from the values. A tombstone keeps its
   * timestamp, and does not advance time.
   *
   * @param timeMs returns milliseconds since 1970. It is called more than once for each record
   */
  public Topic<K, V> withEventTime(ToLongFunction<V> timeMs) {
    return new Topic<>(name, keys, values, Optional.of(timeMs));
  }
}
