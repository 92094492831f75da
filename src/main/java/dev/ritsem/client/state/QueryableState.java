package dev.ritsem.client.state;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.OperatorShape.Kind;
import dev.ritsem.client.internal.state.StateQueries;
import dev.ritsem.client.internal.state.StateQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Read access to the committed state of all instances, like Kafka Streams' interactive queries.
 * Thread-safe.
 *
 * <p>A query waits while a task that it needs is moving or restoring, and fails with Kafka's {@code
 * TimeoutException} after {@code query.timeout.ms}. An instance that has not yet noticed that it
 * lost a task may answer with older state.
 */
public final class QueryableState {
  private final StateQueries reader;

  QueryableState(
      Blueprint blueprint, Function<StateQuery, CompletionStage<byte[]>> tasks, Executor executor) {
    this.reader = new StateQueries(blueprint, tasks, executor);
  }

  /**
   * Returns the value or table row of a key.
   *
   * @throws IllegalArgumentException if the application has no such state, or the state has windows
   */
  public <K, S> CompletionStage<Optional<S>> get(State<K, S> state, K key) {
    return reader
        .find(state, Set.of(Kind.VALUE), key)
        .thenApply(values -> values.stream().findFirst().map(Windowed::result));
  }

  /**
   * Returns the open windows or sessions of a key, oldest first.
   *
   * @throws IllegalArgumentException if the state does not belong to a windowed aggregation of the
   *     application
   */
  public <K, A> CompletionStage<List<Windowed<A>>> windows(State<K, A> state, K key) {
    return reader.find(state, Set.of(Kind.WINDOWS, Kind.SESSIONS), key);
  }

  /**
   * Emits all values or table rows, in no particular order. It reads them page by page while the
   * application runs, so it is no snapshot: it emits each key at most once, and every key that
   * exists all the time.
   *
   * @throws IllegalArgumentException as for {@link #get}
   */
  public <K, S> Source<Map.Entry<K, S>, NotUsed> scan(State<K, S> state) {
    return reader
        .scan(state, Set.of(Kind.VALUE))
        .map(entry -> Map.entry(entry.getKey(), entry.getValue().result()));
  }

  /**
   * Emits the open windows or sessions of all keys, like {@link #scan}.
   *
   * @throws IllegalArgumentException as for {@link #windows}
   */
  public <K, A> Source<Map.Entry<K, Windowed<A>>, NotUsed> scanWindows(State<K, A> state) {
    return reader.scan(state, Set.of(Kind.WINDOWS, Kind.SESSIONS));
  }
}
