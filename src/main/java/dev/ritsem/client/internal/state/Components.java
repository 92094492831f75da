package dev.ritsem.client.internal.state;

import java.util.HashMap;
import java.util.Map;

/** Disjoint sets. An element that was never joined is alone in its set. */
final class Components<T> {
  private final Map<T, T> parents = new HashMap<>();

  void join(T one, T other) {
    T root = rootOf(one);
    T otherRoot = rootOf(other);
    if (!root.equals(otherRoot)) {
      parents.put(root, otherRoot);
    }
  }

  /** The same element for all members of a set. */
  T rootOf(T element) {
    T root = element;
    for (T parent = parents.get(root); parent != null; parent = parents.get(root)) {
      root = parent;
    }
    return root;
  }
}
