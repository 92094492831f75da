package dev.ritsem.broker.metrics;

/** The quantiles that Kafka shows of a distribution. */
enum Quantile {
  MIN("Min", 0, ""),
  HALF("50thPercentile", 0.5, "0.50"),
  P75("75thPercentile", 0.75, "0.75"),
  P95("95thPercentile", 0.95, "0.95"),
  P98("98thPercentile", 0.98, "0.98"),
  P99("99thPercentile", 0.99, "0.99"),
  P999("999thPercentile", 0.999, "0.999"),
  MAX("Max", 1, "");

  private final String attribute;
  private final double share;
  private final String label;

  Quantile(String attribute, double share, String label) {
    this.attribute = attribute;
    this.share = share;
    this.label = label;
  }

  /** The attribute of a JMX bean. */
  String attribute() {
    return attribute;
  }

  double share() {
    return share;
  }

  /** The value of the label {@code quantile} in Prometheus; empty if it is not shown there. */
  String label() {
    return label;
  }
}
