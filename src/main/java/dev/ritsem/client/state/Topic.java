package dev.ritsem.client.state;

import dev.ritsem.client.serde.JsonSerde;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * A topic with the formats of its keys and values. Tasks share the serdes, which must be configured
 * and thread-safe.
 */
public record Topic<K, V>(String name, Serde<K> keys, Serde<V> values) {
  /** A topic with string keys and JSON values. */
  public static <V> Topic<String, V> json(String name, Class<V> type) {
    return new Topic<>(name, Serdes.String(), JsonSerde.of(type));
  }

  /** A topic of raw records, such as those that could not be deserialized. */
  public static Topic<byte[], byte[]> ofBytes(String name) {
    return new Topic<>(name, Serdes.ByteArray(), Serdes.ByteArray());
  }
}
