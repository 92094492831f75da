package dev.ritsem.tier;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;

/**
 * Runs reads of the remote storage on a few threads. Topics take turns, and if too many reads wait,
 * the topic with the most loses its newest one: readers of one topic cannot stop those of others.
 * Thread-safe; does not block.
 */
final class FairTopicQueue {
  private final Executor threads;

  /**
   * By topic, the next one first; none is empty. There are as many reads as calls of {@link
   * #runNext} that the threads have to make.
   */
  private final Map<Uuid, Deque<Read>> waiting = new LinkedHashMap<>();

  private record Read(Runnable task, Runnable refused) {}

  /**
   * @param threads rejects a task if too many wait
   */
  FairTopicQueue(Executor threads) {
    this.threads = threads;
  }

  /**
   * Runs a task when it is its turn.
   *
   * @param refused runs instead if too many wait, perhaps later
   */
  void execute(Uuid topic, Runnable task, Runnable refused) {
    synchronized (this) {
      waiting.computeIfAbsent(topic, first -> new ArrayDeque<>()).add(new Read(task, refused));
    }
    try {
      threads.execute(() -> runNext());
    } catch (RejectedExecutionException e) {
      removeOfMost().refused().run();
    }
  }

  private void runNext() {
    next().task().run();
  }

  private synchronized Read next() {
    Uuid topic = waiting.keySet().iterator().next();
    Deque<Read> reads = Objects.requireNonNull(waiting.remove(topic));
    Read next = reads.remove();
    if (!reads.isEmpty()) {
      waiting.put(topic, reads); // now the last one
    }
    return next;
  }

  private synchronized Read removeOfMost() {
    Map.Entry<Uuid, Deque<Read>> most =
        waiting.entrySet().stream()
            .max(Comparator.comparingInt(entry -> entry.getValue().size()))
            .orElseThrow();
    Read removed = most.getValue().removeLast();
    if (most.getValue().isEmpty()) {
      waiting.remove(most.getKey());
    }
    return removed;
  }
}
