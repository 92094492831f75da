package dev.ritsem.base.limit;

import java.util.Iterator;

/**
 * Orders lists, so that they can be the keys of a sorted map. A hash table takes quadratic time for
 * lists with equal hashes, because they are not comparable.
 */
public final class ListOrder {
  private ListOrder() {}

  /** By the first elements that differ; a prefix comes first. */
  public static <T extends Comparable<T>> int compare(Iterable<T> one, Iterable<T> other) {
    Iterator<T> left = one.iterator();
    Iterator<T> right = other.iterator();
    while (left.hasNext() && right.hasNext()) {
      int order = left.next().compareTo(right.next());
      if (order != 0) {
        return order;
      }
    }
    return Boolean.compare(left.hasNext(), right.hasNext());
  }
}
