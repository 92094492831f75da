package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A serialized record to write.
 *
 * @param partition null to choose it by the key
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record RawRecord(
    String topic,
    @Nullable Integer partition,
    byte @Nullable [] key,
    byte @Nullable [] value,
    long timestampMs,
    List<RecordHeader> headers) {
  public static <K, V> RawRecord of(Topic<K, V> topic, Keyed<K, V> record) {
    String name = topic.name();
    if (record.timestampMs() < 0) {
      throw new IllegalArgumentException(
          "A record for topic %s has the negative timestamp %s"
              .formatted(name, record.timestampMs()));
    }
    Headers headers = new RecordHeaders(record.headers());
    byte[] key = topic.keys().serializer().serialize(name, headers, record.key());
    byte[] value = topic.values().serializer().serialize(name, headers, record.value());
    List<RecordHeader> written = new ArrayList<>();
    headers.forEach(
        header -> written.add(new RecordHeader(header.key(), Utils.wrapNullable(header.value()))));
    return new RawRecord(name, null, key, value, record.timestampMs(), written);
  }

  /** The record as a consumer would fetch it. */
  public LogRecord at(long offset) {
    return new LogRecord(
        offset, timestampMs, Utils.wrapNullable(key), Utils.wrapNullable(value), headers);
  }

  RawRecord to(int target, RecordHeader last) {
    List<RecordHeader> all = new ArrayList<>(headers.size() + 1);
    all.addAll(headers);
    all.add(last);
    return new RawRecord(topic, target, key, value, timestampMs, all);
  }

  /** What its receiver will need for it. */
  long bytesInMemory() {
    return at(0).bytesInMemory();
  }
}
