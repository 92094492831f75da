package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.StoreChanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a graph, or a part of it, has produced from a batch.
 *
 * @param nextTimerMs the {@linkplain TaskBatch#caughtUpMs caught-up time} at which the graph must
 *     run even without input; {@link Long#MAX_VALUE} for never
 */
public record BatchResult(List<RawRecord> output, StoreChanges changes, long nextTimerMs) {
  static BatchResult of(List<RawRecord> output) {
    return new BatchResult(output, new StoreChanges(), StateTimers.NEVER);
  }

  static BatchResult merge(List<BatchResult> parts) {
    List<RawRecord> output = new ArrayList<>();
    StoreChanges changes = new StoreChanges();
    long nextTimerMs = StateTimers.NEVER;
    for (BatchResult part : parts) {
      output.addAll(part.output);
      changes.putAll(part.changes);
      nextTimerMs = Math.min(nextTimerMs, part.nextTimerMs);
    }
    return new BatchResult(output, changes, nextTimerMs);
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
