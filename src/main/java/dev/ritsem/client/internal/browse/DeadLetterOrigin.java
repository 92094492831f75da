package dev.ritsem.client.internal.browse;

import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a dead letter comes from, by its headers. The brokers write those of KIP-1191, for records
 * that groups have given up; streams write their own.
 *
 * @param partition null if it was not known
 * @param record the original; null if the letter is all that there is
 */
record DeadLetterOrigin(String topic, @Nullable Integer partition, @Nullable RecordPlace record) {
  private static final String OF_BROKERS = "__dlq.errors.";
  private static final String OF_STREAMS = "ritsem.dead.letter.";

  /** Null if the record with these headers is no dead letter. */
  static @Nullable DeadLetterOrigin of(List<RecordHeader> headers) {
    Map<String, String> texts = new HashMap<>();
    for (RecordHeader header : headers) {
      ByteBuffer value = header.value();
      if (value != null && isReason(header)) {
        texts.put(header.key(), StandardCharsets.UTF_8.decode(value.duplicate()).toString());
      }
    }
    String topic = texts.get(OF_BROKERS + "topic");
    if (topic != null) {
      int partition = (int) number(texts, OF_BROKERS + "partition");
      return new DeadLetterOrigin(
          topic,
          partition,
          new RecordPlace(topic, partition, number(texts, OF_BROKERS + "offset")));
    }
    String ofStream = texts.get(OF_STREAMS + "topic");
    return ofStream == null
        ? null
        : new DeadLetterOrigin(
            ofStream,
            texts.containsKey(OF_STREAMS + "partition")
                ? Integer.valueOf((int) number(texts, OF_STREAMS + "partition"))
                : null,
            null);
  }

  private static long number(Map<String, String> texts, String name) {
    try {
      return Long.parseLong(texts.getOrDefault(name, ""));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("The dead letter has no valid header " + name + ".", e);
    }
  }

  /** The headers that the record had before it became a dead letter. */
  static List<RecordHeader> without(List<RecordHeader> headers) {
    return headers.stream().filter(header -> !isReason(header)).toList();
  }

  private static boolean isReason(RecordHeader header) {
    return header.key().startsWith(OF_BROKERS) || header.key().startsWith(OF_STREAMS);
  }
}
