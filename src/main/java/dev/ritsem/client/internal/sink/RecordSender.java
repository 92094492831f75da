package dev.ritsem.client.internal.sink;

import dev.ritsem.client.RejectedRecord;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serialises records for a producer core, one at a time. A record without metadata of its topic
 * waits here, at most for {@code max.block.ms}, and blocks the following ones. So does a record
 * whose serializer waits for a schema.
 */
final class RecordSender<K, V> {
  private final ProducerConfig<K, V> config;
  private final ProducerCore core;
  private final long maxBlockMs;
  private @Nullable Serialized waiting;
  private long waitingSinceMs;
  private final SchemaWait schemaWait;

  /** The rest of the work on a record that waits for a schema. */
  private @Nullable Continuation suspended;

  private interface Continuation {
    @Nullable PendingProducerBatch resume();
  }

  /** A serialised record without a partition. */
  private static final class Serialized {
    final String topic;
    final @Nullable Integer partition;
    final long timestampMs;
    final byte @Nullable [] key;
    final byte @Nullable [] value;
    final List<RecordHeader> headers;

    Serialized(
        ProducerRecord<?, ?> record,
        long timestampMs,
        byte @Nullable [] key,
        byte @Nullable [] value) {
      this.topic = record.topic();
      this.partition = record.partition();
      this.timestampMs = timestampMs;
      this.key = key;
      this.value = value;
      this.headers = copy(record.headers());
    }

    Serialized(DeadLetter letter, long timestampMs) {
      this.topic = letter.topic();
      this.partition = null;
      this.timestampMs = timestampMs;
      this.key = letter.key();
      this.value = letter.value();
      this.headers = letter.headers();
    }
  }

  /** Hands records to this core. */
  RecordSender(ProducerConfig<K, V> config, ProducerCore core, SchemaWait schemaWait) {
    this.schemaWait = schemaWait;
    this.config = config;
    this.maxBlockMs = config.client().get(ProducerKeys.MAX_BLOCK_MS);
    this.core = core;
  }

  /**
   * Takes a record.
   *
   * @return the batch whose last record it is; null if it waits
   * @throws org.apache.kafka.common.KafkaException if it can never be sent
   */
  @Nullable PendingProducerBatch take(ProducerRecord<K, V> record) {
    byte[] key;
    try {
      key = serializeKey(record);
    } catch (SchemaPendingException pending) {
      suspend(pending, () -> take(record));
      return null;
    }
    return take(record, key);
  }

  /** The key is serialized only once, because its serializer may add headers. */
  private @Nullable PendingProducerBatch take(ProducerRecord<K, V> record, byte @Nullable [] key) {
    byte[] value;
    try {
      value = serialize(config.valueSerializer(), "value", record, record.value());
    } catch (SchemaPendingException pending) {
      suspend(pending, () -> take(record, key));
      return null;
    }
    Long timestamp = record.timestamp();
    return take(
        new Serialized(
            record, timestamp != null ? timestamp : config.client().nowMs(), key, value));
  }

  /** Takes a dead letter, like a record. */
  @Nullable PendingProducerBatch take(DeadLetter letter) {
    long timestampMs = letter.timestampMs();
    return take(new Serialized(letter, timestampMs >= 0 ? timestampMs : config.client().nowMs()));
  }

  private @Nullable PendingProducerBatch take(Serialized serialized) {
    PendingProducerBatch batch = append(serialized);
    if (batch == null) {
      waiting = serialized;
      waitingSinceMs = config.client().nowMs();
    }
    return batch;
  }

  private void suspend(SchemaPendingException pending, Continuation rest) {
    suspended = rest;
    schemaWait.begin(pending);
  }

  /** Whether a record waits for a schema, or for the metadata of its topic. */
  boolean isWaiting() {
    return waiting != null || suspended != null;
  }

  /**
   * Retries the waiting record.
   *
   * @return the batch whose last record it is; null if it continues to wait, or none waits
   * @throws TimeoutException after {@code max.block.ms}
   */
  @Nullable PendingProducerBatch retryWaiting() {
    if (schemaWait.isPending()) {
      return null;
    }
    Continuation rest = suspended;
    if (rest != null) {
      suspended = null;
      return rest.resume();
    }
    Serialized held = waiting;
    if (held == null) {
      return null;
    }
    // It waits on only if nothing is thrown below.
    waiting = null;
    PendingProducerBatch batch = append(held);
    if (batch != null) {
      return batch;
    }
    if (config.client().nowMs() - waitingSinceMs >= maxBlockMs) {
      throw new TimeoutException(
          held.partition == null
              ? "Topic %s not present in metadata after %s ms.".formatted(held.topic, maxBlockMs)
              : "Partition %s of topic %s is not present in metadata after %s ms."
                  .formatted(held.partition, held.topic, maxBlockMs));
    }
    waiting = held;
    return null;
  }

  /** A dead letter with those parts of the record that can be serialised. */
  DeadLetter deadLetter(String topic, ProducerRecord<K, V> record, RuntimeException cause) {
    boolean tooLarge = cause instanceof RecordTooLargeException;
    Long timestamp = record.timestamp();
    return DeadLetter.of(
        topic,
        new RejectedRecord(record.topic(), record.partition(), cause),
        timestamp != null ? timestamp : config.client().nowMs(),
        tooLarge ? null : orNull(config.keySerializer(), record, record.key()),
        tooLarge ? null : orNull(config.valueSerializer(), record, record.value()),
        copy(record.headers()));
  }

  private static <T> byte @Nullable [] orNull(
      Serializer<T> serializer, ProducerRecord<?, ?> record, @Nullable T data) {
    try {
      return serializer.serialize(record.topic(), record.headers(), data);
    } catch (SchemaPendingException pending) {
      throw pending;
    } catch (RuntimeException e) {
      // The other half of the record may be what went wrong, or this one.
      return null;
    }
  }

  private @Nullable PendingProducerBatch append(Serialized record) {
    return core.append(
        record.topic,
        record.partition,
        record.timestampMs,
        record.key,
        record.value,
        record.headers,
        config.client().nowMs());
  }

  private byte @Nullable [] serializeKey(ProducerRecord<K, V> record) {
    try {
      return serialize(config.keySerializer(), "key", record, record.key());
    } catch (SerializationException e) {
      // A dead letter needs the value, so wait for its schema before rejecting the record.
      var _ =
          orNull(
              config.valueSerializer(), new ProducerRecord<>(record.topic(), null), record.value());
      throw e;
    }
  }

  private static <T> byte @Nullable [] serialize(
      Serializer<T> serializer, String part, ProducerRecord<?, ?> record, @Nullable T data) {
    try {
      return serializer.serialize(record.topic(), record.headers(), data);
    } catch (SchemaPendingException pending) {
      throw pending;
    } catch (RuntimeException e) {
      throw new SerializationException(
          "Can't serialize the %s of a record for topic %s with %s"
              .formatted(part, record.topic(), serializer.getClass().getName()),
          e);
    }
  }

  private static List<RecordHeader> copy(Headers headers) {
    List<RecordHeader> copies = List.of();
    for (Header header : headers) {
      if (copies.isEmpty()) {
        copies = new ArrayList<>();
      }
      byte[] value = header.value();
      copies.add(new RecordHeader(header.key(), value == null ? null : ByteBuffer.wrap(value)));
    }
    return copies;
  }
}
