package dev.ritsem.service.rest;

import dev.ritsem.browse.TopicReader;
import dev.ritsem.insight.ClusterReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Notifies readers that are at the end of their partitions when records follow. However many
 * readers wait, each leader is asked for the ends of all their partitions at once. Thread-safe.
 */
final class NewRecords {
  private static final long PAUSE_MS = 50;

  private final TopicReader reader;
  private final Executor threads;

  /** Guarded by this. */
  private final Set<Waiting> waiting = new HashSet<>();

  /** Whether the ends are being read, or will be soon. Guarded by this. */
  private boolean isRunning;

  /** A reader that waits until one of its partitions is longer than this. */
  final class Waiting {
    private final Map<TopicPartition, Long> positions;
    private final Consumer<Set<TopicPartition>> task;

    private Waiting(Map<TopicPartition, Long> positions, Consumer<Set<TopicPartition>> task) {
      this.positions = Map.copyOf(positions);
      this.task = task;
    }

    /** The reader has left. */
    void cancel() {
      remove(this);
    }
  }

  NewRecords(TopicReader reader, Executor threads) {
    this.reader = reader;
    this.threads = threads;
  }

  /**
   * Waits for records at or behind these offsets.
   *
   * @param task gets the partitions that have some; runs once at most
   */
  synchronized Waiting await(
      Map<TopicPartition, Long> positions, Consumer<Set<TopicPartition>> task) {
    Waiting added = new Waiting(positions, task);
    waiting.add(added);
    if (!isRunning) {
      isRunning = true;
      readLater();
    }
    return added;
  }

  private synchronized boolean remove(Waiting one) {
    return waiting.remove(one);
  }

  private void readLater() {
    CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS, threads).execute(this::read);
  }

  private void read() {
    Set<TopicPartition> partitions = new HashSet<>();
    synchronized (this) {
      waiting.forEach(one -> partitions.addAll(one.positions.keySet()));
      if (partitions.isEmpty()) {
        isRunning = false;
        return;
      }
    }
    var unused =
        CompletableFuture.completedFuture(partitions)
            .thenCompose(wanted -> reader.offsets(wanted, ClusterReader.END))
            .whenCompleteAsync(
                (ends, failure) -> {
                  // Without an answer, the next one comes soon.
                  if (failure == null) {
                    wake(ends);
                  }
                  readLater();
                },
                threads);
  }

  private void wake(Map<TopicPartition, Long> ends) {
    List<Waiting> all;
    synchronized (this) {
      all = new ArrayList<>(waiting);
    }
    for (Waiting one : all) {
      Set<TopicPartition> longer = new HashSet<>();
      one.positions.forEach(
          (partition, position) -> {
            // The reader has to learn that a topic was deleted.
            if (ends.getOrDefault(partition, 0L) > position || !reader.exists(partition)) {
              longer.add(partition);
            }
          });
      if (!longer.isEmpty() && remove(one)) {
        one.task.accept(longer);
      }
    }
  }
}
