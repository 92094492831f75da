package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.state.OperatorShape.Kind;
import dev.ritsem.client.internal.state.StateQuery.Page;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Windowed;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.utils.Utils;

/**
 * The asking side of queries. A key is sought where the built-in partitioner puts it. Unless a
 * repartition step guarantees that place, a miss there asks all other tasks.
 *
 * @param tasks delivers a query to its task
 */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public record StateQueries(
    Blueprint blueprint, Function<StateQuery, CompletionStage<byte[]>> tasks, Executor executor) {
  /**
   * The values of a key.
   *
   * @throws IllegalArgumentException if the state is not of one of these kinds
   */
  public <K, S> CompletionStage<List<Windowed<S>>> find(State<K, S> state, Set<Kind> kinds, K key) {
    Objects.requireNonNull(key, "key");
    boolean isPlaced = blueprint.plan().placeOf(operator(state, kinds)).hasBuiltInPlacement();
    StateFormat<K, S> format = blueprint.format(state);
    return SchemaRetries.of(
        () ->
            find(state.name(), Objects.requireNonNull(format.writeKey(key)), isPlaced)
                .thenApply(
                    found -> found.entries().stream().map(one -> valueOf(one, format)).toList()),
        executor);
  }

  private CompletionStage<Page> find(String state, byte[] key, boolean isPlaced) {
    int hash = Utils.toPositive(Utils.murmur2(key));
    int partitions = blueprint.statePartitions(Integer.MAX_VALUE);
    return allPages(new StateQuery(state, hash % partitions, key, null))
        .thenCompose(first -> {
          CompletionStage<Page> found = CompletableFuture.completedFuture(first);
          for (int task = 0;
              task < first.tasks() && !isPlaced && first.entries().isEmpty();
              task++) {
            if (task != first.task()) {
              found =
                  found.thenCombine(
                      allPages(new StateQuery(state, task, key, null)), StateQueries::either);
            }
          }
          return found;
        });
  }

  private static Page either(Page one, Page other) {
    if (!one.entries().isEmpty() && !other.entries().isEmpty()) {
      throw new IllegalStateException(
          "The tasks %s and %s both have state for this key, so the input does not keep each key in one partition. Use Topology.repartition, and a new state name."
              .formatted(one.task(), other.task()));
    }
    return one.entries().isEmpty() ? other : one;
  }

  private CompletionStage<Page> allPages(StateQuery query) {
    return ask(query)
        .thenCompose(page ->
            page.hasMore()
                ? allPages(query.following(page))
                    .thenApply(rest -> {
                      page.entries().addAll(rest.entries());
                      return page;
                    })
                : CompletableFuture.completedFuture(page));
  }

  /** Leaves the thread of the query stage, also with a failure. */
  private CompletionStage<Page> ask(StateQuery query) {
    return tasks
        .apply(query)
        .handleAsync(
            (answer, failure) -> {
              if (failure != null) {
                throw new CompletionException(CompletionCause.of(failure));
              }
              return Page.read(answer);
            },
            executor);
  }

  /**
   * All values, one task after the other.
   *
   * @throws IllegalArgumentException if the state is not of one of these kinds
   */
  public <K, S> Source<Map.Entry<K, Windowed<S>>, NotUsed> scan(
      State<K, S> state, Set<Kind> kinds) {
    StateFormat<K, S> format = blueprint.format(state);
    StateQuery first = new StateQuery(operator(state, kinds).state(), 0, null, null);
    return Source.<Optional<StateQuery>, Page>unfoldAsync(Optional.of(first), this::step)
        .mapAsync(
            1,
            page ->
                SchemaRetries.of(
                    () -> CompletableFuture.completedFuture(entriesOf(page, format)), executor))
        .mapConcat(entries -> entries);
  }

  private CompletionStage<Optional<Pair<Optional<StateQuery>, Page>>> step(
      Optional<StateQuery> next) {
    if (next.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    StateQuery query = next.get();
    return ask(query).thenApply(page -> Optional.of(Pair.create(after(query, page), page)));
  }

  private static Optional<StateQuery> after(StateQuery query, Page page) {
    if (page.hasMore()) {
      return Optional.of(query.following(page));
    }
    return page.task() + 1 < page.tasks()
        ? Optional.of(new StateQuery(query.state(), page.task() + 1, null, null))
        : Optional.empty();
  }

  private static <K, S> List<Map.Entry<K, Windowed<S>>> entriesOf(
      Page page, StateFormat<K, S> format) {
    return page.entries().stream()
        .map(one -> Map.entry(format.readKey(one.getKey().key()), valueOf(one, format)))
        .toList();
  }

  private static <S> Windowed<S> valueOf(
      Map.Entry<StateSlot, byte[]> entry, StateFormat<?, S> format) {
    return entry.getKey().with(format.read(entry.getValue()), /* isClosed= */ false);
  }

  private StageRole.Operator operator(State<?, ?> state, Set<Kind> kinds) {
    StageRole.Operator operator = blueprint.operators().get(state.name());
    if (operator == null || !kinds.contains(operator.shape().kind())) {
      throw new IllegalArgumentException(
          "This query does not apply to the state '%s'. Use get or scan for values, and windows or scanWindows for windows and sessions. The application has: %s"
              .formatted(
                  state.name(),
                  blueprint.operators().values().stream()
                      .map(one -> one.state() + "=" + one.shape().kind())
                      .toList()));
    }
    return operator;
  }
}
