package dev.ritsem.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Shows metrics in a Micrometer registry, as {@code domain.type.attribute} with the same tags. */
public final class MicrometerMetrics implements MetricsObserver, AutoCloseable {
  /** A registry needs some kilobytes for each row of a table. */
  static final int ROWS_MAX = 1_000;

  private final MeterRegistry registry;
  private final Map<MetricName, Meter> meters = new HashMap<>();
  private final TableValues rows = new TableValues(ROWS_MAX, this);

  public MicrometerMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public synchronized void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
    String text = String.join(".", name.domain(), name.type(), name.attribute());
    List<Tag> tags =
        name.tags().entrySet().stream().map(tag -> Tag.of(tag.getKey(), tag.getValue())).toList();
    meters.put(
        name,
        switch (kind) {
          case COUNT ->
              FunctionCounter.builder(text, value, supplier -> supplier.get().doubleValue())
                  .tags(tags)
                  .register(registry);
          // By default Micrometer holds the gauge's object by a weak reference.
          case GAUGE ->
              Gauge.builder(text, () -> value.get())
                  .tags(tags)
                  .strongReference(true)
                  .register(registry);
        });
  }

  @Override
  public synchronized void removed(MetricName name) {
    Meter meter = meters.remove(name);
    if (meter != null) {
      registry.remove(meter);
    }
  }

  @Override
  public synchronized void sampled(List<MetricTable<?>> tables) {
    rows.update(tables);
  }

  /** Takes everything out of the registry again. */
  @Override
  public synchronized void close() {
    rows.clear();
    meters.values().forEach(registry::remove);
    meters.clear();
  }
}
