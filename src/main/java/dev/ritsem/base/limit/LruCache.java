package dev.ritsem.base.limit;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache that evicts the least recently used entries when their total weight exceeds a limit. The
 * newest entry is never evicted. Thread-safe.
 */
public final class LruCache<K, V> {
  private final long weightMax;

  /** The least recently used first. Guarded by this, like the weight. */
  private final Map<K, Weighted<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long totalWeight;

  private record Weighted<V>(V value, long weight) {}

  public LruCache(long weightMax) {
    this.weightMax = weightMax;
  }

  /** Returns null if the key is not cached. */
  public synchronized @Nullable V find(K key) {
    Weighted<V> found = entries.get(key);
    return found == null ? null : found.value();
  }

  /** Adds or replaces an entry of weight 1. */
  public void put(K key, V value) {
    put(key, value, 1);
  }

  /** Adds or replaces an entry. */
  public synchronized void put(K key, V value, long weight) {
    remove(key);
    entries.put(key, new Weighted<>(value, weight));
    totalWeight += weight;
    Iterator<Weighted<V>> oldest = entries.values().iterator();
    while (totalWeight > weightMax && entries.size() > 1) {
      totalWeight -= oldest.next().weight();
      oldest.remove();
    }
  }

  /** Returns the cached value, or else creates it under the lock and adds it with weight 1. */
  public synchronized V findOrAdd(K key, Supplier<V> create) {
    V value = find(key);
    if (value == null) {
      value = create.get();
      put(key, value);
    }
    return value;
  }

  public synchronized void remove(K key) {
    Weighted<V> removed = entries.remove(key);
    totalWeight -= removed == null ? 0 : removed.weight();
  }

  public synchronized void clear() {
    entries.clear();
    totalWeight = 0;
  }
}
