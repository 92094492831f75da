package dev.ritsem.broker.metadata.image;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;

/**
 * An immutable sorted map whose copies share structure, for use from Java: Scala's TreeMap. {@code
 * put} and {@code remove} take O(log n) time and memory, so images with many topics are cheap to
 * change.
 *
 * @param <K> keys, in natural order
 */
public final class PersistentMap<K extends Comparable<K>, V> implements Iterable<V> {
  private static final PersistentMap<?, ?> EMPTY =
      new PersistentMap<>(
          new TreeMap<String, Object>(
              Ordering.comparatorToOrdering(Comparator.<String>naturalOrder())));

  private final TreeMap<K, V> entries;

  private PersistentMap(TreeMap<K, V> entries) {
    this.entries = entries;
  }

  @SuppressWarnings("unchecked") // without entries it has no types, and one order serves all keys
  public static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
    return (PersistentMap<K, V>) EMPTY;
  }

  /** The map of these values; the last one of a key counts. */
  public static <K extends Comparable<K>, V> PersistentMap<K, V> of(
      Collection<V> values, Function<V, K> key) {
    PersistentMap<K, V> map = empty();
    for (V value : values) {
      map = map.put(key.apply(value), value);
    }
    return map;
  }

  public int size() {
    return entries.size();
  }

  public @Nullable V get(K key) {
    return entries.getOrElse(key, () -> null);
  }

  public PersistentMap<K, V> put(K key, V value) {
    return new PersistentMap<>(entries.updated(key, value));
  }

  public PersistentMap<K, V> remove(K key) {
    return get(key) == null ? this : new PersistentMap<>(entries.removed(key));
  }

  /** The values, ordered by key. */
  public Collection<V> values() {
    return new Values<>(entries);
  }

  @Override
  public Iterator<V> iterator() {
    return values().iterator();
  }

  /** The values of all keys at or above the given one, ordered by key. */
  public Collection<V> valuesFrom(K first) {
    return new Values<>(entries.rangeImpl(Option.apply(first), Option.empty()));
  }

  /** The same for one pass, without copying a path of the tree. */
  public Iterator<V> iteratorFrom(K first) {
    return CollectionConverters.asJava(entries.valuesIteratorFrom(first));
  }

  /** The first value of {@link #iteratorFrom}, which is found much faster; null without one. */
  public @Nullable V firstFrom(K first) {
    var entry = entries.minAfter(first);
    return entry.isEmpty() ? null : entry.get()._2();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PersistentMap<?, ?> that && entries.equals(that.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  @Override
  public String toString() {
    return CollectionConverters.asJava(entries).toString();
  }

  private static final class Values<V> extends AbstractCollection<V> {
    private final TreeMap<?, V> entries;

    Values(TreeMap<?, V> entries) {
      this.entries = entries;
    }

    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public Iterator<V> iterator() {
      return CollectionConverters.asJava(entries.valuesIterator());
    }
  }
}
