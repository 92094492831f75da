package dev.ritsem.base.limit;

import dev.ritsem.base.WireException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the topics and partitions with equal hashes among those that a client chooses. Kafka's
 * collections search them one by one, as do all maps of its partitions, which are not comparable.
 * Not thread-safe.
 */
public final class EqualHashes {
  /** Numbered topics have a few dozen. */
  private static final int EQUAL_HASHES_MAX = 250;

  private final Map<Integer, List<Object>> byHash = new HashMap<>();

  /**
   * Counts a partition or the name of a topic, unless it is known.
   *
   * @throws WireException if too many others have its hash
   */
  public void add(Object key) {
    if (!tryAdd(key)) {
      throw WireException.invalidRequest(
          "more than %s of these topics or partitions have the same hash: use fewer topics at a time"
              .formatted(EQUAL_HASHES_MAX));
    }
  }

  /** Counts any key, unless it is known. Returns false if too many others have its hash. */
  public boolean tryAdd(Object key) {
    List<Object> others = byHash.computeIfAbsent(key.hashCode(), hash -> new ArrayList<>(1));
    return others.contains(key) || (others.size() < EQUAL_HASHES_MAX && others.add(key));
  }
}
