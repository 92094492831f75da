package dev.ritsem.broker.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The bytes that the process has read from disks and written to them, as Linux counts them; like
 * Kafka's LinuxIoMetricsCollector. Other systems have no such metrics.
 */
public final class DiskTraffic {
  private static final Path COUNTERS = Path.of("/proc/self/io");

  private DiskTraffic() {}

  /** Adds the metrics, if the system has them. */
  public static void addTo(Metrics metrics) {
    if (Files.isReadable(COUNTERS)) {
      metrics.gauge(bean("linux-disk-read-bytes"), () -> read("read_bytes: "));
      metrics.gauge(bean("linux-disk-write-bytes"), () -> read("write_bytes: "));
    }
  }

  private static MetricName bean(String name) {
    return MetricName.of("kafka.server", "KafkaServer", "Value").tagged("name", name);
  }

  private static double read(String counter) {
    try {
      return Files.readAllLines(COUNTERS).stream()
          .filter(line -> line.startsWith(counter))
          .mapToDouble(line -> Double.parseDouble(line.substring(counter.length())))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException e) {
      return Double.NaN;
    }
  }
}
