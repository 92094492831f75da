package dev.ritsem.client.state;

import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.Blueprint.Kind;
import dev.ritsem.client.internal.state.StateQuery;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Read access to the committed state of all instances, like Kafka Streams' interactive queries.
 * Thread-safe.
 *
 * <p>A query waits while the key's task is moving or restoring, and fails with Kafka's {@code
 * TimeoutException} after {@code query.timeout.ms}. An instance that has not yet noticed that it
 * lost a task may answer with older state.
 */
public final class QueryableState {
  private final Blueprint blueprint;
  private final Function<StateQuery, CompletionStage<byte[]>> owner;
  private final Executor executor;

  QueryableState(
      Blueprint blueprint, Function<StateQuery, CompletionStage<byte[]>> owner, Executor executor) {
    this.blueprint = blueprint;
    this.owner = owner;
    this.executor = executor;
  }

  /**
   * Returns the value or table row of a key.
   *
   * @throws IllegalArgumentException if the application has no such state, or the state has windows
   */
  public <K, S> CompletionStage<Optional<S>> get(State<K, S> state, K key) {
    return blueprint
        .query(state, Set.of(Kind.VALUE), key, owner, executor)
        .thenApply(values -> values.stream().findFirst().map(Windowed::result));
  }

  /**
   * Returns the open windows or sessions of a key, oldest first.
   *
   * @throws IllegalArgumentException if the state does not belong to a windowed aggregation of the
   *     application
   */
  public <K, A> CompletionStage<List<Windowed<A>>> windows(State<K, A> state, K key) {
    return blueprint.query(state, Set.of(Kind.WINDOWS, Kind.SESSIONS), key, owner, executor);
  }
}
