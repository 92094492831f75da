package dev.ritsem.broker.metrics;

import java.util.ArrayList;
import java.util.List;

/**
 * Reports each value of the tables' rows as a metric of its own, for observers that know no tables.
 * Not thread-safe.
 */
public final class TableValues {
  private final int rowsMax;
  private final MetricsObserver observer;
  private final ShownRows<List<MetricName>> rows = new ShownRows<>();

  /**
   * @param rowsMax of each table; further ones are not reported
   */
  public TableValues(int rowsMax, MetricsObserver observer) {
    this.rowsMax = rowsMax;
    this.observer = observer;
  }

  /** Reports the rows that have come or gone since the last call. */
  public void update(List<MetricTable<?>> tables) {
    rows.update(tables, rowsMax, this::show, names -> names.forEach(observer::removed));
  }

  private <R> List<MetricName> show(MetricTable<R> table, List<String> key) {
    List<MetricName> names = new ArrayList<>();
    for (MetricTable.Column<R> column : table.columns()) {
      MetricName name = table.named(column.name(), key);
      observer.added(
          name,
          column.kind(),
          () -> {
            R row = table.rows().find(key);
            return row == null ? 0 : column.value().applyAsDouble(row);
          });
      names.add(name);
    }
    return names;
  }

  /** Forgets all rows, without a report. */
  void clear() {
    rows.hideAll(names -> {});
  }
}
