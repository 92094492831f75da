package dev.ritsem.client;

import dev.ritsem.client.internal.sink.DeadLetter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Dead letters: records that could not be stored or processed, sent to a topic of their own with
 * unchanged bytes and headers, and with the reason in further headers.
 */
public final class DeadLetters {
  /** The header with the topic that the record was read from or sent to. */
  public static final String TOPIC = DeadLetter.TOPIC;

  /** The header with the record's partition there, if it was known. */
  public static final String PARTITION = DeadLetter.PARTITION;

  /** The header with the record's offset there, if it was read. */
  public static final String OFFSET = "ritsem.dead.letter.offset";

  /** The header with the class name of the exception. */
  public static final String ERROR = DeadLetter.ERROR;

  /** The header with the message of the exception. */
  public static final String MESSAGE = DeadLetter.MESSAGE;

  private DeadLetters() {}

  /**
   * The dead letter of a consumed record that could not be deserialised.
   *
   * @param topic the topic for dead letters
   * @throws IllegalArgumentException if key and value could be deserialised
   */
  public static ProducerRecord<byte[], byte[]> of(
      String topic, ConsumerRecord<? extends Deserialized<?>, ? extends Deserialized<?>> record) {
    Deserialized<?> key = record.key();
    Deserialized<?> value = record.value();
    RuntimeException cause =
        value
            .failure()
            .or(key::failure)
            .orElseThrow(
                () -> new IllegalArgumentException(record + " was deserialized successfully"));
    return of(topic, record, key.bytes(), value.bytes(), cause);
  }

  /**
   * The dead letter of a consumed record that could not be processed.
   *
   * @param topic the topic for dead letters
   * @param key the stored bytes of the key
   * @param value the stored bytes of the value
   * @param cause the reason, for the headers
   */
  public static ProducerRecord<byte[], byte[]> of(
      String topic,
      ConsumerRecord<?, ?> record,
      byte @Nullable [] key,
      byte @Nullable [] value,
      RuntimeException cause) {
    ProducerRecord<byte[], byte[]> letter =
        new ProducerRecord<>(topic, null, record.timestamp(), key, value, record.headers());
    Map<String, String> reasons = DeadLetter.reasons(record.topic(), record.partition(), cause);
    reasons.put(OFFSET, Long.toString(record.offset()));
    reasons.forEach(
        (name, text) -> letter.headers().add(name, text.getBytes(StandardCharsets.UTF_8)));
    return letter;
  }
}
