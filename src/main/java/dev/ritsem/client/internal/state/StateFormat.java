package dev.ritsem.client.internal.state;

import dev.ritsem.client.serde.JsonSerde;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The serdes of a state.
 *
 * @param name the topic name that they see, from which registry serdes derive their subject
 */
record StateFormat<K, S>(String name, Serde<K> keys, Serde<S> values) {
  StateFormat {
    values = values instanceof JsonSerde<S> json ? json.strict() : values;
  }

  byte @Nullable [] writeKey(@Nullable K key) {
    return keys.serializer().serialize(name, key);
  }

  byte[] write(@Nullable S value) {
    return values.serializer().serialize(name, value);
  }

  K readKey(byte[] stored) {
    return read(keys, stored);
  }

  S read(byte[] stored) {
    return read(values, stored);
  }

  private <T> T read(Serde<T> serde, byte[] stored) {
    try {
      return serde.deserializer().deserialize(name, stored);
    } catch (RuntimeException cause) {
      throw RecordFailures.canBeBlamed(cause)
          ? new ApplicationDefect(
              "Cannot read the state %s, so its type has probably changed. Undo the change, mark a renamed field with @JsonAlias or a removed one with @JsonIgnoreProperties, or choose a new state name to start with empty state. Cause: %s"
                  .formatted(name, cause.getMessage()),
              cause)
          : cause;
    }
  }
}
