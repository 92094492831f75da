package dev.ritsem.broker.metrics;

import dev.ritsem.base.limit.ListOrder;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The name of a metric, in the parts of Kafka's metric names: in JMX the first three are the name
 * of a bean and the last one is its attribute.
 *
 * @param domain for example {@code kafka.coordinator.group}
 * @param type a noun for the measured subject
 * @param tags distinguish metrics of one type, in order of the keys
 * @param attribute distinguishes values that belong together
 */
public record MetricName(String domain, String type, Map<String, String> tags, String attribute)
    implements Comparable<MetricName> {
  /** Keeps hash tables fast if clients choose tags with equal hashes. */
  private static final Comparator<MetricName> ORDER =
      Comparator.comparing(MetricName::domain)
          .thenComparing(MetricName::type)
          .thenComparing(name -> name.attribute())
          .thenComparing(name -> name.tags().values(), ListOrder::compare)
          .thenComparing(name -> name.tags().keySet(), ListOrder::compare);

  public MetricName {
    tags = Collections.unmodifiableMap(new TreeMap<>(tags));
  }

  public static MetricName of(String domain, String type, String attribute) {
    return new MetricName(domain, type, Map.of(), attribute);
  }

  /** The same with one more tag. */
  public MetricName tagged(String key, String value) {
    Map<String, String> more = new TreeMap<>(tags);
    more.put(key, value);
    return new MetricName(domain, type, more, attribute);
  }

  /** This name with another attribute. */
  public MetricName attribute(String name) {
    return new MetricName(domain, type, tags, name);
  }

  @Override
  public int compareTo(MetricName other) {
    return ORDER.compare(this, other);
  }
}
