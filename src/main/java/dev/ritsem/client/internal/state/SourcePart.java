package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.time.InputRecord;
import dev.ritsem.client.internal.time.Watermark;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import dev.ritsem.wire.record.LogRecord;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A source, which deserializes one topic's records of a batch. */
public final class SourcePart<K, V> extends GraphPart<Void, Keyed<K, V>, Keyed<byte[], byte[]>> {
  private final Topic<K, V> topic;
  private final TaskBatch batch;
  private final boolean divertsUnreadable;
  private final RecordFailures failures = new RecordFailures();
  private int index;

  SourcePart(Topic<K, V> topic, TaskBatch batch, boolean divertsUnreadable) {
    this.topic = topic;
    this.batch = batch;
    this.divertsUnreadable = divertsUnreadable;
  }

  /**
   * A value without a readable time makes no progress. Unless it is null, it fails when it is
   * processed.
   */
  static <V> ToLongFunction<LogRecord> eventTimeOf(Topic<?, V> topic) {
    if (topic.eventTime().isEmpty()) {
      return LogRecord::timestamp;
    }
    return record -> {
      try {
        return record.value() == null
            ? Watermark.START
            : eventTimeMs(topic, deserialize(topic, record));
      } catch (SchemaPendingException pending) {
        throw pending;
      } catch (RuntimeException unreadable) {
        return Watermark.START;
      }
    };
  }

  private static <V> long eventTimeMs(Topic<?, V> topic, Keyed<?, V> record) {
    return topic.eventTime().isEmpty() || record.value() == null
        ? record.timestampMs()
        : topic.eventTime().get().applyAsLong(record.value());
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
    if (index == batch.cut().records().size()) {
      failures.throwIfAny();
      return false;
    }
    InputRecord input = batch.cut().records().get(index);
    if (input.topic().equals(topic.name()) && !batch.failed().containsKey(index)) {
      emit(input);
    }
    index++;
    return true;
  }

  private void emit(InputRecord input) {
    try {
      Keyed<K, V> read = deserialize(topic, input.record());
      long timeMs = eventTimeMs(topic, read);
      output.add(
          new Keyed<>(
              read.key(),
              read.value(),
              timeMs,
              read.headers(),
              lineage(input, read.key(), timeMs)));
    } catch (SchemaPendingException pending) {
      throw pending;
    } catch (RuntimeException cause) {
      if (divertsUnreadable) {
        diverted.add(FailedRecordsPart.letter(input, batch.partition(), cause));
      } else {
        failures.add(lineage(input, null, Watermark.START), cause);
      }
    }
  }

  private Lineage lineage(InputRecord input, @Nullable K key, long timeMs) {
    return new Lineage(input, batch.partition(), input.progressMs(), index, key, timeMs);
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
