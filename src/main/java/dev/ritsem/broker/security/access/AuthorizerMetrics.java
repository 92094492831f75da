package dev.ritsem.broker.security.access;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * The metrics of an authorizer plugin (KIP-877), as JMX beans in the domain of Kafka's brokers.
 * Loading this class needs kafka-clients 4.1, so only nodes with such a plugin do.
 */
final class AuthorizerMetrics {
  private AuthorizerMetrics() {}

  static void offerTo(Authorizer plugin, String name) {
    if (plugin instanceof Monitorable monitorable) {
      Metrics registry =
          new Metrics(
              new MetricConfig(),
              List.of(new JmxReporter()),
              Time.SYSTEM,
              new KafkaMetricsContext("kafka.server"));
      monitorable.withPluginMetrics(new PluginMetricsImpl(registry, Map.of("class", name)));
    }
  }
}
