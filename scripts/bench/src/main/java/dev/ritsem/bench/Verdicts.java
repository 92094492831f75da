package dev.ritsem.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Sets result lines beside the targets: median of each broker, ratio, target, verdict. */
final class Verdicts {
  private static final String DURABLE = "ritsem-durable";
  private static final double NOISY_CORES = 0.3;

  /** What the bound limits, as the targets file writes it. */
  private enum Limit {
    RATIO_AT_MOST("<="),
    RATIO_AT_LEAST(">="),
    /** Our figure itself, whatever the other broker's is. */
    FIGURE_AT_MOST("max"),
    FIGURE_AT_LEAST("min");

    private final String sign;

    Limit(String sign) {
      this.sign = sign;
    }

    static Limit of(String sign) {
      return Arrays.stream(values())
          .filter(limit -> limit.sign.equals(sign))
          .findFirst()
          .orElseThrow(
              () -> new IllegalArgumentException("a target is <=, >=, max or min: " + sign));
    }
  }

  /** One line of the targets file. */
  private record Target(
      String scenario,
      List<String> parameters,
      String figure,
      Limit limit,
      double bound,
      String words) {

    static Target parse(String line) {
      String[] columns = line.split("\\|", -1);
      String[] what = columns[0].strip().split("\\s+");
      String[] bound = columns[2].strip().split("\\s+");
      return new Target(
          what[0],
          Arrays.asList(what).subList(1, what.length),
          columns[1].strip(),
          Limit.of(bound[0]),
          Double.parseDouble(bound[1]),
          columns[3].strip());
    }

    boolean concerns(JsonNode result) {
      return result.get("scenario").asText().equals(scenario)
          && parameters.stream()
              .allMatch(
                  pair -> {
                    String[] sides = pair.split("=", 2);
                    return result.get("parameters").path(sides[0]).asText().equals(sides[1]);
                  });
    }

    boolean isMet(double theirs, double ours) {
      return switch (limit) {
        case RATIO_AT_MOST -> ours / theirs <= bound;
        case RATIO_AT_LEAST -> ours / theirs >= bound;
        case FIGURE_AT_MOST -> ours <= bound;
        case FIGURE_AT_LEAST -> ours >= bound;
      };
    }

    boolean isMeasured(double theirs, double ours) {
      return !Double.isNaN(ours)
          && (limit == Limit.FIGURE_AT_MOST
              || limit == Limit.FIGURE_AT_LEAST
              || !Double.isNaN(theirs));
    }
  }

  /** Labels of results, and the heads of their columns. */
  private static final Map<String, String> HEADS =
      Map.of(
          "kafka",
          "Apache Kafka",
          "ritsem",
          "Ritsem",
          "ritsem-other",
          "other Ritsem",
          "alpakka",
          "Alpakka Kafka",
          "ritsem-in-process",
          "Ritsem in-process");

  private final String theirs;
  private final String ours;

  private Verdicts(String theirs, String ours) {
    this.theirs = theirs;
    this.ours = ours;
  }

  /**
   * Compares results of these labels.
   *
   * @param labels theirs and ours; if there are none, those of the brokers
   */
  static Verdicts named(String... labels) {
    return labels.length == 0
        ? new Verdicts("kafka", "ritsem")
        : new Verdicts(labels[0], labels[1]);
  }

  /** Prints the table; true if every target was measured and met. */
  boolean print(Path targets, Path results) throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    ObjectMapper json = new ObjectMapper();
    for (String line : Files.readAllLines(results)) {
      lines.add(json.readTree(line));
    }
    long failed = lines.stream().filter(line -> line.has("error")).count();
    System.out.printf(
        "%n%-54s %18s %18s %7s %8s%n", "", HEADS.get(theirs), HEADS.get(ours), "ratio", "target");
    printColdAndWarm(lines);
    boolean isAllMet = true;
    for (String line : Files.readAllLines(targets)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        isAllMet &= printRow(Target.parse(line), lines);
      }
    }
    System.out.println();
    printDurable(lines);
    System.out.println("Medians of the alternations, [least-most]. " + noise(lines));
    if (failed > 0) {
      System.out.println(failed + " measurements failed; see " + results);
    }
    List<JsonNode> unstable =
        lines.stream().filter(line -> line.get("figures").path("stable").asInt(1) == 0).toList();
    for (JsonNode line : unstable) {
      System.out.printf(
          "NOT WARM: the CPU per GB of %s was not stable in alternation %s. Raise --warm.%n",
          line.get("label").asText(), line.get("rep"));
    }
    return isAllMet && failed == 0 && unstable.isEmpty();
  }

  private void printColdAndWarm(List<JsonNode> lines) {
    for (String state : List.of("cold", "warm")) {
      printWarmUpRow(state + "_mb_per_s", "produce 1 KB, " + state + ": MB/s", lines);
      printWarmUpRow(
          state + "_broker_cpu_s_per_gb", "produce 1 KB, " + state + ": broker CPU per GB", lines);
    }
    printWarmUpRow("warm_up_s", "length of the warm-up (seconds)", lines);
  }

  private void printWarmUpRow(String figure, String words, List<JsonNode> lines) {
    Target row = new Target("warm", List.of(), figure, Limit.FIGURE_AT_MOST, 0, words);
    double[] their = figures(row, theirs, lines);
    double[] our = figures(row, ours, lines);
    if (their.length + our.length > 0) {
      System.out.println(comparison(words, their, our));
    }
  }

  private static String comparison(String words, double[] their, double[] our) {
    double ratio = median(our) / median(their);
    return "%-54s %18s %18s %7s"
        .formatted(words, show(their), show(our), Double.isNaN(ratio) ? "-" : number(ratio));
  }

  private boolean printRow(Target target, List<JsonNode> lines) {
    double[] their = figures(target, theirs, lines);
    double[] our = figures(target, ours, lines);
    if (their.length == 0 && our.length == 0) {
      return true;
    }
    String verdict =
        !target.isMeasured(median(their), median(our))
            ? "not measured"
            : target.isMet(median(their), median(our)) ? "reached" : "MISSED";
    System.out.printf(
        Locale.ROOT,
        "%s %3s %-4s %s%n",
        comparison(target.words(), their, our),
        target.limit().sign,
        target.bound(),
        verdict);
    return verdict.equals("reached");
  }

  /** What flushing before each acknowledgement costs, if that was measured; no target names it. */
  private void printDurable(List<JsonNode> lines) {
    for (String figure : List.of("mb_per_s", "broker_cpu_s_per_gb", "ack_p99_ms")) {
      Target any = new Target("produce", List.of("acks=all"), figure, Limit.FIGURE_AT_MOST, 0, "");
      double[] durable = figures(any, DURABLE, lines);
      if (durable.length > 0) {
        System.out.printf(
            "produce, acks=all, %-20s %18s flushed before it is acknowledged, %18s by default%n",
            figure, show(durable), show(figures(any, ours, lines)));
      }
    }
  }

  private static double[] figures(Target target, String label, List<JsonNode> lines) {
    return lines.stream()
        .filter(line -> line.get("label").asText().equals(label) && target.concerns(line))
        .map(line -> line.get("figures").path(target.figure()))
        .filter(JsonNode::isNumber)
        .mapToDouble(JsonNode::asDouble)
        .sorted()
        .toArray();
  }

  private static double median(double[] sorted) {
    int n = sorted.length;
    if (n == 0) {
      return Double.NaN;
    }
    return n % 2 == 1 ? sorted[n / 2] : (sorted[n / 2 - 1] + sorted[n / 2]) / 2;
  }

  private static String show(double[] sorted) {
    if (sorted.length == 0) {
      return "-";
    }
    String median = number(median(sorted));
    return sorted.length == 1
        ? median
        : median + " [" + number(sorted[0]) + "-" + number(sorted[sorted.length - 1]) + "]";
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 10 ? "%.1f" : "%.2f", value);
  }

  /** How far throughput and latency can be trusted: what other programs took meanwhile. */
  private static String noise(List<JsonNode> lines) {
    double worst =
        lines.stream()
            .mapToDouble(line -> line.get("figures").path("other_cores").asDouble(0))
            .max()
            .orElse(0);
    return String.format(
        Locale.ROOT,
        "Other programs took up to %.2f cores meanwhile%s",
        worst,
        worst > NOISY_CORES ? ": trust CPU figures, distrust throughput and latency." : ".");
  }
}
