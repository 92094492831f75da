package dev.ritsem.broker.metadata.controller;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Finds duplicate items of a request, all of which are rejected. */
public final class DuplicateNames {
  private DuplicateNames() {}

  public static <T> Set<T> in(Collection<T> values) {
    Set<T> seen = new HashSet<>();
    Set<T> repeated = new HashSet<>();
    for (T value : values) {
      if (!seen.add(value)) {
        repeated.add(value);
      }
    }
    return repeated;
  }
}
