package dev.ritsem.bench;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.lines.SeriesLines;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** PNG charts of the medians in a results file. A chart without measurements is left out. */
final class Charts {
  private static final int WIDTH = 760;
  private static final int HEIGHT = 320;
  private static final Color[] COLORS = {new Color(0x9aa3ad), new Color(0x2563eb)};

  private final Results results;
  private final Path directory;
  private final List<String> labels;

  private record Bar(String name, String selector, String figure) {}

  Charts(Results results, Path directory, String theirs, String ours) {
    this.results = results;
    this.directory = directory;
    this.labels = List.of(theirs, ours);
  }

  void draw() throws IOException {
    System.setProperty("java.awt.headless", "true");
    bars("throughput", "Throughput in MB/s (higher is better)", transfers("mb_per_s"));
    bars("cpu", "Broker CPU seconds per GB (lower is better)", transfers("broker_cpu_s_per_gb"));
    bars(
        "failover",
        "Seconds without acknowledgements after kill -9 (lower is better)",
        new Bar("Partition leader", "failover victim=leader", "gap_led_by_victim_s"),
        new Bar("Controller", "failover victim=controller", "gap_led_by_victim_s"));
    bars(
        "start",
        "Seconds from start to the first acknowledged record (lower is better)",
        new Bar("After a clean stop", "startup", "clean_first_produce_s"),
        new Bar("After kill -9", "startup", "killed_first_produce_s"));
    bars(
        "memory",
        "Resident memory in MiB (lower is better)",
        new Bar("Idle", "startup", "idle_rss_mb"),
        new Bar("After load", "startup", "loaded_rss_mb"));
    latency();
  }

  private static Bar[] transfers(String figure) {
    return new Bar[] {
      new Bar("Produce, cold", "warm", "cold_" + figure),
      new Bar("Produce, warm", "warm", "warm_" + figure),
      new Bar("Consume", "consume client=java", figure)
    };
  }

  private void bars(String file, String title, Bar... bars) throws IOException {
    List<Bar> measured =
        Arrays.stream(bars)
            .filter(bar -> labels.stream().allMatch(label -> Double.isFinite(height(bar, label))))
            .toList();
    if (measured.isEmpty()) {
      return;
    }
    CategoryChart chart = new CategoryChart(WIDTH, HEIGHT);
    chart.getStyler().setAvailableSpaceFill(0.6).setYAxisMin(0.0).setSeriesColors(COLORS);
    for (String label : labels) {
      chart.addSeries(
          legend(label),
          measured.stream().map(Bar::name).toList(),
          measured.stream().map(bar -> height(bar, label)).toList());
    }
    save(chart, file, title);
  }

  private void latency() throws IOException {
    Results runs = results.of("e2e share=0 receive_buffer=default");
    List<Integer> rates =
        runs.lines().stream()
            .map(line -> line.get("parameters").get("rate").asInt())
            .distinct()
            .sorted()
            .toList();
    if (rates.size() < 2) {
      return;
    }
    XYChart chart = new XYChart(WIDTH, HEIGHT);
    chart.setXAxisTitle("Offered records per second");
    chart.getStyler().setXAxisLogarithmic(true).setYAxisLogarithmic(true);
    chart.getStyler().setDecimalPattern("#,##0.#");
    for (String label : labels) {
      for (String percentile : List.of("p50", "p99")) {
        String figure = "e2e_" + percentile + "_ms";
        List<Double> latencies =
            rates.stream()
                .map(rate -> Results.median(runs.of("e2e rate=" + rate).values(label, figure)))
                .toList();
        Color color = COLORS[labels.indexOf(label)];
        chart
            .addSeries(legend(label) + ", " + percentile, rates, latencies)
            .setMarker(SeriesMarkers.CIRCLE)
            .setMarkerColor(color)
            .setLineColor(color)
            .setLineStyle(percentile.equals("p50") ? SeriesLines.DASH_DASH : SeriesLines.SOLID);
      }
    }
    save(chart, "latency", "End-to-end latency in ms (lower is better)");
  }

  private double height(Bar bar, String label) {
    return Results.median(results.of(bar.selector()).values(label, bar.figure()));
  }

  private String legend(String label) {
    boolean isStable = Arrays.stream(results.values(label, "stable")).allMatch(each -> each == 1);
    return Results.name(label) + (isStable ? "" : " (not warm)");
  }

  private void save(Chart<?, ?> chart, String file, String title) throws IOException {
    chart.setTitle(title);
    chart
        .getStyler()
        .setChartBackgroundColor(Color.WHITE)
        .setLegendBorderColor(Color.WHITE)
        .setPlotBorderVisible(false);
    Path path = Files.createDirectories(directory).resolve(file + ".png");
    BitmapEncoder.saveBitmap(chart, path.toString(), BitmapEncoder.BitmapFormat.PNG);
    System.err.println("chart: " + path);
  }
}
