package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.time.Cut;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The input of one transaction of a task.
 *
 * @param tasks their number
 * @param partitions the partition count of each source topic
 * @param store the task's committed state
 * @param failed the records to divert instead of processing them, by their index
 */
public record TaskBatch(
    int partition,
    int tasks,
    ToIntFunction<String> partitions,
    Cut cut,
    Store store,
    Map<Integer, Throwable> failed) {
  public TaskBatch(
      int partition, int tasks, ToIntFunction<String> partitions, Cut cut, Store store) {
    this(partition, tasks, partitions, cut, store, Map.of());
  }

  TaskBatch with(Cut shorter) {
    Map<Integer, Throwable> remaining = new TreeMap<>(failed);
    remaining.keySet().removeIf(index -> index >= shorter.records().size());
    return new TaskBatch(partition, tasks, partitions, shorter, store, remaining);
  }

  TaskBatch without(Map<Integer, Throwable> more) {
    Map<Integer, Throwable> all = new TreeMap<>(failed);
    all.putAll(more);
    return new TaskBatch(partition, tasks, partitions, cut, store, all);
  }
}
