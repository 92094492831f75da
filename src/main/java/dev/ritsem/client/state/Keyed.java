package dev.ritsem.client.state;

import java.util.List;
import org.apache.kafka.common.header.Header;

/**
 * An element of a stateful stream. The {@code with} methods keep the other fields, so the timestamp
 * and headers such as {@code traceparent} travel from input to output.
 *
 * @param key null if the record has none, which stateful operators reject
 * @param value null for a tombstone
 * @param timestampMs the event time, in milliseconds since 1970
 */
public record Keyed<K, V>(K key, V value, long timestampMs, List<Header> headers) {
  public Keyed {
    headers = List.copyOf(headers);
  }

  /** Creates a record without headers. */
  public Keyed(K key, V value, long timestampMs) {
    this(key, value, timestampMs, List.of());
  }

  /**
   * Returns a copy with another key. It must pass {@link Topology#repartition} before the next
   * stateful operator.
   */
  public <J> Keyed<J, V> withKey(J other) {
    return new Keyed<>(other, value, timestampMs, headers);
  }

  /** Returns a copy with another value. */
  public <W> Keyed<K, W> withValue(W other) {
    return new Keyed<>(key, other, timestampMs, headers);
  }

  /** Returns a copy with another event time, such as one taken from the value. */
  public Keyed<K, V> withTimestamp(long otherMs) {
    return new Keyed<>(key, value, otherMs, headers);
  }
}
