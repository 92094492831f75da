package dev.ritsem.broker.metrics;

import java.util.List;
import java.util.function.Supplier;

/** Shows metrics, through JMX for example. Called by one thread at a time. */
public interface MetricsObserver {
  /** Whether a value only grows. */
  enum Kind {
    COUNT,
    GAUGE
  }

  /**
   * A metric was added.
   *
   * @param value can be read by any thread, does not block
   */
  void added(MetricName name, Kind kind, Supplier<? extends Number> value);

  /** A metric was removed or is about to be replaced. */
  void removed(MetricName name);

  /** Rows may have come and gone since the last sample. */
  default void sampled(List<MetricTable<?>> tables) {}
}
