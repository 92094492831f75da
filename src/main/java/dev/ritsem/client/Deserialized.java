package dev.ritsem.client;

import dev.ritsem.client.serde.SchemaPendingException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * A deserialised key or value, or the bytes that could not be deserialised. With the deserialiser
 * of {@link #by} a damaged record does not fail the source: the stream can skip it, send it to a
 * topic of {@link DeadLetters}, or fail with {@link #get}.
 *
 * @param <T> type that the deserialiser returns
 */
public final class Deserialized<T> {
  private final @Nullable T value;
  private final byte @Nullable [] bytes;
  private final @Nullable RuntimeException failure;

  private Deserialized(
      @Nullable T value, byte @Nullable [] bytes, @Nullable RuntimeException failure) {
    this.value = value;
    this.bytes = bytes;
    this.failure = failure;
  }

  /**
   * A deserializer that makes the exceptions of the given one part of the result. A failure of the
   * schema registry still fails the source, because the record is not at fault.
   */
  public static <T> Deserializer<Deserialized<T>> by(Deserializer<T> deserializer) {
    return new Careful<>(deserializer);
  }

  /** Whether the bytes could be deserialised. */
  public boolean isReadable() {
    return failure == null;
  }

  /**
   * The deserialised value.
   *
   * @return null if the deserialiser returned null
   * @throws SerializationException if the bytes could not be deserialised
   */
  public @Nullable T get() {
    RuntimeException cause = failure;
    if (cause != null) {
      throw new SerializationException("the record cannot be deserialized", cause);
    }
    return value;
  }

  /** The stored bytes; null if there are none. */
  public byte @Nullable [] bytes() {
    return bytes;
  }

  /** The deserialiser's exception; empty if it succeeded. */
  public Optional<RuntimeException> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public String toString() {
    return failure == null ? String.valueOf(value) : "unreadable: " + failure.getMessage();
  }

  /** Keeps the bytes beside the value. */
  private static final class Careful<T> implements Deserializer<Deserialized<T>> {
    private final Deserializer<T> deserializer;

    Careful(Deserializer<T> deserializer) {
      this.deserializer = deserializer;
    }

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
      deserializer.configure(configs, isKey);
    }

    @Override
    public Deserialized<T> deserialize(String topic, byte @Nullable [] data) {
      try {
        return new Deserialized<>(deserializer.deserialize(topic, data), data, null);
      } catch (SchemaPendingException pending) {
        throw pending;
      } catch (RuntimeException failure) {
        return new Deserialized<>(null, data, failure);
      }
    }

    @Override
    public Deserialized<T> deserialize(String topic, Headers headers, byte @Nullable [] data) {
      try {
        return new Deserialized<>(deserializer.deserialize(topic, headers, data), data, null);
      } catch (SchemaPendingException pending) {
        throw pending;
      } catch (RuntimeException failure) {
        return new Deserialized<>(null, data, failure);
      }
    }

    @Override
    public Deserialized<T> deserialize(String topic, Headers headers, @Nullable ByteBuffer data) {
      if (data == null) {
        return deserialize(topic, headers, (byte[]) null);
      }
      byte[] bytes = new byte[data.remaining()];
      data.duplicate().get(bytes);
      return deserialize(topic, headers, bytes);
    }

    @Override
    public void close() {
      deserializer.close();
    }
  }
}
