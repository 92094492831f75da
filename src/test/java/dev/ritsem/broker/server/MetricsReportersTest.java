package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Patience;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pre-merge")
class MetricsReportersTest {
  private static final MetricName SIZE = MetricName.of("kafka.server", "Example", "Size");

  private final Metrics metrics = new Metrics();

  private static Settings settings(String id, Class<?>... classes) {
    StringBuilder names = new StringBuilder("org.apache.kafka.common.metrics.JmxReporter");
    for (Class<?> one : classes) {
      names.append(',').append(one.getName());
    }
    SettingsCatalogue catalogue =
        new SettingsCatalogue(
            List.of(new SettingsCatalogue.Section("", "", List.of(MetricsReporters.CLASSES))));
    return new SettingsLoader(catalogue)
        .assignment("metric.reporters=" + names)
        .assignment(RecordingReporter.ID + "=" + id)
        .assignment("metrics.context.site=north")
        .load()
        .settings();
  }

  private MetricsReporters started(Settings settings) {
    MetricsReporters reporters = new MetricsReporters(settings);
    reporters.start(settings, 7, "broker", "the-cluster");
    metrics.observe(reporters);
    return reporters;
  }

  @Test
  void aReporterHasTheMetricsOfTheNode() throws Exception {
    metrics.gauge(SIZE, () -> 5);
    MetricsReporters reporters = started(settings("one", RecordingReporter.class));

    RecordingReporter reporter = RecordingReporter.of("one");
    assertThat(reporter.valueOf("Example:Size{}")).isEqualTo(5);
    assertThat(reporter.labels)
        .containsEntry("kafka.cluster.id", "the-cluster")
        .containsEntry("kafka.node.id", "7")
        .containsEntry("site", "north")
        .containsEntry("_namespace", "kafka.server");

    metrics.gauge(SIZE.tagged("topic", "rides"), () -> 1);
    metrics.remove(SIZE);
    metrics.sample(0);
    Patience.await(
        "the changes", () -> reporter.metrics.keySet().equals(Set.of("Example:Size{topic=rides}")));

    reporters.close().toCompletableFuture().get(20, TimeUnit.SECONDS);
    assertThat(reporter.closed.getCount()).isZero();
  }

  @Test
  void reportersThatBlockOrFailDisturbNobody() throws Exception {
    metrics.gauge(SIZE, () -> 5);
    MetricsReporters reporters =
        started(
            settings(
                "several",
                RecordingReporter.Failing.class,
                RecordingReporter.Blocked.class,
                RecordingReporter.class));
    for (int i = 0; i < 100; i++) {
      metrics.sample(i);
    }

    assertThat(RecordingReporter.of("several").valueOf("Example:Size{}")).isEqualTo(5);
    reporters.close().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void aMissingClassIsNamed() {
    SettingsLoader loader =
        new SettingsLoader(
            new SettingsCatalogue(
                List.of(new SettingsCatalogue.Section("", "", List.of(MetricsReporters.CLASSES)))));
    Settings settings = loader.assignment("metric.reporters=com.example.Gone").load().settings();

    assertThatThrownBy(() -> new MetricsReporters(settings))
        .isInstanceOf(SettingsException.class)
        .hasMessageContainingAll("metric.reporters", "com.example.Gone", "CLASSPATH");
  }
}
