package dev.ritsem.client.state;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.RunnableGraph;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.diagnostics.ApplicationGroup;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.GraphPlan;
import dev.ritsem.client.internal.state.JoinSide;
import dev.ritsem.client.internal.state.OperatorShape;
import dev.ritsem.client.internal.state.OperatorShape.Kind;
import dev.ritsem.client.internal.state.ProcessOperator;
import dev.ritsem.client.internal.state.SessionOperator;
import dev.ritsem.client.internal.state.StreamJoinOperator;
import dev.ritsem.client.internal.state.TimeWindowOperator;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * The factory of an application's sources, flows and sinks, like Kafka Streams' {@code
 * StreamsBuilder}. They compose with Akka's own operators.
 *
 * <p>The graph is materialized once per partition and transaction. Akka's stateful operators, such
 * as {@code scan} and {@code throttle}, would start afresh each time, and are rejected. Your
 * functions run on several threads, and run again for the same record if its batch is repeated.
 *
 * <p>Windows, timers and expiry follow <em>stream time</em>: the event time that all inputs of an
 * operator have reached, in all tasks that feed it. An input without records for {@code
 * idle.timeout.ms} follows the others. If all are idle, stream time advances with the clock.
 */
public final class Topology {
  private final String applicationId;
  private final Blueprint blueprint;

  private Topology(String applicationId, Blueprint blueprint) {
    this.applicationId = applicationId;
    this.blueprint = blueprint;
  }

  static Blueprint build(StateSettings settings, Consumer<Topology> application) {
    Blueprint blueprint =
        new Blueprint(settings.applicationId(), settings.get(StateKeys.STATE_PARTITIONS));
    application.accept(new Topology(settings.applicationId(), blueprint));
    blueprint.seal();
    return blueprint;
  }

  /**
   * Adds a graph to the application. A transaction commits when every {@link #sink} has completed,
   * and also the graph's materialized value if that is a {@link CompletionStage}. It does not wait
   * for any other sink.
   *
   * @throws IllegalArgumentException if the graph has one of Akka's stateful operators
   */
  public void add(RunnableGraph<?> graph) {
    blueprint.add(graph);
  }

  /**
   * Lets the application continue when a function throws for a record, or an operator rejects it,
   * for example for a null key. Such a record has no effect on any state or output. Without this
   * call, it stops the instance with an error that names it.
   *
   * @param failed receives the input records as they were read, with the headers of {@link
   *     DeadLetters}
   * @throws IllegalArgumentException if the application has such a sink already
   */
  public void divertFailures(Sink<Keyed<byte[], byte[]>, ?> failed) {
    blueprint.divertFailures(failed);
  }

  /** The committed records of a topic. A record that cannot be deserialized stops the instance. */
  public <K, V> Source<Keyed<K, V>, NotUsed> source(Topic<K, V> topic) {
    return blueprint.source(checked(topic), Optional.empty());
  }

  /**
   * The committed records of a topic.
   *
   * @param unreadable receives the records that cannot be deserialized, with the headers of {@link
   *     DeadLetters}
   */
  public <K, V> Source<Keyed<K, V>, NotUsed> source(
      Topic<K, V> topic, Sink<Keyed<byte[], byte[]>, ?> unreadable) {
    return blueprint.source(checked(topic), Optional.of(unreadable));
  }

  /** A reset of the application would delete such a topic. */
  private <K, V> Topic<K, V> checked(Topic<K, V> source) {
    if (ApplicationGroup.isRepartition(applicationId, source.name())) {
      throw new IllegalArgumentException(
          "The name of the input %s is reserved for the repartition topics of %s. Choose another application id"
              .formatted(source.name(), applicationId));
    }
    return source;
  }

  /** Writes records in the transaction that commits the state and the input offsets. */
  public <K, V> Sink<Keyed<K, V>, NotUsed> sink(Topic<K, V> topic) {
    return blueprint.sink(topic);
  }

  /**
   * Moves each record to the task that owns its key, through an internal topic. Use it after {@link
   * Keyed#withKey}.
   *
   * @param name unique in the application; part of the topic's name
   */
  public <K, V> Flow<Keyed<K, V>, Keyed<K, V>, NotUsed> repartition(
      String name, Serde<K> keys, Serde<V> values) {
    StateArguments.checkName(name);
    return blueprint.repartition(name, keys, values, Optional.empty());
  }

  /**
   * The same with another partitioner than that of Kafka's Java producer, to match a topic that it
   * is joined with.
   *
   * @param partitioner must be thread-safe, and choose by the key alone
   */
  public <K, V> Flow<Keyed<K, V>, Keyed<K, V>, NotUsed> repartition(
      String name, Serde<K> keys, Serde<V> values, Partitioner partitioner) {
    StateArguments.checkName(name);
    return blueprint.repartition(name, keys, values, Optional.of(partitioner));
  }

  /**
   * Calls a function with each value and the state of its key, and emits what the function returns.
   */
  public <K, V, S, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> process(
      State<K, S> state, BiFunction<KeyContext<K, S>, V, List<R>> onRecord) {
    return process(
        state,
        onRecord,
        key -> {
          throw new IllegalStateException(
              "A timer of the state '%s' fired. Pass a function for timers to Topology.process."
                  .formatted(state.name()));
        });
  }

  /**
   * Calls a function with each value and the state of its key, and emits what the function returns.
   *
   * @param onTimer called when the {@linkplain KeyContext#setTimer timer} of a key fires
   */
  public <K, V, S, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> process(
      State<K, S> state,
      BiFunction<KeyContext<K, S>, V, List<R>> onRecord,
      Function<KeyContext<K, S>, List<R>> onTimer) {
    return blueprint.operator(
        state,
        new OperatorShape(Kind.VALUE, List.of(), Duration.ZERO),
        keyed -> new ProcessOperator<>(keyed, onRecord, onTimer),
        Sink.ignore());
  }

  /**
   * Aggregates the values of each key, and emits the new result after each record.
   *
   * @param add must return a new object, because the previous result may still be on its way
   *     downstream
   */
  public <K, V, A> Flow<Keyed<K, V>, Keyed<K, A>, NotUsed> aggregate(
      State<K, A> state, Supplier<A> initial, BiFunction<A, V, A> add) {
    return process(
        state,
        (key, value) -> {
          A result = add.apply(key.value().orElseGet(initial), value);
          key.update(result);
          return List.of(result);
        });
  }

  /**
   * Aggregates the values of each key and window, and emits each result when its window closes. The
   * result's timestamp is the window's last millisecond.
   *
   * @param late receives a record if at least one of its windows has closed; its open windows still
   *     count it
   */
  public <K, V, A> Flow<Keyed<K, V>, Keyed<K, Windowed<A>>, NotUsed> aggregateWindows(
      TimeWindows windows, Aggregation<K, V, A> aggregation, Sink<Keyed<K, V>, ?> late) {
    return blueprint.operator(
        aggregation.state(),
        new OperatorShape(
            Kind.WINDOWS,
            List.of(windows.size(), windows.advance(), windows.grace()),
            windows.grace().plusMillis(1)),
        keyed -> new TimeWindowOperator<>(keyed, windows, aggregation),
        late);
  }

  /**
   * Aggregates the values of each key and session, and emits each result when its session closes.
   * The result has the timestamp of the session's last record.
   *
   * @param merge combines an earlier session with a later one when a record connects them
   * @param late receives a record whose session has closed
   */
  public <K, V, A> Flow<Keyed<K, V>, Keyed<K, Windowed<A>>, NotUsed> aggregateSessions(
      SessionWindows windows,
      Aggregation<K, V, A> aggregation,
      BinaryOperator<A> merge,
      Sink<Keyed<K, V>, ?> late) {
    return blueprint.operator(
        aggregation.state(),
        new OperatorShape(
            Kind.SESSIONS,
            List.of(windows.gap(), windows.grace()),
            windows.gap().plus(windows.grace()).plusMillis(1)),
        keyed -> new SessionOperator<>(keyed, windows, aggregation, merge),
        late);
  }

  /**
   * Joins each record with its key's row of a co-partitioned table, or with an empty row. The two
   * inputs are merged by timestamp, so a record does not see a row that was written after it. A
   * tombstone deletes a row.
   */
  public <K, V, T, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> joinTable(
      State<K, T> rows, Source<Keyed<K, T>, ?> table, BiFunction<V, Optional<T>, R> joiner) {
    return JoinSide.<K, V, T>merge(GraphPlan.asTable(table))
        .via(
            this.<K, JoinSide<V, T>, T, R>process(
                rows,
                (row, side) -> {
                  if (side instanceof JoinSide.Left<V, T> record) {
                    return Collections.singletonList(joiner.apply(record.value(), row.value()));
                  }
                  side.alone().right().ifPresentOrElse(row::update, row::delete);
                  return List.of();
                }));
  }

  /**
   * Joins each record with the latest row of a table that every instance loads in full before it
   * starts, like Kafka Streams' {@code GlobalKTable}. The table can have any partitioning.
   *
   * @param rowKey returns the key to look up, or null for an empty row
   */
  public <K, V, G, T, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> joinGlobalTable(
      Topic<G, T> table, BiFunction<K, V, G> rowKey, BiFunction<V, Optional<T>, R> joiner) {
    return blueprint.joinGlobal(table, rowKey, joiner);
  }

  /**
   * Joins two co-partitioned streams. Emits every pair of records with the same key and close
   * timestamps, and every record that has no partner when its window closes. Filter the results for
   * an inner or left join. Tombstones are an error.
   *
   * <p>As in Kafka Streams, a partner that is out of order by more than the grace period can still
   * pair with a record that was already emitted alone.
   *
   * @param late receives a record whose window has closed
   */
  public <K, L, R> Flow<Keyed<K, L>, Keyed<K, Joined<L, R>>, NotUsed> joinStream(
      JoinState<K, L, R> state,
      Source<Keyed<K, R>, ?> right,
      JoinWindow window,
      Sink<Keyed<K, Joined<L, R>>, ?> late) {
    return JoinSide.<K, L, R>merge(right)
        .via(
            blueprint.<K, JoinSide<L, R>, byte[], Joined<L, R>>operator(
                new State<>(state.name(), state.keys(), Serdes.ByteArray()),
                new OperatorShape(
                    Kind.JOIN,
                    List.of(window.difference(), window.grace()),
                    window.difference().plus(window.grace()).plusMillis(1)),
                keyed -> new StreamJoinOperator<>(keyed, window, state.left(), state.right()),
                late.contramap(record -> record.mapValue(JoinSide::alone))));
  }
}
