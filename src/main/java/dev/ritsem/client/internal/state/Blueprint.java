package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.RunnableGraph;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Windowed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serde;

/**
 * The graphs of an application, and the topics and state that they use. Immutable and thread-safe
 * once sealed.
 */
public final class Blueprint {
  /** How many schemas one batch or query may have to wait for. */
  private static final int SCHEMA_WAITS_MAX = 1_000;

  private final String applicationId;
  private final long idleTimeoutMs;
  private final List<RunnableGraph<?>> graphs = new ArrayList<>();
  private final List<GraphPartStage<?, ?, ?>> stages = new ArrayList<>();
  private final Map<String, Kind> states = new TreeMap<>();
  private final Set<String> inputs = new LinkedHashSet<>();
  private final Set<String> outputs = new TreeSet<>();
  private final Set<String> repartitions = new TreeSet<>();
  private final Set<String> globalTables = new TreeSet<>();
  private boolean isSealed;

  /** What an operator stores for a key. The names are part of the stored state. */
  public enum Kind {
    VALUE,
    WINDOWS,
    SESSIONS,
    JOIN
  }

  public Blueprint(String applicationId, long idleTimeoutMs) {
    this.applicationId = applicationId;
    this.idleTimeoutMs = idleTimeoutMs;
  }

  public void add(RunnableGraph<?> graph) {
    checkOpen();
    graphs.add(graph);
  }

  /** Without a sink for unreadable records, such a record fails the batch. */
  public <K, V> Source<Keyed<K, V>, NotUsed> source(
      Topic<K, V> topic, Optional<Sink<Keyed<byte[], byte[]>, ?>> unreadable) {
    inputs.add(topic.name());
    return Source.<Void>empty()
        .via(
            flow(
                "source of topic " + topic.name(),
                run -> new SourcePart<>(topic, run.batch(), unreadable.isPresent()),
                unreadable.orElse(Sink.ignore())));
  }

  public <K, V> Sink<Keyed<K, V>, NotUsed> sink(Topic<K, V> topic) {
    outputs.add(topic.name());
    return this.<Keyed<K, V>, Void, Void>flow(
            "sink of topic " + topic.name(), run -> run.open(topic), Sink.ignore())
        .to(Sink.ignore());
  }

  public <K, V> Flow<Keyed<K, V>, Keyed<K, V>, NotUsed> repartition(
      String name, Serde<K> keys, Serde<V> values) {
    Topic<K, V> topic =
        new Topic<>("%s-%s-repartition".formatted(applicationId, name), keys, values);
    if (!repartitions.add(topic.name())) {
      throw new IllegalArgumentException("Two repartition steps are named '%s'".formatted(name));
    }
    Flow<Keyed<K, V>, Void, NotUsed> write =
        flow(
            "repartition step '%s'".formatted(name),
            run -> run.openRepartition(topic),
            Sink.ignore());
    return Flow.fromSinkAndSource(write.to(Sink.ignore()), source(topic, Optional.empty()));
  }

  public <K, V, G, T, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> joinGlobal(
      Topic<G, T> table, BiFunction<K, V, G> rowKey, BiFunction<V, Optional<T>, R> joiner) {
    globalTables.add(table.name());
    return flow(
        "join with topic " + table.name(),
        run -> new GlobalJoinPart<>(table, run.globalTable(table.name()), rowKey, joiner),
        Sink.ignore());
  }

  /**
   * Declares an operator.
   *
   * @param window the parameters that must not change while the state exists
   */
  public <K, V, S, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> operator(
      State<K, S> state,
      Kind kind,
      List<Duration> window,
      Function<KeyedState<K, S>, KeyedOperator<K, V, S, R>> create,
      Sink<Keyed<K, V>, ?> late) {
    if (kind != Kind.VALUE && state.timeToLive().isPresent()) {
      throw new IllegalArgumentException(
          "The state '%s' cannot have a time to live, because its windows are deleted when they close"
              .formatted(state.name()));
    }
    if (states.putIfAbsent(state.name(), kind) != null) {
      throw new IllegalArgumentException(
          "Two operators use the state name '%s'".formatted(state.name()));
    }
    String definition = kind.name() + window;
    return flow(
        "operator '%s'".formatted(state.name()),
        run -> create.apply(run.open(state, definition)),
        late);
  }

  private <I, O, D> Flow<I, O, NotUsed> flow(
      String description, Function<GraphRun, GraphPart<I, O, D>> part, Sink<D, ?> diverted) {
    checkOpen();
    GraphPartStage<I, O, D> stage = new GraphPartStage<>(description, part);
    stages.add(stage);
    return stage.divertingTo(diverted);
  }

  private void checkOpen() {
    if (isSealed) {
      throw new IllegalStateException("A Topology cannot change once its application has started");
    }
  }

  /** Ends the declarations. */
  public void seal() {
    isSealed = true;
    if (graphs.isEmpty() || repartitions.containsAll(inputs)) {
      throw new IllegalArgumentException(
          "The application is empty. Build a graph from Topology.source and pass it to Topology.add.");
    }
  }

  public ApplicationTopics topics() {
    return new ApplicationTopics(
        applicationId, List.copyOf(inputs), outputs, repartitions, globalTables);
  }

  long idleTimeoutMs() {
    return idleTimeoutMs;
  }

  /** The topic name that a state's serdes see, from which registry serdes derive their subject. */
  <K, S> Topic<K, S> format(State<K, S> state) {
    return new Topic<>(applicationId + "-" + state.name(), state.keys(), state.values());
  }

  /** Runs the graphs for a batch. Nothing is changed until the caller commits the result. */
  public CompletionStage<BatchResult> run(
      TaskBatch batch,
      Map<String, Store> tables,
      Attributes attributes,
      Materializer materializer) {
    return withSchemas(
        () -> new GraphRun(this, batch, tables).start(graphs, stages, attributes, materializer),
        materializer.executionContext());
  }

  /**
   * Asks for the values of a key.
   *
   * @throws IllegalArgumentException if the state is not of one of these kinds
   */
  public <K, S> CompletionStage<List<Windowed<S>>> query(
      State<K, S> state,
      Set<Kind> kinds,
      K key,
      Function<StateQuery, CompletionStage<byte[]>> owner,
      Executor executor) {
    Objects.requireNonNull(key, "key");
    if (!states.containsKey(state.name()) || !kinds.contains(states.get(state.name()))) {
      throw new IllegalArgumentException(
          "This query does not apply to the state '%s'. Use get for a value, and windows for windows and sessions. The application has: %s"
              .formatted(state.name(), states));
    }
    Topic<K, S> format = format(state);
    return withSchemas(
        () ->
            owner
                .apply(
                    new StateQuery(
                        state.name(), format.keys().serializer().serialize(format.name(), key)))
                .handleAsync(
                    (answer, failure) -> {
                      if (failure != null) {
                        throw new CompletionException(CompletionCause.of(failure));
                      }
                      return StateQuery.read(answer, format);
                    },
                    executor),
        executor);
  }

  /** Repeats an attempt whenever a serde has had to fetch a schema. */
  public static <T> CompletionStage<T> withSchemas(
      Supplier<CompletionStage<T>> attempt, Executor executor) {
    return withSchemas(attempt, SCHEMA_WAITS_MAX, executor);
  }

  private static <T> CompletionStage<T> withSchemas(
      Supplier<CompletionStage<T>> attempt, int waitsLeft, Executor executor) {
    return CompletableFuture.completedFuture(attempt)
        .thenCompose(Supplier::get)
        .exceptionallyCompose(
            failure ->
                CompletionCause.of(failure) instanceof SchemaPendingException pending
                        && waitsLeft > 0
                    ? pending
                        .ready()
                        .thenComposeAsync(
                            ready -> withSchemas(attempt, waitsLeft - 1, executor), executor)
                    : CompletableFuture.failedFuture(failure));
  }
}
