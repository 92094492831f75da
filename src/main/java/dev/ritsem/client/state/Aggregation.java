package dev.ritsem.client.state;

import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * How the values of a key and window become one result.
 *
 * @param add with early results it must return a new object, because the previous result may still
 *     be on its way downstream
 */
public record Aggregation<K, V, A>(
    State<K, A> state, Supplier<A> initial, BiFunction<A, V, A> add) {
  /** Declares an aggregation. */
  public static <K, V, A> Aggregation<K, V, A> of(
      State<K, A> state, Supplier<A> initial, BiFunction<A, V, A> add) {
    return new Aggregation<>(state, initial, add);
  }
}
