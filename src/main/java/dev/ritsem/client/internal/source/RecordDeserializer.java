package dev.ritsem.client.internal.source;

import dev.ritsem.client.internal.KafkaClients;
import dev.ritsem.client.internal.consumer.RecordOrigin;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.RecordDeserializationException.DeserializationExceptionOrigin;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Converts log records into Kafka's consumer records. */
final class RecordDeserializer<K, V> {
  private final Deserializer<K> keyDeserializer;
  private final Deserializer<V> valueDeserializer;

  private enum Part {
    KEY,
    VALUE
  }

  RecordDeserializer(ConsumerConfig<K, V> config) {
    this.keyDeserializer = config.keyDeserializer();
    this.valueDeserializer = config.valueDeserializer();
  }

  /**
   * The record with deserialised key and value.
   *
   * @throws RecordDeserializationException with topic, partition and offset
   */
  ConsumerRecord<K, V> read(RecordOrigin from, LogRecord record) {
    Headers headers = headers(record);
    return new ConsumerRecord<>(
        from.partition().topic(),
        from.partition().partition(),
        record.offset(),
        record.timestamp(),
        from.timestampType(),
        size(record.key()),
        size(record.value()),
        deserialize(Part.KEY, keyDeserializer, from, record, headers),
        deserialize(Part.VALUE, valueDeserializer, from, record, headers),
        headers,
        from.leaderEpoch());
  }

  /**
   * The record with deserialised key and value.
   *
   * @param deliveryCount in a share group
   * @throws RecordDeserializationException with topic, partition and offset
   */
  ConsumerRecord<K, V> read(RecordOrigin from, LogRecord record, Optional<Short> deliveryCount) {
    ConsumerRecord<K, V> read = read(from, record);
    return new ConsumerRecord<>(
        read.topic(),
        read.partition(),
        read.offset(),
        read.timestamp(),
        read.timestampType(),
        read.serializedKeySize(),
        read.serializedValueSize(),
        read.key(),
        read.value(),
        read.headers(),
        read.leaderEpoch(),
        deliveryCount);
  }

  // Kafka's deserialisers take and give null; the generic type cannot say so.
  @SuppressWarnings("NullAway")
  private static <T> T deserialize(
      Part part,
      Deserializer<T> deserializer,
      RecordOrigin from,
      LogRecord record,
      Headers headers) {
    String topic = from.partition().topic();
    ByteBuffer bytes = duplicate(part == Part.KEY ? record.key() : record.value());
    try {
      return KafkaClients.DESERIALIZES_BUFFERS
          ? deserializer.deserialize(topic, headers, bytes)
          : deserializer.deserialize(topic, headers, Utils.toNullableArray(bytes));
    } catch (SchemaPendingException pending) {
      throw pending;
    } catch (RuntimeException e) {
      throw failure(part, from, record, headers, e);
    }
  }

  // Before 3.8, kafka-clients has only the constructor that is deprecated now.
  @SuppressWarnings("deprecation")
  private static RecordDeserializationException failure(
      Part part, RecordOrigin from, LogRecord record, Headers headers, RuntimeException cause) {
    String message =
        "Error deserializing %s for partition %s at offset %s. If needed, please seek past the record to continue consumption."
            .formatted(part, from.partition(), record.offset());
    if (!KafkaClients.ERRORS_CARRY_RECORDS) {
      return new RecordDeserializationException(from.partition(), record.offset(), message, cause);
    }
    return new RecordDeserializationException(
        DeserializationExceptionOrigin.valueOf(part.name()),
        from.partition(),
        record.offset(),
        record.timestamp(),
        from.timestampType(),
        duplicate(record.key()),
        duplicate(record.value()),
        headers,
        message,
        cause);
  }

  private static Headers headers(LogRecord record) {
    RecordHeaders headers = new RecordHeaders();
    for (RecordHeader header : record.headers()) {
      ByteBuffer value = header.value();
      headers.add(header.key(), value == null ? null : Utils.toArray(value.duplicate()));
    }
    return headers;
  }

  private static @Nullable ByteBuffer duplicate(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : bytes.duplicate();
  }

  /** The size of key and value. */
  static int sizeInBytes(LogRecord record) {
    return Math.max(0, size(record.key())) + Math.max(0, size(record.value()));
  }

  private static int size(@Nullable ByteBuffer bytes) {
    return bytes == null ? ConsumerRecord.NULL_SIZE : bytes.remaining();
  }
}
