package dev.ritsem.broker.metrics;

import java.util.List;

/** Metrics of one part of a node, whose number changes at run time, such as those of each group. */
public interface MetricsSource {
  /** The source's tables; always the same ones. */
  default List<MetricTable<?>> tables() {
    return List.of();
  }

  /** Brings the metrics up to date, every few seconds; does not block. */
  default void sample() {}

  /** Removes the metrics, also those of a sample in progress. */
  default void close() {}
}
