package dev.ritsem.broker.server.quota;

import dev.ritsem.broker.metadata.quota.QuotaKey;

/** The kinds of request quotas, with the names of Kafka's metrics. */
public enum QuotaType {
  PRODUCE("Produce", QuotaKey.PRODUCER_BYTE_RATE, "byte-rate"),
  FETCH("Fetch", QuotaKey.CONSUMER_BYTE_RATE, "byte-rate"),
  REQUEST("Request", QuotaKey.REQUEST_PERCENTAGE, "request-time"),
  /** The controller decides about it; brokers only make the client wait. */
  CONTROLLER_MUTATION("ControllerMutation", QuotaKey.CONTROLLER_MUTATION_RATE, "");

  private final String text;
  private final QuotaKey key;
  private final String rateName;

  QuotaType(String text, QuotaKey key, String rateName) {
    this.text = text;
    this.key = key;
    this.rateName = rateName;
  }

  String text() {
    return text;
  }

  QuotaKey key() {
    return key;
  }

  /** The attribute with the rate; empty if this broker does not measure it. */
  String rateName() {
    return rateName;
  }
}
