package dev.ritsem.client.internal.sink;

import dev.ritsem.client.RejectedRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A rejected record on its way to a topic for dead letters.
 *
 * @param timestampMs of the record; negative without one
 * @param headers of the record, with the reason
 */
@SuppressWarnings("ArrayRecordComponent") // Letters are sent, never compared.
public record DeadLetter(
    String topic,
    long timestampMs,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<RecordHeader> headers) {
  /** The names of the headers with the reason. */
  public static final String TOPIC = "ritsem.dead.letter.topic";

  public static final String PARTITION = "ritsem.dead.letter.partition";
  public static final String ERROR = "ritsem.dead.letter.error";
  public static final String MESSAGE = "ritsem.dead.letter.message";

  static DeadLetter of(
      String topic,
      RejectedRecord rejection,
      long timestampMs,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RecordHeader> headers) {
    List<RecordHeader> all = new ArrayList<>(headers);
    reasons(rejection.topic(), rejection.partition(), rejection.cause())
        .forEach((name, text) -> all.add(new RecordHeader(name, bytes(text))));
    return new DeadLetter(topic, timestampMs, key, value, all);
  }

  /** The headers with the record's origin and the exception. */
  public static Map<String, String> reasons(
      String topic, @Nullable Integer partition, Throwable cause) {
    Map<String, String> reasons = new LinkedHashMap<>();
    reasons.put(TOPIC, topic);
    if (partition != null) {
      reasons.put(PARTITION, Integer.toString(partition));
    }
    reasons.put(ERROR, cause.getClass().getName());
    reasons.put(MESSAGE, Objects.toString(cause.getMessage(), ""));
    return reasons;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
