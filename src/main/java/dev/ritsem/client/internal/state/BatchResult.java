package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a graph, or a part of it, has produced from a batch.
 *
 * @param nextTimersMs by segment, the progress at which it must run even without input
 * @param lateRecords by the name of the state
 */
public record BatchResult(
    List<RawRecord> output,
    StoreChanges changes,
    Map<Integer, Long> nextTimersMs,
    Map<String, Long> lateRecords) {
  static BatchResult of(List<RawRecord> output) {
    return new BatchResult(output, new StoreChanges(), Map.of(), Map.of());
  }

  static BatchResult merge(List<BatchResult> parts) {
    List<RawRecord> output = new ArrayList<>();
    StoreChanges changes = new StoreChanges();
    Map<Integer, Long> nextTimersMs = new HashMap<>();
    Map<String, Long> lateRecords = new HashMap<>();
    for (BatchResult part : parts) {
      output.addAll(part.output);
      changes.putAll(part.changes);
      part.nextTimersMs.forEach((segment, atMs) -> nextTimersMs.merge(segment, atMs, Math::min));
      lateRecords.putAll(part.lateRecords);
    }
    return new BatchResult(output, changes, nextTimersMs, lateRecords);
  }

  /** The number of records to write. */
  public int size() {
    return output.size() + changes.size();
  }

  /** The size of the keys and values to write. */
  public long sizeInBytes() {
    return output.stream().mapToLong(record -> sizeOf(record.key(), record.value())).sum()
        + changes.sum(BatchResult::sizeOf);
  }

  private static long sizeOf(byte @Nullable [] key, byte @Nullable [] value) {
    return (key == null ? 0L : key.length) + (value == null ? 0L : value.length);
  }
}
