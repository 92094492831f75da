package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The names are those that Strimzi's rules for the JMX exporter give Kafka's beans. */
class PrometheusTextTest {
  private static final RateMeter METER = new RateMeter(() -> 12);

  private final Metrics metrics = new Metrics();

  @Test
  void namesValuesAsTheRulesDo() {
    metrics.gauge(
        MetricName.of("kafka.server", "ReplicaManager", "Value").tagged("name", "LeaderCount"),
        () -> 3);
    metrics.gauge(
        MetricName.of("kafka.server", "KafkaRequestHandlerPool", "MeanRate")
            .tagged("name", "RequestHandlerAvgIdlePercent"),
        () -> 0.25);
    metrics.gauge(
        MetricName.of("kafka.server", "Produce", "byte-rate").tagged("client-id", "a\"b\\c"),
        () -> 2e300);
    metrics.gauge(MetricName.of("d", "without", "value"), () -> Double.NaN);

    assertThat(PrometheusText.of(metrics, PrometheusText.EVERYTHING).toString())
        .isEqualTo(
            """
            # TYPE kafka_server_replicamanager_leadercount gauge
            kafka_server_replicamanager_leadercount 3
            # TYPE kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent gauge
            kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.25
            # TYPE kafka_server_produce_byte_rate gauge
            kafka_server_produce_byte_rate{client_id="a\\"b\\\\c"} 2.0E300
            """);
  }

  @Test
  void seriesOfANameAreTogetherEvenFromTwoTables() {
    MetricName bytesIn =
        MetricName.of("kafka.server", "BrokerTopicMetrics", "").tagged("name", "BytesInPerSec");
    MetricTable<RateMeter> all = MetricTable.ofOne(METER).meter(bytesIn, meter -> meter);
    MetricTable<String> topics =
        new MetricTable<>(
                List.of("topic"), MetricTable.Rows.searching(() -> List.of("a", "b"), List::of))
            .meter(bytesIn, topic -> METER);

    assertThat(new PrometheusText(PrometheusText.EVERYTHING).add(all).add(topics).toString())
        .isEqualTo(
            """
            # TYPE kafka_server_brokertopicmetrics_bytesin_total counter
            kafka_server_brokertopicmetrics_bytesin_total 12
            kafka_server_brokertopicmetrics_bytesin_total{topic="a"} 12
            kafka_server_brokertopicmetrics_bytesin_total{topic="b"} 12
            # TYPE kafka_server_BrokerTopicMetrics_FifteenMinuteRate gauge
            kafka_server_BrokerTopicMetrics_FifteenMinuteRate{name="BytesInPerSec"} 0
            kafka_server_BrokerTopicMetrics_FifteenMinuteRate{name="BytesInPerSec",topic="a"} 0
            kafka_server_BrokerTopicMetrics_FifteenMinuteRate{name="BytesInPerSec",topic="b"} 0
            """);
  }

  @Test
  void aMetricThatCannotBeReadIsLeftOut() {
    metrics.gauge(MetricName.of("d", "first", "value"), () -> 1);
    metrics.gauge(
        MetricName.of("d", "failing", "value"),
        () -> {
          throw new IllegalStateException("its subject is gone");
        });
    metrics.gauge(MetricName.of("d", "last", "value"), () -> 2);

    assertThat(PrometheusText.of(metrics, PrometheusText.EVERYTHING).toString())
        .contains("d_first_value 1\n", "d_last_value 2\n")
        .doesNotContain("failing");
  }

  @Test
  void showsTheProcess() {
    assertThat(PrometheusText.ofNode(new Metrics(), PrometheusText.EVERYTHING).toString())
        .contains("\njvm_threads_deadlocked 0\n");
  }

  @Test
  void aLongTextHasPartsOfABoundedSize() {
    List<String> names = IntStream.range(0, 10_000).mapToObj(i -> "topic-" + i).toList();
    MetricTable<String> topics =
        new MetricTable<>(
                List.of("topic"), MetricTable.Rows.searching(() -> names, name -> List.of(name)))
            .add(
                MetricName.of("d", "without", "value"), MetricsObserver.Kind.GAUGE, n -> Double.NaN)
            .add(MetricName.of("d", "name", "length"), MetricsObserver.Kind.GAUGE, String::length);
    PrometheusText text = new PrometheusText(PrometheusText.EVERYTHING).add(topics).add(topics);

    List<String> parts = new ArrayList<>();
    text.parts().forEachRemaining(parts::add);

    assertThat(parts).hasSizeGreaterThan(1).allMatch(part -> part.length() < 400_000);
    List<String> lines = String.join("", parts).lines().toList();
    assertThat(lines).hasSize(1 + 2 * names.size()).startsWith("# TYPE d_name_length gauge");
    assertThat(lines.subList(1, lines.size())).allMatch(line -> line.startsWith("d_name_length{"));
  }

  @Test
  void wideLinesDoNotMakeAPartLarger() {
    List<String> wide = Collections.nCopies(2_000, "€".repeat(255));
    List<String> parts = new ArrayList<>();

    new PrometheusText(PrometheusText.EVERYTHING)
        .add(groups(wide))
        .parts()
        .forEachRemaining(parts::add);

    assertThat(parts.stream().map(part -> part.getBytes(StandardCharsets.UTF_8).length))
        .allMatch(bytes -> bytes < 200_000);
    assertThat(String.join("", parts).lines().count()).isEqualTo(1 + wide.size());
  }

  @Test
  void showsAHistogramAsASummary() {
    Histogram histogram = new Histogram(1);
    histogram.newRecorder().record(5);
    String text =
        new PrometheusText(PrometheusText.EVERYTHING)
            .add(
                MetricTable.ofOne(histogram)
                    .histogram(
                        MetricName.of("kafka.network", "RequestMetrics", "")
                            .tagged("name", "TotalTimeMs")
                            .tagged("request", "Fetch"),
                        itself -> itself))
            .toString();
    assertThat(text)
        .startsWith("# TYPE kafka_network_requestmetrics_totaltimems summary\n")
        .contains(
            "kafka_network_requestmetrics_totaltimems{quantile=\"0.50\",request=\"Fetch\"} 5\n")
        .endsWith("kafka_network_requestmetrics_totaltimems_count{request=\"Fetch\"} 1\n");
  }

  @Test
  void aTextHoldsNoCopyOfTheLabelsOfItsRows() {
    MetricTable<String> table = groups(Collections.nCopies(100_000, "x".repeat(255)));
    PrometheusText text = new PrometheusText(PrometheusText.EVERYTHING);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    text.add(table);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000 * 255);
  }

  @Test
  void aTextHoldsNoCopyOfTheLabelsOfSingleValues() {
    Map<String, String> labels = Map.of("a", "\"".repeat(5_000));
    PrometheusText text = new PrometheusText(PrometheusText.EVERYTHING);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    for (int i = 0; i < 1_000; i++) {
      text.add(
          "f",
          MetricsObserver.Kind.GAUGE,
          () -> new PrometheusText.Sample(MetricsObserver.Kind.GAUGE, labels, 1));
    }

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1_000 * 5_000);
    assertThat(text.parts().next())
        .startsWith("# TYPE f gauge\nf{a=\"" + "\\\"".repeat(5_000) + "\"} 1\n");
  }

  @Test
  void groupsWithVeryLongIdsAreLeftOut() {
    assertThat(
            new PrometheusText(PrometheusText.EVERYTHING)
                .add(groups(List.of("a", "x".repeat(256))))
                .toString())
        .contains("group=\"a\"")
        .doesNotContain("xxx");
  }

  private static MetricTable<String> groups(List<String> ids) {
    return new MetricTable<>(List.of("group"), MetricTable.Rows.searching(() -> ids, List::of))
        .gauge(MetricName.of("d", "t", ""), id -> 1);
  }
}
