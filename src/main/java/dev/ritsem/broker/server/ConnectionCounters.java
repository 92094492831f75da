package dev.ritsem.broker.server;

import dev.ritsem.broker.metrics.RateMeter;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts what happens to the connections of one listener on one event loop. Thread-safe. */
final class ConnectionCounters {
  /** The counted events, with the names that Kafka gives them. */
  enum Event {
    CREATED("connection-creation"),
    CLOSED("connection-close"),
    /** By SASL or a TLS handshake; once for each connection. */
    AUTHENTICATED("successful-authentication"),
    NOT_AUTHENTICATED("failed-authentication");

    private final String metric;

    Event(String metric) {
      this.metric = metric;
    }

    String metric() {
      return metric;
    }
  }

  private final Map<Event, LongAdder> counts = new EnumMap<>(Event.class);
  private final Map<Event, RateMeter> meters = new EnumMap<>(Event.class);

  ConnectionCounters() {
    for (Event event : Event.values()) {
      LongAdder count = new LongAdder();
      counts.put(event, count);
      meters.put(event, new RateMeter(count::sum));
    }
  }

  void count(Event event) {
    Objects.requireNonNull(counts.get(event)).increment();
  }

  RateMeter meter(Event event) {
    return Objects.requireNonNull(meters.get(event));
  }

  void sample(long nanoTime) {
    meters.values().forEach(meter -> meter.sample(nanoTime));
  }
}
