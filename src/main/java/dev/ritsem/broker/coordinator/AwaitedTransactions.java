package dev.ritsem.broker.coordinator;

import dev.ritsem.base.limit.Shrinking;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which entities of a partition wait for the end of which producer's transaction. Not thread-safe.
 * The sets are trees, because hash tables never shrink.
 */
final class AwaitedTransactions {
  private final Map<Long, Set<String>> byProducer = Shrinking.map();
  private final Map<String, Set<Long>> byEntity = Shrinking.map();

  /** The entity has events in the producer's open transaction. */
  void add(long producerId, String entityId) {
    byProducer.computeIfAbsent(producerId, first -> new TreeSet<>()).add(entityId);
    byEntity.computeIfAbsent(entityId, first -> new TreeSet<>()).add(producerId);
  }

  /** For how many transactions the entity waits. */
  int countOf(String entityId) {
    return byEntity.getOrDefault(entityId, Set.of()).size();
  }

  /** Removes a transaction, and returns the entities that waited for it. */
  Set<String> end(long producerId) {
    return remove(producerId, byProducer, byEntity);
  }

  /** Removes an entity from all transactions. */
  void forget(String entityId) {
    remove(entityId, byEntity, byProducer);
  }

  private static <K, V> Set<V> remove(K key, Map<K, Set<V>> from, Map<V, Set<K>> reverse) {
    Set<V> values = Objects.requireNonNullElse(from.remove(key), Set.of());
    for (V value : values) {
      reverse.computeIfPresent(
          value, (same, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
    }
    return values;
  }
}
