package dev.ritsem.base.limit;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collections whose memory follows their size. The JDK's hash tables and array queues keep their
 * peak capacity, which is no longer charged, and a client can grow and empty one in each of its
 * groups or partitions. Not thread-safe.
 */
public final class Shrinking {
  private Shrinking() {}

  /** Like a {@link HashMap}. */
  public static <K, V> Map<K, V> map() {
    return new ShrinkingTable<>(HashMap::new);
  }

  /** Like a {@link LinkedHashMap}, in the order of insertion. */
  public static <K, V> Map<K, V> linkedMap() {
    return new ShrinkingTable<>(LinkedHashMap::new);
  }

  public static <E> Set<E> set() {
    return Collections.newSetFromMap(map());
  }

  /** In the order of insertion. */
  public static <E> Set<E> linkedSet() {
    return Collections.newSetFromMap(linkedMap());
  }

  @SuppressWarnings("JdkObsolete") // an ArrayDeque keeps its array
  public static <E> Deque<E> deque() {
    return new LinkedList<>();
  }

  /** Access by index takes linear time. */
  @SuppressWarnings("JdkObsolete") // an ArrayList keeps its array
  public static <E> List<E> list() {
    return new LinkedList<>();
  }

  /**
   * Moves to a new table when it has less than a quarter of its peak size. So {@link
   * Map.Entry#setValue} must not follow a removal in the same iteration.
   */
  private static final class ShrinkingTable<K, V> extends AbstractMap<K, V> {
    private static final int FACTOR = 4;

    /** A table for so few entries is kept. */
    private static final int FEW = 24;

    private final UnaryOperator<Map<K, V>> copy;
    private Map<K, V> table;
    private int peak;

    ShrinkingTable(UnaryOperator<Map<K, V>> copy) {
      this.copy = copy;
      this.table = copy.apply(Map.of());
    }

    @Override
    public int size() {
      return table.size();
    }

    @Override
    public boolean containsKey(Object key) {
      return table.containsKey(key);
    }

    @Override
    public @Nullable V get(Object key) {
      return table.get(key);
    }

    @Override
    public @Nullable V put(K key, V value) {
      V before = table.put(key, value);
      peak = Math.max(peak, table.size());
      return before;
    }

    @Override
    public @Nullable V remove(Object key) {
      V before = table.remove(key);
      shrink();
      return before;
    }

    @Override
    public void clear() {
      table.clear();
      shrink();
    }

    private void shrink() {
      if (peak > FEW && table.size() < peak / FACTOR) {
        table = copy.apply(table);
        peak = table.size();
      }
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return table.size();
        }

        @Override
        public Iterator<Entry<K, V>> iterator() {
          return new ShrinkingIterator();
        }
      };
    }

    /** Stays on the table on which it began, so it also removes from a newer one. */
    private final class ShrinkingIterator implements Iterator<Entry<K, V>> {
      private final Iterator<Entry<K, V>> entries = table.entrySet().iterator();
      private @Nullable K last;

      @Override
      public boolean hasNext() {
        return entries.hasNext();
      }

      @Override
      public Entry<K, V> next() {
        Entry<K, V> entry = entries.next();
        last = entry.getKey();
        return entry;
      }

      @Override
      public void remove() {
        entries.remove();
        table.remove(last);
        shrink();
      }
    }
  }
}
