package dev.ritsem.tool.cli.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** A table of text columns, each as wide as its longest value. */
public final class TextTable {

  private final List<List<String>> lines = new ArrayList<>();

  public TextTable(List<String> header) {
    lines.add(List.copyOf(header));
  }

  /** A line with a value for each column. */
  public void add(List<?> values) {
    if (values.size() != lines.get(0).size()) {
      throw new IllegalArgumentException(
          "%s values for the columns %s".formatted(values.size(), lines.get(0)));
    }
    lines.add(values.stream().map(value -> SafeWriter.oneLine(String.valueOf(value))).toList());
  }

  /** Whether there is nothing under the header. */
  public boolean isEmpty() {
    return lines.size() == 1;
  }

  public void print(PrintWriter out) {
    int[] widths = new int[lines.get(0).size()];
    for (List<String> line : lines) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], line.get(column).length());
      }
    }
    for (List<String> line : lines) {
      StringBuilder text = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        String value = line.get(column);
        text.append(value).append(" ".repeat(widths[column] - value.length() + 1));
      }
      out.println(text.toString().stripTrailing());
    }
  }
}
