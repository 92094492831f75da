package dev.ritsem.broker.metrics;

import dev.ritsem.broker.metrics.MetricTable.Column;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows metrics as JMX beans as Kafka does: {@code domain:type=T,key=value,...} with one attribute
 * per value.
 *
 * <p>If a JVM runs several nodes, the first has Kafka's names; the beans of the others have the
 * additional key {@code node}.
 */
public final class JmxMetrics implements MetricsObserver, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(JmxMetrics.class);

  /** Characters allowed in a name without quotes, as in Kafka. */
  private static final Pattern PLAIN = Pattern.compile("[\\w-%. \t]*");

  /**
   * Keys in Kafka's order; the others follow by name. The rules of JMX exporters find beans by the
   * text of their names, and so by this order.
   */
  private static final List<String> FIRST_KEYS =
      List.of("name", "group", "clientId", "user", "client-id", "request", "topic", "partition");

  private final MBeanServer server;
  private final String node;
  private final Map<ObjectName, Registered> beans = new HashMap<>();
  private final ShownRows<List<ObjectName>> rows = new ShownRows<>();
  private boolean closed;

  private record Registered(MetricsBean bean, ObjectName name) {}

  /**
   * @param node distinguishes this node's beans from those of another node in this JVM
   */
  public JmxMetrics(MBeanServer server, String node) {
    this.server = server;
    this.node = node;
  }

  @Override
  public synchronized void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
    if (closed) {
      return;
    }
    ObjectName wanted = objectName(name, null);
    Registered registered = beans.get(wanted);
    if (registered == null) {
      MetricsBean bean = new MetricsBean();
      ObjectName free = register(bean, name, wanted);
      if (free == null) {
        return;
      }
      registered = new Registered(bean, free);
      beans.put(wanted, registered);
    }
    registered.bean().put(name.attribute(), value);
  }

  @Override
  public synchronized void removed(MetricName name) {
    ObjectName wanted = objectName(name, null);
    Registered registered = beans.get(wanted);
    if (registered != null && registered.bean().remove(name.attribute())) {
      beans.remove(wanted);
      unregister(registered.name());
    }
  }

  @Override
  public synchronized void sampled(List<MetricTable<?>> tables) {
    if (!closed) {
      rows.update(tables, Integer.MAX_VALUE, this::show, names -> names.forEach(this::unregister));
    }
  }

  private <R> List<ObjectName> show(MetricTable<R> table, List<String> key) {
    List<ObjectName> names = new ArrayList<>();
    table
        .beans()
        .forEach((name, columns) -> {
          MetricName row = table.named(name, key);
          ObjectName shown =
              register(new RowBean<>(table, columns, key), row, objectName(row, null));
          if (shown != null) {
            names.add(shown);
          }
        });
    return names;
  }

  /** Removes all beans. */
  @Override
  public synchronized void close() {
    closed = true;
    rows.hideAll(names -> names.forEach(this::unregister));
    beans.values().forEach(registered -> unregister(registered.name()));
    beans.clear();
  }

  /** Returns the name of the registered bean. */
  private @Nullable ObjectName register(ReadOnlyBean bean, MetricName name, ObjectName wanted) {
    ObjectName free = server.isRegistered(wanted) ? objectName(name, node) : wanted;
    try {
      server.registerMBean(bean, free);
      return free;
    } catch (JMException e) {
      log.warn("Metric {} is not available through JMX: {}", free, e.toString());
      return null;
    }
  }

  private void unregister(ObjectName name) {
    try {
      server.unregisterMBean(name);
    } catch (JMException e) {
      log.warn("Metric {} cannot be removed from JMX: {}", name, e.toString());
    }
  }

  private static ObjectName objectName(MetricName name, @Nullable String node) {
    StringBuilder text = new StringBuilder(name.domain()).append(":type=").append(name.type());
    name.tags().entrySet().stream()
        .filter(tag -> !tag.getValue().isEmpty())
        .sorted(Comparator.comparingInt(tag -> position(tag.getKey())))
        .forEach(tag -> append(text, tag.getKey(), tag.getValue()));
    if (node != null) {
      append(text, "node", node);
    }
    try {
      return new ObjectName(text.toString());
    } catch (MalformedObjectNameException e) {
      throw new IllegalArgumentException("invalid MBean name: " + name, e);
    }
  }

  private static int position(String key) {
    int position = FIRST_KEYS.indexOf(key);
    return position < 0 ? FIRST_KEYS.size() : position;
  }

  private static void append(StringBuilder text, String key, String value) {
    text.append(',')
        .append(key)
        .append('=')
        .append(PLAIN.matcher(value).matches() ? value : ObjectName.quote(value));
  }

  /** A bean whose attributes are added and removed one by one. */
  private static final class MetricsBean extends ReadOnlyBean {
    private final Map<String, Supplier<? extends Number>> values = new ConcurrentSkipListMap<>();

    void put(String attribute, Supplier<? extends Number> value) {
      values.put(attribute, value);
    }

    /** Removes an attribute; true if it was the last one. */
    boolean remove(String attribute) {
      values.remove(attribute);
      return values.isEmpty();
    }

    @Override
    Collection<String> attributes() {
      return values.keySet();
    }

    @Override
    @Nullable Number value(String attribute) {
      Supplier<? extends Number> value = values.get(attribute);
      return value == null ? null : value.get();
    }
  }

  /**
   * A bean that reads its attributes from a row of a table; they are 0 after the row was removed.
   */
  private static final class RowBean<R> extends ReadOnlyBean {
    private final MetricTable<R> table;
    private final List<Column<R>> columns;
    private final List<String> key;

    /**
     * @param columns those of this bean; shared by the beans of all rows
     */
    RowBean(MetricTable<R> table, List<Column<R>> columns, List<String> key) {
      this.table = table;
      this.columns = columns;
      this.key = key;
    }

    @Override
    Collection<String> attributes() {
      return columns.stream().map(column -> column.name().attribute()).toList();
    }

    @Override
    @Nullable Number value(String attribute) {
      for (Column<R> column : columns) {
        if (column.name().attribute().equals(attribute)) {
          R row = table.rows().find(key);
          double value = row == null ? 0 : column.value().applyAsDouble(row);
          return column.kind() == MetricsObserver.Kind.COUNT ? (Number) (long) value : value;
        }
      }
      return null;
    }
  }
}
