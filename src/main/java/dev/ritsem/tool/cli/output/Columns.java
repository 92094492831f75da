package dev.ritsem.tool.cli.output;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a command shows of each line, as a table or as JSON.
 *
 * @param <T> a line
 */
public final class Columns<T> {
  /** The text of Kafka's tools for a missing value, which JSON leaves out. */
  private static final String NONE = "None";

  private record Column<T>(String title, String field, Function<T, Object> value) {}

  private final List<Column<T>> columns = new ArrayList<>();

  /**
   * Adds a column.
   *
   * @param title in the table
   * @param field in JSON
   * @param value times are in minutes in the table, and in ms in JSON
   */
  public Columns<T> with(String title, String field, Function<T, Object> value) {
    columns.add(new Column<>(title, field, value));
    return this;
  }

  public void print(Collection<T> lines, OutputOption output, PrintWriter out) {
    if (!output.isTable()) {
      output.print(lines.stream().map(this::json).toList());
      return;
    }
    TextTable table = new TextTable(columns.stream().map(Column::title).toList());
    for (T line : lines) {
      table.add(columns.stream().map(column -> text(column.value().apply(line))).toList());
    }
    table.print(out);
  }

  private static Object text(Object value) {
    if (value instanceof OptionalLong number) {
      return number.isPresent() ? number.getAsLong() : NONE;
    }
    if (value instanceof Collection<?> members) {
      return members.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
    return value instanceof Duration time ? time.toMinutes() : value;
  }

  private static Object typed(Object value) {
    if (value instanceof OptionalLong number) {
      return number.getAsLong();
    }
    return value instanceof Duration time ? time.toMillis() : value;
  }

  private JsonObject json(T line) {
    JsonObject json = new JsonObject();
    for (Column<T> column : columns) {
      Object value = column.value().apply(line);
      if (!value.equals(OptionalLong.empty())) {
        json.with(column.field(), typed(value));
      }
    }
    return json;
  }
}
