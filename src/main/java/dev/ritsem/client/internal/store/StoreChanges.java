package dev.ritsem.client.internal.store;

import dev.ritsem.wire.record.LogRecord;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The last value of each changed key, in key order. A null value deletes its key. */
public final class StoreChanges {
  final NavigableMap<byte[], byte @Nullable []> entries = new TreeMap<>(Arrays::compareUnsigned);

  public void put(byte[] key, byte @Nullable [] value) {
    entries.put(key, value);
  }

  /** Adds a record of a changelog or table. */
  public void put(TopicPartition origin, LogRecord record) {
    if (record.key() == null) {
      throw new IllegalStateException(
          "The record at offset %s of %s has no key, but the topic is used as a table"
              .formatted(record.offset(), origin));
    }
    put(Utils.toArray(record.key()), Utils.toNullableArray(record.value()));
  }

  public long sum(ToLongBiFunction<byte[], byte @Nullable []> term) {
    return entries.entrySet().stream()
        .mapToLong(entry -> term.applyAsLong(entry.getKey(), entry.getValue()))
        .sum();
  }

  public void putAll(StoreChanges other) {
    entries.putAll(other.entries);
  }

  public void forEach(BiConsumer<byte[], byte @Nullable []> action) {
    entries.forEach(action);
  }

  public int size() {
    return entries.size();
  }
}
