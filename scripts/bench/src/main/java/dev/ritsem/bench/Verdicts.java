package dev.ritsem.bench;

import static dev.ritsem.bench.Results.median;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Sets result lines beside the targets: median of each broker, ratio, target, verdict. */
final class Verdicts {
  private static final String DURABLE = "ritsem-durable";
  private static final double NOISY_CORES = 0.3;
  private static final double WARM_COMPILER_SHARE = 0.1;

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
  private record Target(String selector, String figure, Limit limit, double bound, String words) {

    static Target parse(String line) {
      String[] columns = line.split("\\|", -1);
      String[] bound = columns[2].strip().split("\\s+");
      return new Target(
          columns[0],
          columns[1].strip(),
          Limit.of(bound[0]),
          Double.parseDouble(bound[1]),
          columns[3].strip());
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
  boolean print(Path targets, Path file) throws IOException {
    Results results = Results.read(file);
    long failed = results.lines().stream().filter(line -> line.has("error")).count();
    System.out.printf(
        "%n%-54s %18s %18s %7s %8s%n",
        "", Results.name(theirs), Results.name(ours), "ratio", "target");
    printColdAndWarm(results);
    boolean isAllMet = true;
    for (String line : Files.readAllLines(targets)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        isAllMet &= printRow(Target.parse(line), results);
      }
    }
    System.out.println();
    printDurable(results);
    System.out.println("Medians of the alternations, [least-most]. " + noise(results));
    if (failed > 0) {
      System.out.println(failed + " measurements failed; see " + file);
    }
    List<JsonNode> unstable =
        results.lines().stream()
            .filter(line -> line.get("figures").path("stable").asInt(1) == 0)
            .toList();
    for (JsonNode line : unstable) {
      System.out.printf(
          "NOT WARM: the CPU per GB of %s was not stable in alternation %s. Raise --warm.%n",
          line.get("label").asText(), line.get("rep"));
    }
    return checkApplicationsWarm(results) && isAllMet && failed == 0 && unstable.isEmpty();
  }

  private static boolean checkApplicationsWarm(Results results) {
    boolean areWarm = true;
    for (JsonNode line : results.lines()) {
      double share =
          line.get("figures").path(MeasuredProcess.APPLICATION_COMPILER_SHARE).asDouble(0);
      if (share > WARM_COMPILER_SHARE) {
        areWarm = false;
        System.out.printf(
            "NOT WARM: the JIT compiler used %.0f%% of the CPU time of %s in %s %s. Raise warmup.%n",
            100 * share,
            line.get("label").asText(),
            line.get("scenario").asText(),
            line.get("parameters"));
      }
    }
    return areWarm;
  }

  private void printColdAndWarm(Results results) {
    for (String state : List.of("cold", "warm")) {
      printWarmUpRow(state + "_mb_per_s", "produce 1 KB, " + state + ": MB/s", results);
      printWarmUpRow(
          state + "_broker_cpu_s_per_gb",
          "produce 1 KB, " + state + ": broker CPU per GB",
          results);
    }
    printWarmUpRow("warm_up_s", "length of the warm-up (seconds)", results);
  }

  private void printWarmUpRow(String figure, String words, Results results) {
    double[] their = results.of("warm").values(theirs, figure);
    double[] our = results.of("warm").values(ours, figure);
    if (their.length + our.length > 0) {
      System.out.println(comparison(words, their, our));
    }
  }

  private static String comparison(String words, double[] their, double[] our) {
    double ratio = median(our) / median(their);
    return "%-54s %18s %18s %7s"
        .formatted(words, show(their), show(our), Double.isNaN(ratio) ? "-" : number(ratio));
  }

  private boolean printRow(Target target, Results results) {
    double[] their = results.of(target.selector()).values(theirs, target.figure());
    double[] our = results.of(target.selector()).values(ours, target.figure());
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
  private void printDurable(Results results) {
    for (String figure : List.of("mb_per_s", "broker_cpu_s_per_gb", "ack_p99_ms")) {
      Results produced = results.of("produce acks=all");
      double[] durable = produced.values(DURABLE, figure);
      if (durable.length > 0) {
        System.out.printf(
            "produce, acks=all, %-20s %18s flushed before it is acknowledged, %18s by default%n",
            figure, show(durable), show(produced.values(ours, figure)));
      }
    }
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
  private static String noise(Results results) {
    double worst =
        results.lines().stream()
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
