package dev.ritsem.broker.metrics;

import static dev.ritsem.docs.GeneratedPage.code;
import static dev.ritsem.docs.GeneratedPage.header;
import static dev.ritsem.docs.GeneratedPage.row;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.docs.GeneratedPage;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.metrics.ClusterMetricsSample;
import dev.ritsem.testkit.StartedNode;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Generates the metrics reference from a node's registry and compares it with the committed page.
 * It reads the columns of tables and not their rows, so the page does not depend on traffic.
 */
class MetricsReferenceTest {
  private static final String INTRODUCTION =
      """
      # Metrics

      <!-- Generated from the metrics that a node registers and metric-descriptions.yaml. See CONTRIBUTING.md to update this page. -->

      A node exports its own metrics through JMX and, in Prometheus format, at `/metrics`. It also exports
      [cluster-wide metrics](#cluster-metrics) at `/metrics/cluster`. For setup, dashboards and alerts, see the
      [monitoring guide](../guides/operate/monitor.md).

      Metrics that also exist in Kafka have the same JMX names. The `ritsem.*` domains are specific to Ritsem.

      ## Differences from Kafka

      - **Request times.** Requests are not queued between threads, so `RequestQueueTimeMs` and `ResponseQueueTimeMs`
        do not exist. `LocalTimeMs` measures the time until the handler responds or hands the request off, and
        `RemoteTimeMs` measures the remainder.
      - **Idle ratios.** The same threads do network I/O and handle requests, so both idle ratios are equal.
      - **Tiered storage.** The `BuildRemoteLogAuxState` metrics do not exist, because a new replica gets that state
        from its leader. `RemoteCopyLagBytes` and `RemoteCopyLagSegments` exclude the active segment, so they drop to 0
        once all closed segments are offloaded.
      - **Late transactions.** `PartitionsWithLateTransactionsCount` counts a partition when an open transaction has
        blocked its last stable offset for longer than `transaction.max.timeout.ms` plus five minutes. Kafka uses
        record timestamps instead, which the client controls.
      - **Consumer lag.** The group coordinator reports lag in `ritsem.coordinator.group`, but only for partitions
        with a replica on its own node. A group's `lag` is the sum for those partitions, and `partitions-without-lag`
        counts the rest. For the total lag, use `/metrics/cluster` or `ritsem groups --describe`.
      - **Share groups.** Lag is the number of unfinished records. Partition leaders report it as `group-lag`, but only
        while the group has members. Ritsem has no fetch locks, so it has no metrics for them.

      ## Availability and limits

      - Rates, group metrics and the list of MBeans are refreshed every 10 seconds.
      - A topic's traffic metrics appear after its first activity, and tiered storage metrics only if it is enabled.
      - The active controller reports the controller's cluster-wide counts. Other nodes report 0.
      - A coordinator reports at most 10,000 groups and 10,000 partition lags per node. It omits groups whose ID is
        longer than 255 characters.
      - The same length applies to share partitions, of which at most 2,500 per node have MBeans.
      - With a heap below 1.3 GB, fewer groups, partition lags and share partitions have MBeans, in proportion to the heap.
      - About 4,000 topics per GB of heap have MBeans on a node. Those of tiered storage are limited separately, to about as
        many topics and 25,000 partitions. Prometheus shows all of them.
      - `metric.reporters` plugins and Micrometer receive each metric for at most 1,000 topics, partitions or groups.
      - If nodes share a JVM, an MBean whose name is already taken gets the additional key `node`.

      ## Node metrics

      Each heading is the start of an MBean name. Append the JMX keys to complete it, as in
      `kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=rides`. A `*` stands for any value. Every listed
      key except `name` is also a Prometheus label, with underscores in place of hyphens.

      - A *meter* has the attributes `Count`, `MeanRate`, `OneMinuteRate`, `FiveMinuteRate` and `FifteenMinuteRate`.
        Its description says what it counts. `Count` and the Prometheus counter are totals, and the rates are per second.
      - A *histogram* has `Count`, `Min`, `Max`, `Mean`, `StdDev`, and `50thPercentile` to `999thPercentile`.
        In Prometheus, it is a summary with a `quantile` label and a `_count` series. The count is a total, and the other
        values cover the last one to two minutes.
      - A `BrokerTopicMetrics` metric without a `topic` key is the node's total for all topics.
      - The *minimum size* of an ISR is `min.insync.replicas`, capped at the number of replicas.
      """;

  private static final String CONDITIONAL =
      """

      ## Quota metrics

      These gauges exist while a client with a quota is active. Their keys are `user` and `client-id`.

      - `byte-rate` is the traffic counted against the quota, in bytes per second.
      - `request-time` is the request handling time counted against the quota, as a percentage of one thread.
      - `throttle-time` is the average delay imposed during the last minute, in milliseconds.

      | MBean | JMX attributes | Prometheus names |
      |---|---|---|
      | `kafka.server:type=Produce` | `byte-rate`, `throttle-time` | `kafka_server_produce_byte_rate`, `kafka_server_produce_throttle_time` |
      | `kafka.server:type=Fetch` | `byte-rate`, `throttle-time` | `kafka_server_fetch_byte_rate`, `kafka_server_fetch_throttle_time` |
      | `kafka.server:type=Request` | `request-time`, `throttle-time` | `kafka_server_request_request_time`, `kafka_server_request_throttle_time` |
      | `kafka.server:type=ControllerMutation` | `throttle-time` | `kafka_server_controllermutation_throttle_time` |

      ## Operating system metrics

      On Unix systems, `/metrics` includes `process_cpu_seconds_total` (the CPU time used, in seconds),
      `process_open_fds` (the number of open file descriptors) and `process_max_fds` (their limit).

      On Linux, `kafka_server_kafkaserver_linux_disk_read_bytes` and `kafka_server_kafkaserver_linux_disk_write_bytes`
      report the total disk I/O of the process, in bytes. Their MBeans are `kafka.server:type=KafkaServer` with
      `name=linux-disk-read-bytes` and `name=linux-disk-write-bytes`.
      """;

  private static final String JVM =
      """

      ## JVM metrics

      These are part of `/metrics`. In JMX, use the JVM's own `java.lang` MBeans.
      """;

  private static final String CLUSTER =
      """

      ## Cluster metrics

      `/metrics/cluster` covers the whole cluster, so you only need to scrape one node. The names follow kafka_exporter.
      These metrics are not available through JMX.
      """;

  private static final Set<String> UNIX_ONLY =
      Set.of("process_cpu_seconds_total", "process_open_fds", "process_max_fds");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

  private static final Path DESCRIPTIONS =
      Path.of("src/test/resources/docs/metric-descriptions.yaml");

  /** Keyed by section and metric. */
  private final Map<String, String> descriptions = new TreeMap<>();

  private final Set<String> listed = new TreeSet<>();

  private record Metric(MetricName name, Kind kind) {
    String heading() {
      return name.domain() + ":type=" + name.type();
    }

    String beanName() {
      return name.tags().getOrDefault("name", "");
    }

    String keys() {
      return name.tags().entrySet().stream()
          .sorted(Comparator.comparing(tag -> !tag.getKey().equals("name")))
          .map(tag -> tag.getKey() + "=" + tag.getValue())
          .collect(Collectors.joining(","));
    }

    String shortName() {
      return beanName().isEmpty() ? name.attribute() : beanName();
    }

    /** An MBean with a name key is one metric. In other MBeans, each attribute is one. */
    String rowKey() {
      return beanName().isEmpty() ? name.attribute() + " " + keys() : keys();
    }
  }

  @Test
  void thePageMatchesTheMetrics(@TempDir Path directory) throws Exception {
    PrometheusText jvm = new PrometheusText(PrometheusText.EVERYTHING);
    JvmMetrics.addTo(jvm);

    Map<String, Map<String, String>> file = new Yaml().load(Files.readString(DESCRIPTIONS));
    file.forEach((section, texts) ->
        texts.forEach((name, text) -> descriptions.put(section + " " + name, text)));

    String page =
        INTRODUCTION
            + sections(nodeMetrics(directory))
            + CONDITIONAL
            + JVM
            + families("jvm", jvm.toString())
            + CLUSTER
            + families("cluster", ClusterMetricsSample.scrape());

    assertThat(descriptions.keySet()).as("no stale entries in %s", DESCRIPTIONS).isSubsetOf(listed);
    GeneratedPage.check("metrics.md", page);
  }

  private String describe(String section, String metric) {
    String key = section + " " + metric;
    listed.add(key);
    String description = descriptions.getOrDefault(key, "");
    assertThat(description)
        .as("a one-line description of %s in %s", key, DESCRIPTIONS)
        .matches(".+\\.");
    return description;
  }

  private static List<Metric> nodeMetrics(Path directory) throws ReflectiveOperationException {
    try (StartedNode node =
        StartedNode.with(
            "log.dirs=" + directory.resolve("data"),
            "ritsem.tier=" + directory.resolve("tier"),
            "ritsem.http.address=127.0.0.1:0")) {
      // The node's public views of its metrics omit tables that have no rows yet.
      Field field = RunningNode.class.getDeclaredField("metrics");
      field.setAccessible(true);
      Metrics metrics = (Metrics) field.get(node.node());
      // The first sample registers the group counts, of which this is the last.
      awaitAsserted(() ->
          assertThat(registered(metrics)).extracting(Metric::beanName).contains("NumOffsets"));
      return registered(metrics);
    }
  }

  private static List<Metric> registered(Metrics metrics) {
    List<Metric> all = new ArrayList<>();
    metrics.report(
        new MetricsObserver() {
          @Override
          public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
            all.add(new Metric(name, kind));
          }

          @Override
          public void removed(MetricName name) {
            throw new AssertionError("a report only adds metrics, but it removed " + name);
          }
        });
    for (MetricTable<?> table : metrics.tables()) {
      List<String> any = table.keys().stream().map(key -> "*").toList();
      table
          .columns()
          .forEach(column -> all.add(new Metric(table.named(column.name(), any), column.kind())));
    }
    all.removeIf(metric -> metric.beanName().startsWith("linux-"));
    return all;
  }

  private String sections(List<Metric> metrics) {
    Map<String, Map<String, List<Metric>>> sections = new TreeMap<>();
    for (Metric metric : metrics) {
      sections
          .computeIfAbsent(metric.heading(), heading -> new TreeMap<>())
          .computeIfAbsent(metric.rowKey(), key -> new ArrayList<>())
          .add(metric);
    }
    StringBuilder page = new StringBuilder();
    sections.forEach((heading, rows) -> {
      page.append("\n### %s\n".formatted(heading));
      page.append(header("JMX keys", "JMX attributes", "Description", "Prometheus name and type"));
      rows.values().forEach(attributes -> page.append(metricRow(attributes)));
    });
    return page.toString();
  }

  private String metricRow(List<Metric> metrics) {
    Set<String> attributes = new TreeSet<>();
    Set<String> families = new TreeSet<>(Comparator.reverseOrder());
    for (Metric metric : metrics) {
      attributes.add(metric.name().attribute());
      PrometheusName name = PrometheusName.of(metric.name(), metric.kind());
      if (name != null) {
        families.add(code(name.family()) + (name.type().isEmpty() ? "" : " (" + name.type() + ")"));
      }
    }
    String keys = metrics.get(0).keys();
    return row(
        keys.isEmpty() ? "none" : code(keys),
        summarize(attributes),
        describe(metrics.get(0).heading(), metrics.get(0).shortName()),
        families.isEmpty() ? "none" : String.join(", ", families));
  }

  private static String summarize(Set<String> attributes) {
    boolean meter = attributes.containsAll(Set.of("Count", "FifteenMinuteRate"));
    if (attributes.contains("StdDev")) {
      return meter ? "*histogram*, *meter*" : "*histogram*";
    }
    return meter ? "*meter*" : code(attributes);
  }

  /** Lists the families in a scrape, each with the labels of its first series. */
  private String families(String section, String scrape) {
    return Pattern.compile("# TYPE (\\S+) (\\S+)\n(.*)")
        .matcher(scrape)
        .results()
        .filter(family -> !UNIX_ONLY.contains(family.group(1)))
        .map(family ->
            row(
                code(family.group(1)),
                family.group(2),
                code(labels(family.group(3))),
                describe(section, family.group(1))))
        .sorted()
        .collect(
            Collectors.joining("", header("Prometheus name", "Type", "Labels", "Description"), ""));
  }

  private static List<String> labels(String series) {
    return LABEL.matcher(series).results().map(label -> label.group(1)).toList();
  }
}
