package dev.ritsem.client.internal.state;

import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.internal.sink.DeadLetter;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import dev.ritsem.wire.record.LogRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.ListIterator;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;

/** A source, which deserializes one topic's records of a batch. */
public final class SourcePart<K, V> extends GraphPart<Void, Keyed<K, V>, Keyed<byte[], byte[]>> {
  private final Topic<K, V> topic;
  private final int partition;
  private final ListIterator<LogRecord> records;
  private final boolean divertsUnreadable;

  SourcePart(Topic<K, V> topic, TaskBatch batch, boolean divertsUnreadable) {
    this.topic = topic;
    this.partition = batch.partition();
    this.records = batch.records().getOrDefault(topic.name(), List.of()).listIterator();
    this.divertsUnreadable = divertsUnreadable;
  }

  @Override
  void onElement(Void none) {
    throw new IllegalStateException("A source has no input");
  }

  /** Producers choose the schema IDs, so repeating the batch for each of them might never end. */
  @Override
  boolean resumesAfterSchema() {
    return true;
  }

  @Override
  boolean emitMore() {
    if (!records.hasNext()) {
      return false;
    }
    LogRecord record = records.next();
    try {
      output.add(deserialize(topic, record));
    } catch (SchemaPendingException pending) {
      records.previous();
      throw pending;
    } catch (RuntimeException cause) {
      onUnreadable(record, cause);
    }
    return true;
  }

  private void onUnreadable(LogRecord record, RuntimeException cause) {
    if (!divertsUnreadable) {
      throw new SerializationException(
          "Cannot deserialize the record at offset %s of %s-%s. To continue past such records, pass a sink for them to Topology.source. Cause: %s"
              .formatted(record.offset(), topic.name(), partition, cause.getMessage()),
          cause);
    }
    Keyed<byte[], byte[]> raw = deserialize(Topic.ofBytes(topic.name()), record);
    Headers headers = new RecordHeaders(raw.headers());
    DeadLetter.reasons(topic.name(), partition, cause)
        .forEach((name, text) -> headers.add(name, text.getBytes(StandardCharsets.UTF_8)));
    headers.add(
        DeadLetters.OFFSET, Long.toString(record.offset()).getBytes(StandardCharsets.UTF_8));
    diverted.add(
        new Keyed<>(
            raw.key(), raw.value(), Math.max(0, raw.timestampMs()), List.of(headers.toArray())));
  }

  public static <K, V> Keyed<K, V> deserialize(Topic<K, V> topic, LogRecord record) {
    Headers headers = new RecordHeaders();
    record
        .headers()
        .forEach(header -> headers.add(header.key(), Utils.toNullableArray(header.value())));
    return new Keyed<>(
        topic
            .keys()
            .deserializer()
            .deserialize(topic.name(), headers, Utils.toNullableArray(record.key())),
        topic
            .values()
            .deserializer()
            .deserialize(topic.name(), headers, Utils.toNullableArray(record.value())),
        record.timestamp(),
        List.of(headers.toArray()));
  }
}
