package dev.ritsem.broker.metrics;

import dev.ritsem.base.limit.ListOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices which rows of tables have come and gone.
 *
 * @param <T> what shows a row
 */
final class ShownRows<T> {
  private final Map<MetricTable<?>, Shown<T>> tables = new HashMap<>();

  /** The rows of one table, by key. */
  private static final class Shown<T> {
    private final NavigableMap<List<String>, T> rows = new TreeMap<>(ListOrder::compare);

    /** The table's basis when its rows were last compared. */
    private @Nullable Object basis;
  }

  /** Shows a new row. */
  interface Show<T> {
    <R> T show(MetricTable<R> table, List<String> key);
  }

  /**
   * @param rowsMax of each table; further ones are not shown
   */
  void update(List<MetricTable<?>> present, int rowsMax, Show<T> show, Consumer<T> hide) {
    tables
        .entrySet()
        .removeIf(table -> {
          boolean gone = !present.contains(table.getKey());
          if (gone) {
            table.getValue().rows.values().forEach(hide);
          }
          return gone;
        });
    for (MetricTable<?> table : present) {
      update(table, Math.min(rowsMax, table.rowsWithBeansMax()), show, hide);
    }
  }

  // The basis is an identity.
  @SuppressWarnings("ReferenceEquality")
  private <R> void update(MetricTable<R> table, int rowsMax, Show<T> show, Consumer<T> hide) {
    Shown<T> shown = tables.computeIfAbsent(table, added -> new Shown<>());
    Object basis = table.rows().basis();
    if (basis != null && basis == shown.basis) {
      return;
    }
    // Read before the rows: a change in between is noticed the next time.
    shown.basis = basis;
    Set<List<String>> gone = new TreeSet<>(shown.rows.navigableKeySet());
    List<List<String>> added = new ArrayList<>();
    for (R row : table.rows().all()) {
      if (!table.hasBeans(row)) {
        continue;
      }
      List<String> key = table.rows().key(row);
      if (shown.rows.containsKey(key)) {
        gone.remove(key);
      } else if (added.size() < rowsMax && !table.isTooLong(key)) {
        added.add(key);
      }
    }
    for (List<String> key : gone) {
      T old = shown.rows.remove(key);
      if (old != null) {
        hide.accept(old);
      }
    }
    // Last, so that a new row never takes the place of one that is being monitored.
    for (List<String> key : added) {
      if (shown.rows.size() < rowsMax && !shown.rows.containsKey(key)) {
        shown.rows.put(key, show.show(table, key));
      }
    }
  }

  void hideAll(Consumer<T> hide) {
    tables.values().forEach(table -> table.rows.values().forEach(hide));
    tables.clear();
  }
}
