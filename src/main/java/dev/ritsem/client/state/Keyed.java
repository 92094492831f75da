package dev.ritsem.client.state;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * An element of a stateful stream. The {@code with} methods keep the other fields, so the timestamp
 * and headers such as {@code traceparent} travel from input to output. Stateful operators and
 * repartition steps accept only elements that were derived in this way.
 *
 * @param key null if the record has none, which stateful operators reject
 * @param value null for a tombstone
 * @param timestampMs the event time, in milliseconds since 1970
 * @param origin null for an element that no source or operator has emitted; not compared
 */
public record Keyed<K, V>(
    K key, V value, long timestampMs, List<Header> headers, @Nullable Provenance origin) {
  public Keyed {
    headers = List.copyOf(headers);
  }

  /** Creates a record for a sink or a test. */
  public Keyed(K key, V value, long timestampMs, List<Header> headers) {
    this(key, value, timestampMs, headers, null);
  }

  /** Creates a record without headers, for a sink or a test. */
  public Keyed(K key, V value, long timestampMs) {
    this(key, value, timestampMs, List.of());
  }

  /**
   * Returns a copy with another key. It must pass {@link Topology#repartition} before the next
   * stateful operator.
   */
  public <J> Keyed<J, V> withKey(J other) {
    return new Keyed<>(other, value, timestampMs, headers, origin);
  }

  /** Returns a copy with another value. */
  public <W> Keyed<K, W> withValue(W other) {
    return new Keyed<>(key, other, timestampMs, headers, origin);
  }

  /** Returns a copy whose value is computed from this one. */
  public <W> Keyed<K, W> mapValue(Function<? super V, ? extends W> mapper) {
    return withValue(mapper.apply(value));
  }

  /** Returns a copy with other headers. */
  public Keyed<K, V> withHeaders(List<Header> others) {
    return new Keyed<>(key, value, timestampMs, others, origin);
  }

  /**
   * Returns a copy with another timestamp, for a sink. Event time is set at the source: see {@link
   * Topic#withEventTime}.
   */
  public Keyed<K, V> withTimestamp(long otherMs) {
    return new Keyed<>(key, value, otherMs, headers, origin);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Keyed<?, ?> that
        && Objects.equals(key, that.key)
        && Objects.equals(value, that.value)
        && timestampMs == that.timestampMs
        && headers.equals(that.headers);
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, value, timestampMs, headers);
  }
}
