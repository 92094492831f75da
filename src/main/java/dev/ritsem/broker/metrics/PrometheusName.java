package dev.ritsem.broker.metrics;

import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a metric is called in Prometheus. The names are those that the rules of Strimzi's JMX
 * exporter make of Kafka's beans, so that the usual dashboards and alerts find them.
 *
 * @param family the name without labels
 * @param type counter, gauge or summary
 * @param labels of all series of the metric; empty, or ends with a comma
 */
record PrometheusName(String family, String type, String labels) {
  private static final String PER_SECOND = "PerSec";
  private static final String PERCENT = "Percent";

  /** Null for attributes that Prometheus computes itself, such as rates. */
  static @Nullable PrometheusName of(MetricName name, Kind kind) {
    String bean = name.tags().get("name");
    String prefix = plain(name.domain()) + "_" + LetterCase.lower(plain(name.type())) + "_";
    String labels = labels(name.tags());
    String type = typeOf(kind);
    if (bean == null) {
      return new PrometheusName(
          name.attribute().isEmpty()
              ? prefix.substring(0, prefix.length() - 1)
              : prefix + LetterCase.lower(plain(name.attribute())),
          type,
          labels);
    }
    boolean meter = bean.endsWith(PER_SECOND);
    boolean share = bean.endsWith(PERCENT);
    String noun = meter ? without(bean, PER_SECOND) : share ? without(bean, PERCENT) : bean;
    String family = prefix + LetterCase.lower(plain(noun)) + (share ? "_percent" : "");
    return switch (name.attribute()) {
      case "Value" -> new PrometheusName(family, type, labels);
      case "Count" ->
          meter
              ? new PrometheusName(family + "_total", type, labels)
              : new PrometheusName(family + "_count", "", labels);
      case "MeanRate" -> share ? new PrometheusName(family, type, labels) : null;
      // Kafbat UI reads the traffic of brokers and topics from these.
      case "FifteenMinuteRate" ->
          bean.equals("BytesInPerSec") || bean.equals("BytesOutPerSec")
              ? new PrometheusName(
                  plain(name.domain()) + "_" + name.type() + "_FifteenMinuteRate",
                  type,
                  label("name", bean) + labels)
              : null;
      default -> ofQuantile(name.attribute(), family, labels);
    };
  }

  private static @Nullable PrometheusName ofQuantile(
      String attribute, String family, String labels) {
    for (Quantile quantile : Quantile.values()) {
      if (quantile.attribute().equals(attribute) && !quantile.label().isEmpty()) {
        return new PrometheusName(family, "summary", label("quantile", quantile.label()) + labels);
      }
    }
    return null;
  }

  private static String without(String name, String suffix) {
    return name.substring(0, name.length() - suffix.length());
  }

  static String typeOf(Kind kind) {
    return kind == Kind.COUNT ? "counter" : "gauge";
  }

  static String labels(Map<String, String> tags) {
    StringBuilder labels = new StringBuilder();
    tags.forEach((key, value) -> {
      if (!key.equals("name")) {
        addLabel(labels, key, value);
      }
    });
    return labels.toString();
  }

  private static String label(String key, String value) {
    StringBuilder label = new StringBuilder();
    addLabel(label, key, value);
    return label.toString();
  }

  /** Appends a label and a comma. */
  static void addLabel(StringBuilder labels, String key, String value) {
    labels
        .append(plain(key))
        .append("=\"")
        .append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
        .append("\",");
  }

  private static String plain(String name) {
    return name.replace('.', '_').replace('-', '_');
  }
}
