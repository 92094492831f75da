package dev.ritsem.service.rest;

import akka.actor.typed.ActorSystem;
import akka.pattern.Patterns;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.internal.browse.TopicReader;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Tells readers that are at the end of their partitions when records follow. However many readers
 * wait, each leader is asked for the ends of all their partitions at once. Thread-safe.
 */
final class NewRecords {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final TopicReader reader;
  private final ActorSystem<?> system;

  @SuppressWarnings("UndefinedEquals") // Each future is a key of its own.
  private final Map<CompletableFuture<Set<TopicPartition>>, Waiting> waiting =
      new ConcurrentHashMap<>();

  /** Whether the ends are being read, or will be soon. */
  private final AtomicBoolean isPolling = new AtomicBoolean();

  private record Waiting(
      Uuid topicId, Map<TopicPartition, Long> positions, CompletableFuture<?> left) {}

  NewRecords(TopicReader reader, ActorSystem<?> system) {
    this.reader = reader;
    this.system = system;
  }

  /**
   * Waits for records at or behind these offsets, and returns the partitions that have some. Also
   * returns those that end before their offset, or whose topic was deleted, so that the reader
   * finds out.
   *
   * @param left ends the wait
   */
  CompletionStage<Set<TopicPartition>> await(
      Uuid topicId, Map<TopicPartition, Long> positions, CompletableFuture<?> left) {
    CompletableFuture<Set<TopicPartition>> longer = new CompletableFuture<>();
    waiting.put(longer, new Waiting(topicId, Map.copyOf(positions), left));
    poll();
    return longer;
  }

  private void poll() {
    if (!waiting.isEmpty() && isPolling.compareAndSet(false, true)) {
      Callbacks.onComplete(
          Patterns.after(PAUSE, system, this::readEnds),
          (ends, failure) -> {
            // Without an answer, the next one comes soon.
            wake(failure == null ? ends : Map.of());
            isPolling.set(false);
            poll();
          });
    }
  }

  private CompletionStage<Map<TopicPartition, Long>> readEnds() {
    Set<TopicPartition> partitions = new HashSet<>();
    waiting.values().forEach(one -> partitions.addAll(one.positions().keySet()));
    return reader.offsets(partitions, TopicReader.END);
  }

  // The futures are keys by their identity.
  @SuppressWarnings("CollectionUndefinedEquality")
  private void wake(Map<TopicPartition, Long> ends) {
    waiting.forEach((result, one) -> {
      Set<TopicPartition> longer = new HashSet<>();
      one.positions()
          .forEach((partition, position) -> {
            if (!ends.getOrDefault(partition, position).equals(position)
                || !one.topicId().equals(reader.topicId(partition.topic()))) {
              longer.add(partition);
            }
          });
      if (!longer.isEmpty() || one.left().isDone()) {
        waiting.remove(result);
        result.complete(longer);
      }
    });
  }
}
