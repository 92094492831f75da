package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.broker.metrics.Meter;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;

/** Event rates of this broker's transaction coordinators. Thread-safe. */
public final class TransactionMeters {
  private static final MetricName NAME =
      MetricName.of("kafka.server", "transaction-coordinator-metrics", "");

  private final Meter commits;
  private final Meter aborts;
  private final Meter timeouts;

  public TransactionMeters(Metrics metrics) {
    this.commits = meter(metrics, "transaction-commit");
    this.aborts = meter(metrics, "transaction-abort");
    this.timeouts = meter(metrics, "transaction-timeout");
  }

  private static Meter meter(Metrics metrics, String name) {
    return metrics.meter(NAME.attribute(name + "-count"), NAME.attribute(name + "-rate"));
  }

  /** A transaction's decision was logged. */
  void ended(boolean committed) {
    (committed ? commits : aborts).mark();
  }

  /** A transaction timed out. */
  void timedOut() {
    timeouts.mark();
  }
}
