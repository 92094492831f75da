package dev.ritsem.client.state;

import dev.ritsem.client.serde.JsonSerde;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * The name and the formats of an operator's state, like a state store in Kafka Streams.
 *
 * @param name unique in the application; an operator that is renamed starts with empty state
 * @param values a {@link JsonSerde} is used {@linkplain JsonSerde#strict strictly}
 * @param timeToLive how long a value is kept after its last update, in stream time; empty to keep
 *     it forever
 */
public record State<K, S>(
    String name, Serde<K> keys, Serde<S> values, Optional<Duration> timeToLive) {
  public State {
    StateArguments.checkName(name);
    timeToLive.ifPresent(time -> StateArguments.checkDuration("time to live", time, 1));
  }

  /** Declares state that does not expire. */
  public State(String name, Serde<K> keys, Serde<S> values) {
    this(name, keys, values, Optional.empty());
  }

  /** Declares state with string keys and JSON values. */
  public static <S> State<String, S> json(String name, Class<S> type) {
    return new State<>(name, Serdes.String(), JsonSerde.of(type));
  }

  /**
   * Returns a copy whose values expire. A changed time applies to each value from its next update.
   * Not for windows.
   */
  public State<K, S> withTimeToLive(Duration time) {
    return new State<>(name, keys, values, Optional.of(time));
  }
}
