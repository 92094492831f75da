package dev.ritsem.broker.metrics;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of all objects of one kind, for example of all topics: a row per object, a column per
 * value. Rows are read on demand, so ten thousand partitions cost nothing between two requests.
 *
 * @param <R> the state of an object when the rows were read
 */
public final class MetricTable<R> {
  /** Names that clients choose get no rows if they are longer: each row has a copy. */
  public static final int LABEL_CHARACTERS_MAX = 255;

  /** A bean with a long name. */
  private static final long BEAN_BYTES = 2_000;

  /** Of a table with a row for each group: their number is up to clients. */
  private static final int GROUP_BEANS_MAX =
      (int) Math.min(10_000, OperationLimit.METRICS_OF_CLIENTS.bytes() / BEAN_BYTES);

  /** A bean with a long topic name, which needs no quotes and has one byte per character. */
  private static final long TOPIC_BEAN_BYTES = 1_000;

  /** Of a table with a row for each topic or partition. */
  private static final int TOPIC_BEANS_MAX =
      (int) Math.min(Integer.MAX_VALUE, OperationLimit.BEANS_OF_TOPICS.bytes() / TOPIC_BEAN_BYTES);

  private static final Set<String> GROUP_KEYS = Set.of("group", "consumergroup");

  private final List<String> keys;
  private final Rows<R> rows;
  private final List<Column<R>> columns = new ArrayList<>();
  private Predicate<R> idle = row -> false;
  private boolean beansAreCharged;

  /** Null before it is needed; no columns are added afterwards. */
  private @Nullable Map<MetricName, List<Column<R>>> beans;

  /** Reads the rows. Called by any thread; does not block. */
  public interface Rows<R> {
    Collection<? extends R> all();

    /** What distinguishes a row from the others: the values of the table's keys. */
    List<String> key(R row);

    /** The row with this key, or null. */
    @Nullable R find(List<String> key);

    /**
     * What decides which rows there are: while it is the same object, none comes or goes. Null if
     * that is not known.
     */
    default @Nullable Object basis() {
      return null;
    }

    /** The same rows with a known {@link #basis}. */
    default Rows<R> changingWith(Supplier<?> basis) {
      Rows<R> rows = this;
      return new Rows<>() {
        @Override
        public Collection<? extends R> all() {
          return rows.all();
        }

        @Override
        public List<String> key(R row) {
          return rows.key(row);
        }

        @Override
        public @Nullable R find(List<String> key) {
          return rows.find(key);
        }

        @Override
        public @Nullable Object basis() {
          return basis.get();
        }
      };
    }

    /** A few rows, which are searched one after the other. */
    static <R> Rows<R> searching(
        Supplier<? extends Collection<? extends R>> all, Function<R, List<String>> key) {
      return of(
          all,
          key,
          wanted -> {
            for (R row : all.get()) {
              if (key.apply(row).equals(wanted)) {
                return row;
              }
            }
            return null;
          });
    }

    /** Rows that are found by their key. */
    static <R> Rows<R> of(
        Supplier<? extends Collection<? extends R>> all,
        Function<R, List<String>> key,
        Function<List<String>, @Nullable R> find) {
      return new Rows<>() {
        @Override
        public Collection<? extends R> all() {
          return all.get();
        }

        @Override
        public List<String> key(R row) {
          return key.apply(row);
        }

        @Override
        public @Nullable R find(List<String> wanted) {
          return find.apply(wanted);
        }
      };
    }
  }

  /**
   * One value of each row.
   *
   * @param name with the tags that all rows share
   */
  public record Column<R>(MetricName name, Kind kind, ToDoubleFunction<R> value) {}

  /**
   * @param keys the names of the tags that distinguish the rows
   */
  public MetricTable(List<String> keys, Rows<R> rows) {
    this.keys = List.copyOf(keys);
    this.rows = rows;
  }

  /** A table with one row, which stays. */
  public static <R> MetricTable<R> ofOne(R row) {
    return ofOne(() -> row);
  }

  /** A table with one row, which is read with each request, and does not come or go. */
  public static <R> MetricTable<R> ofOne(Supplier<R> row) {
    return new MetricTable<>(
        List.of(),
        Rows.<R>of(() -> List.of(row.get()), same -> List.of(), none -> row.get())
            .changingWith(List::of));
  }

  /**
   * Rows of unused objects have no beans and meters of their own, which need much more memory than
   * the objects. The {@link Rows#basis} must change when an object is used. The memory budget must
   * count the beans as part of each used object, because their number is not limited.
   */
  public MetricTable<R> withoutBeansOf(Predicate<R> unused) {
    idle = unused;
    beansAreCharged = true;
    return this;
  }

  boolean hasBeans(R row) {
    return !idle.test(row);
  }

  /** How many rows may have beans. */
  int rowsWithBeansMax() {
    int beansOfRow = Math.max(1, beans().size());
    if (!Collections.disjoint(keys, GROUP_KEYS)) {
      return GROUP_BEANS_MAX / beansOfRow;
    }
    return keys.contains("topic") && !beansAreCharged
        ? TOPIC_BEANS_MAX / beansOfRow
        : Integer.MAX_VALUE;
  }

  /** Whether the row with this key is left out, because the ID of its group is too long. */
  boolean isTooLong(List<String> key) {
    for (int i = 0; i < key.size(); i++) {
      if (key.get(i).length() > LABEL_CHARACTERS_MAX && GROUP_KEYS.contains(keys.get(i))) {
        return true;
      }
    }
    return false;
  }

  public List<String> keys() {
    return keys;
  }

  public Rows<R> rows() {
    return rows;
  }

  public List<Column<R>> columns() {
    return List.copyOf(columns);
  }

  /** The value in a column and a row, if the table has both. */
  DoubleStream value(MetricName name, List<String> key) {
    return columns.stream()
        .filter(column -> column.name().equals(name) && key.size() == keys.size())
        .flatMapToDouble(column -> Stream.ofNullable(rows.find(key)).mapToDouble(column.value()));
  }

  /** The columns by bean: by their name without the attribute. */
  synchronized Map<MetricName, List<Column<R>>> beans() {
    if (beans == null) {
      beans =
          columns.stream()
              .collect(
                  Collectors.groupingBy(
                      column -> column.name().attribute(""),
                      LinkedHashMap::new,
                      Collectors.toUnmodifiableList()));
    }
    return beans;
  }

  /** A name with the tags of one row. */
  MetricName named(MetricName name, List<String> key) {
    MetricName named = name;
    for (int i = 0; i < keys.size(); i++) {
      named = named.tagged(keys.get(i), key.get(i));
    }
    return named;
  }

  /** Adds one attribute of a bean. */
  public MetricTable<R> add(MetricName name, Kind kind, ToDoubleFunction<R> value) {
    columns.add(new Column<>(name, kind, value));
    return this;
  }

  /** Adds a bean that has a value, as Kafka's gauges do. */
  public MetricTable<R> gauge(MetricName bean, ToDoubleFunction<R> value) {
    return add(bean.attribute("Value"), Kind.GAUGE, value);
  }

  /** Adds a bean that has a count and rates, as Kafka's meters do. */
  public MetricTable<R> meter(MetricName bean, Function<R, RateMeter> meter) {
    return add(bean.attribute("Count"), Kind.COUNT, row -> meter.apply(row).count())
        .add(bean.attribute("MeanRate"), Kind.GAUGE, row -> meter.apply(row).meanRate())
        .add(bean.attribute("OneMinuteRate"), Kind.GAUGE, row -> meter.apply(row).oneMinuteRate())
        .add(bean.attribute("FiveMinuteRate"), Kind.GAUGE, row -> meter.apply(row).fiveMinuteRate())
        .add(
            bean.attribute("FifteenMinuteRate"),
            Kind.GAUGE,
            row -> meter.apply(row).fifteenMinuteRate());
  }

  /** Adds a bean that has percentiles, as Kafka's histograms do. */
  public MetricTable<R> histogram(MetricName bean, Function<R, Histogram> histogram) {
    for (Quantile quantile : Quantile.values()) {
      add(
          bean.attribute(quantile.attribute()),
          Kind.GAUGE,
          row -> histogram.apply(row).recent().quantile(quantile.share()));
    }
    return add(bean.attribute("Count"), Kind.COUNT, row -> histogram.apply(row).count())
        .add(bean.attribute("Mean"), Kind.GAUGE, row -> histogram.apply(row).recent().mean())
        .add(
            bean.attribute("StdDev"),
            Kind.GAUGE,
            row -> histogram.apply(row).recent().standardDeviation());
  }
}
