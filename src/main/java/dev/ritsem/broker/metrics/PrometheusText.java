package dev.ritsem.broker.metrics;

import dev.ritsem.broker.metrics.MetricTable.Column;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Metrics in Prometheus's text format, version 0.0.4. A value that is not a number means that there
 * is none, and has no line.
 */
public final class PrometheusText {
  private static final Logger log = LoggerFactory.getLogger(PrometheusText.class);

  /** The content type of the text. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** Shows all labels, for readers who may see everything. */
  public static final BiPredicate<String, String> EVERYTHING = (label, value) -> true;

  /** Whole numbers up to here are written without an exponent, and exactly. */
  private static final double WHOLE_MAX = 1L << 53;

  /** A part ends with the line that reaches these characters, each of up to three bytes. */
  private static final int PART_CHARS = 64 * 1024;

  /** A reference to a row, and a small object that may have been created for this text. */
  private static final int ROW_BYTES = 40;

  /** A {@link Series} with its function and its name. */
  private static final int SERIES_BYTES = 150;

  /** A family without the characters of its name and its header. */
  private static final int FAMILY_BYTES = 250;

  /**
   * Whether a label with this name and value may be shown. Series with another one are left out.
   */
  private final BiPredicate<String, String> shown;

  /** In the format, all series of a family stand together. */
  private final Map<String, List<Series>> families = new LinkedHashMap<>();

  private long heldBytes;

  /**
   * Some lines of a family.
   *
   * @param header of the family
   * @param count at least 1
   * @param line writes the one with an index, or nothing
   */
  private record Series(String header, int count, ObjIntConsumer<StringBuilder> line) {}

  /** A single value with its labels. */
  public record Sample(Kind kind, Map<String, String> labels, double value) {}

  /**
   * A text for a reader who may not see everything.
   *
   * @param shown whether a label with this name and value may be shown
   */
  public PrometheusText(BiPredicate<String, String> shown) {
    this.shown = shown;
  }

  /** All metrics of a node and its process. */
  public static PrometheusText ofNode(Metrics metrics, BiPredicate<String, String> shown) {
    PrometheusText text = of(metrics, shown);
    JvmMetrics.addTo(text);
    return text;
  }

  static PrometheusText of(Metrics metrics, BiPredicate<String, String> shown) {
    PrometheusText text = new PrometheusText(shown);
    metrics.report(text.new Values());
    metrics.tables().forEach(text::add);
    return text;
  }

  /** Reads the rows of a table. */
  public <R> PrometheusText add(MetricTable<R> table) {
    Collection<? extends R> all = table.rows().all();
    List<R> rows = new ArrayList<>(all.size());
    heldBytes += (long) ROW_BYTES * all.size();
    for (R row : all) {
      List<String> key = table.rows().key(row);
      if (!table.isTooLong(key) && isShown(table.keys(), key)) {
        rows.add(row);
      }
    }
    for (Column<R> column : table.columns()) {
      PrometheusName name = PrometheusName.of(column.name(), column.kind());
      if (name != null && !rows.isEmpty()) {
        add(
            name,
            rows.size(),
            (text, index) -> {
              R row = rows.get(index);
              write(text, name, labels(table, row), column.value().applyAsDouble(row));
            });
      }
    }
    return this;
  }

  /** Made anew for each line: those of all rows together can be a hundred megabytes. */
  private static <R> String labels(MetricTable<R> table, R row) {
    StringBuilder labels = new StringBuilder();
    List<String> key = table.rows().key(row);
    for (int i = 0; i < key.size(); i++) {
      PrometheusName.addLabel(labels, table.keys().get(i), key.get(i));
    }
    return labels.toString();
  }

  private boolean isShown(List<String> labels, List<String> values) {
    for (int i = 0; i < values.size(); i++) {
      if (!shown.test(labels.get(i), values.get(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean isShown(Map<String, String> labels) {
    return labels.entrySet().stream()
        .allMatch(label -> shown.test(label.getKey(), label.getValue()));
  }

  /**
   * Adds a single value.
   *
   * @param family the metric's name
   * @param sample called when the line is written, so that the text keeps no labels in memory;
   *     returns null if the value is gone
   */
  public PrometheusText add(String family, Kind kind, Supplier<@Nullable Sample> sample) {
    PrometheusName name = new PrometheusName(family, PrometheusName.typeOf(kind), "");
    add(
        name,
        1,
        (text, index) -> {
          Sample now = sample.get();
          if (now != null && isShown(now.labels())) {
            write(text, name, PrometheusName.labels(now.labels()), now.value());
          }
        });
    return this;
  }

  /** Counts memory that the rows of the tables refer to, and that nothing else keeps in use. */
  public PrometheusText holding(long bytes) {
    heldBytes += bytes;
    return this;
  }

  private void add(PrometheusName name, int count, ObjIntConsumer<StringBuilder> line) {
    // The count of a summary belongs to its family.
    String family =
        name.type().isEmpty()
            ? name.family().substring(0, name.family().lastIndexOf('_'))
            : name.family();
    List<Series> known = families.computeIfAbsent(family, missing -> new ArrayList<>());
    String header =
        known.isEmpty() ? "# TYPE " + family + ' ' + name.type() + '\n' : known.get(0).header();
    heldBytes += SERIES_BYTES + name.family().length() + name.labels().length();
    heldBytes += known.isEmpty() ? FAMILY_BYTES + header.length() : 0;
    known.add(new Series(header, count, line));
  }

  private static void write(StringBuilder text, PrometheusName name, String labels, double value) {
    if (Double.isNaN(value)) {
      return;
    }
    text.append(name.family());
    if (!name.labels().isEmpty() || !labels.isEmpty()) {
      text.append('{').append(name.labels()).append(labels);
      // In place of the last comma.
      text.setCharAt(text.length() - 1, '}');
    }
    text.append(' ');
    if (value == Math.rint(value) && Math.abs(value) < WHOLE_MAX) {
      text.append((long) value);
    } else if (Double.isInfinite(value)) {
      text.append(value > 0 ? "+Inf" : "-Inf");
    } else {
      text.append(value);
    }
    text.append('\n');
  }

  /** An estimate of the memory that the text keeps in use until its last part is written. */
  public long heldBytes() {
    return heldBytes;
  }

  /**
   * The text in parts, each of which is written when it is requested. With 10,000 topics the whole
   * text has 16 MB: a few of these would fill the heap, and then the node stops for a collection.
   */
  public Iterator<String> parts() {
    return new Parts(families.values().stream().flatMap(List::stream).toList());
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    parts().forEachRemaining(text::append);
    return text.toString();
  }

  /** Keeps no text between two parts, because a reader can take its time. */
  private static final class Parts implements Iterator<String> {
    private final List<Series> all;

    /** Where the next line is: the index of its series, and its index in that. */
    private int series;

    private int line;

    /** The last one that was written. */
    private String header = "";

    Parts(List<Series> all) {
      this.all = all;
    }

    @Override
    public boolean hasNext() {
      return series < all.size();
    }

    @Override
    public String next() {
      StringBuilder text = new StringBuilder();
      do {
        writeLine(all.get(series), text);
      } while (hasNext() && text.length() < PART_CHARS);
      return text.toString();
    }

    private void writeLine(Series current, StringBuilder text) {
      int start = text.length();
      try {
        current.line().accept(text, line++);
      } catch (RuntimeException e) {
        // The others are still of use.
        text.setLength(start);
        log.error("Cannot read metric {}", current.header().strip(), e);
      }
      if (text.length() > start && !current.header().equals(header)) {
        header = current.header();
        text.insert(start, header);
      }
      if (line == current.count()) {
        series++;
        line = 0;
      }
    }
  }

  /** The metrics that are no rows of a table. */
  private final class Values implements MetricsObserver {
    @Override
    public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
      PrometheusName series = PrometheusName.of(name, kind);
      if (series != null && isShown(name.tags())) {
        add(series, 1, (text, index) -> write(text, series, "", value.get().doubleValue()));
      }
    }

    @Override
    public void removed(MetricName name) {}
  }
}
