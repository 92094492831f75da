package dev.ritsem.base.limit;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Unmodifiable copies of many comparable keys that clients choose. {@link Set#copyOf} and {@link
 * Map#copyOf} take quadratic time for equal or neighbouring hashes, as the partitions of topics
 * with similar names have them.
 */
public final class HashedCopy {
  private HashedCopy() {}

  public static <K extends Comparable<K>> Set<K> of(Collection<K> keys) {
    return keys.isEmpty() ? Set.of() : Collections.unmodifiableSet(new HashSet<>(keys));
  }

  public static <K extends Comparable<K>, V> Map<K, V> of(Map<K, V> entries) {
    return entries.isEmpty() ? Map.of() : Collections.unmodifiableMap(new HashMap<>(entries));
  }
}
