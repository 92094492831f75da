package dev.ritsem.client.state;

import dev.ritsem.client.serde.JsonSerde;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * The name and the formats of the state of a join of two streams.
 *
 * @param name unique in the application, as for a {@link State}
 */
public record JoinState<K, L, R>(String name, Serde<K> keys, Serde<L> left, Serde<R> right) {
  public JoinState {
    StateArguments.checkName(name);
  }

  /** Declares state with string keys and JSON values. */
  public static <L, R> JoinState<String, L, R> json(String name, Class<L> left, Class<R> right) {
    return new JoinState<>(name, Serdes.String(), JsonSerde.of(left), JsonSerde.of(right));
  }
}
