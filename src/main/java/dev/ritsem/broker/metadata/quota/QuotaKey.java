package dev.ritsem.broker.metadata.quota;

import java.util.Arrays;
import java.util.Optional;

/** What a client quota limits, as Kafka's clients name it. */
public enum QuotaKey {
  /** Bytes per second that clients send in produce requests. */
  PRODUCER_BYTE_RATE("producer_byte_rate", false, Long.MAX_VALUE),
  /** Bytes per second that clients receive in fetch responses. */
  CONSUMER_BYTE_RATE("consumer_byte_rate", false, Long.MAX_VALUE),
  /** Time of the broker's threads; 100 is one thread. */
  REQUEST_PERCENTAGE("request_percentage", false, Double.POSITIVE_INFINITY),
  /** Partitions per second that clients create and delete. */
  CONTROLLER_MUTATION_RATE("controller_mutation_rate", false, Double.POSITIVE_INFINITY),
  /** New connections per second from an address. */
  CONNECTION_CREATION_RATE("connection_creation_rate", true, Integer.MAX_VALUE);

  private final String text;
  private final boolean ofAddress;
  private final double highest;

  QuotaKey(String text, boolean ofAddress, double highest) {
    this.text = text;
    this.ofAddress = ofAddress;
    this.highest = highest;
  }

  /** The quota of this name that addresses may have, or else users and client ids. */
  public static Optional<QuotaKey> of(String text, boolean ofAddress) {
    return Arrays.stream(values())
        .filter(key -> key.text.equals(text) && key.ofAddress == ofAddress)
        .findFirst();
  }

  /** The name on the wire. */
  public String text() {
    return text;
  }

  /** The highest allowed value; infinite if a fraction is allowed too. */
  public double highest() {
    return highest;
  }
}
