package dev.ritsem.multijvm.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The differences in docs/reference/kafka-compatibility.md: the rows of its table with the columns
 * API, field, Apache Kafka, Ritsem, reason. A {@code *} matches any text.
 */
final class KnownDifferences {
  private static final String HEADING = "| API | Field | Apache Kafka | Ritsem | Reason |";
  private static final int COLUMNS = 5;

  /** One row of the table. */
  record Row(String api, String field, String kafka, String ritsem, String reason) {
    boolean covers(Difference difference) {
      return matches(api, difference.api())
          && matches(field, difference.field())
          && matches(kafka, difference.kafka())
          && matches(ritsem, difference.ritsem());
    }

    private static boolean matches(String pattern, String text) {
      String[] parts = pattern.split("\\*", -1);
      int at = 0;
      for (int i = 0; i < parts.length; i++) {
        int found =
            i == parts.length - 1 && i > 0
                ? Math.max(at, text.length() - parts[i].length())
                : text.indexOf(parts[i], at);
        if (found < 0 || (i == 0 && found > 0) || !text.startsWith(parts[i], found)) {
          return false;
        }
        at = found + parts[i].length();
      }
      return at == text.length();
    }
  }

  private final List<Row> rows;

  KnownDifferences(List<Row> rows) {
    this.rows = List.copyOf(rows);
  }

  static KnownDifferences read(Path document) throws IOException {
    List<Row> rows = new ArrayList<>();
    List<String> lines = Files.readAllLines(document);
    int first = lines.indexOf(HEADING) + 2;
    if (first == 1) {
      throw new IllegalStateException(document + " has no table " + HEADING);
    }
    for (String line : lines.subList(first, lines.size())) {
      if (!line.startsWith("|")) {
        break;
      }
      List<String> cells =
          Arrays.stream(line.substring(1).split("\\|", -1))
              .map(cell -> cell.strip().replace("`", ""))
              .toList();
      if (cells.size() != COLUMNS + 1) {
        throw new IllegalStateException("not " + COLUMNS + " columns: " + line);
      }
      rows.add(new Row(cells.get(0), cells.get(1), cells.get(2), cells.get(3), cells.get(4)));
    }
    return new KnownDifferences(rows);
  }

  List<Row> rows() {
    return rows;
  }

  boolean contains(Difference difference) {
    return rows.stream().anyMatch(row -> row.covers(difference));
  }
}
