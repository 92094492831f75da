package dev.ritsem.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The contents of a results file, which has one JSON line per measurement. */
record Results(List<JsonNode> lines) {
  private static final Map<String, String> NAMES =
      Map.of(
          "kafka", "Apache Kafka",
          "ritsem", "Ritsem",
          "ritsem-other", "other Ritsem",
          "kafka-streams", "Kafka Streams",
          "jdbc", "JDBC, PostgreSQL",
          "alpakka", "Alpakka Kafka",
          "ritsem-in-process", "Ritsem in-process");

  static Results read(Path file) throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    ObjectMapper json = new ObjectMapper();
    for (String line : Files.readAllLines(file)) {
      lines.add(json.readTree(line));
    }
    return new Results(lines);
  }

  /** The display name of what was measured under this label. */
  static String name(String label) {
    return NAMES.getOrDefault(label, label);
  }

  /** The measurements of a scenario with certain parameters, such as {@code produce acks=all}. */
  Results of(String selector) {
    String[] words = selector.strip().split("\\s+");
    return new Results(lines.stream().filter(line -> matches(line, words)).toList());
  }

  /** The values of a figure in all alternations, in ascending order. */
  double[] values(String label, String figure) {
    return lines.stream()
        .filter(line -> line.get("label").asText().equals(label))
        .map(line -> line.get("figures").path(figure))
        .filter(JsonNode::isNumber)
        .mapToDouble(JsonNode::asDouble)
        .sorted()
        .toArray();
  }

  /** The median, or NaN if nothing was measured. */
  static double median(double[] sorted) {
    int n = sorted.length;
    return n == 0 ? Double.NaN : (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
  }

  private static boolean matches(JsonNode line, String[] words) {
    return line.get("scenario").asText().equals(words[0])
        && Arrays.stream(words, 1, words.length)
            .map(pair -> pair.split("=", 2))
            .allMatch(pair -> line.get("parameters").path(pair[0]).asText().equals(pair[1]));
  }
}
