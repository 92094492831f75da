package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.RunnableGraph;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.akkainternal.GraphWiring;
import dev.ritsem.client.internal.akkainternal.StatefulStages;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The graphs of an application, and the topics and state that they use. Immutable and thread-safe
 * once sealed.
 */
public final class Blueprint {
  private final String applicationId;
  private final int statePartitions;
  private final List<RunnableGraph<?>> graphs = new ArrayList<>();
  private final List<GraphWiring.Node> nodes = new ArrayList<>();
  private final List<GraphPartStage<?, ?, ?>> stages = new ArrayList<>();
  private final Map<String, StageRole.Operator> operators = new TreeMap<>();
  private final Set<String> outputs = new TreeSet<>();
  private final Set<String> repartitions = new TreeSet<>();
  private final Set<String> globalTables = new TreeSet<>();
  private boolean divertsFailures;

  /** Null until the declarations have ended. */
  private @Nullable GraphPlan plan;

  /**
   * @param statePartitions the tasks that repartition steps send to; 0 for all
   */
  public Blueprint(String applicationId, int statePartitions) {
    this.applicationId = applicationId;
    this.statePartitions = statePartitions;
  }

  public void add(RunnableGraph<?> graph) {
    checkOpen();
    List<GraphWiring.Node> added = GraphWiring.of(graph);
    for (GraphWiring.Node node : added) {
      StatefulStages.find(node.stage())
          .ifPresent(found -> {
            throw new IllegalArgumentException(
                "The graph uses Akka's %s, which would start afresh with every transaction. %s."
                    .formatted(found.operator(), found.alternative()));
          });
    }
    nodes.addAll(added);
    graphs.add(graph);
  }

  /** Without a sink for unreadable records, such a record fails. */
  public <K, V> Source<Keyed<K, V>, NotUsed> source(
      Topic<K, V> topic, Optional<Sink<Keyed<byte[], byte[]>, ?>> unreadable) {
    return Source.<Void>empty()
        .via(
            flow(
                "source of topic " + topic.name(),
                new StageRole.Reader(topic),
                run -> new SourcePart<>(topic, run.batch(), unreadable.isPresent()),
                unreadable.orElse(Sink.ignore())));
  }

  public void divertFailures(Sink<Keyed<byte[], byte[]>, ?> failed) {
    if (divertsFailures) {
      throw new IllegalArgumentException("The application has two sinks for failed records");
    }
    divertsFailures = true;
    Flow<Void, Void, NotUsed> records =
        flow(
            "sink of failed records",
            new StageRole.Plain(),
            run -> new FailedRecordsPart(run.batch()),
            failed);
    add(Source.<Void>empty().via(records).toMat(Sink.ignore(), Keep.right()));
  }

  public <K, V> Sink<Keyed<K, V>, NotUsed> sink(Topic<K, V> topic) {
    outputs.add(topic.name());
    return this.<Keyed<K, V>, Void, Void>flow(
            "sink of topic " + topic.name(),
            new StageRole.Plain(),
            run -> run.open(topic),
            Sink.ignore())
        .to(Sink.ignore());
  }

  public <K, V> Flow<Keyed<K, V>, Keyed<K, V>, NotUsed> repartition(
      String name, Serde<K> keys, Serde<V> values, Optional<Partitioner> partitioner) {
    Topic<K, V> topic =
        new Topic<>("%s-%s-repartition".formatted(applicationId, name), keys, values);
    if (!repartitions.add(topic.name())) {
      throw new IllegalArgumentException("Two repartition steps are named '%s'".formatted(name));
    }
    StageRole role = new StageRole.Writer(topic.name(), partitioner.isPresent());
    Flow<Keyed<K, V>, Void, NotUsed> write =
        flow(
            "repartition step '%s'".formatted(name),
            role,
            run ->
                new RepartitionPart<>(
                    topic,
                    partitioner,
                    statePartitions(run.batch().tasks()),
                    run.batch(),
                    plan().placeOf(role)),
            Sink.ignore());
    return Flow.fromSinkAndSource(write.to(Sink.ignore()), source(topic, Optional.empty()));
  }

  public <K, V, G, T, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> joinGlobal(
      Topic<G, T> table, BiFunction<K, V, G> rowKey, BiFunction<V, Optional<T>, R> joiner) {
    globalTables.add(table.name());
    return flow(
        "join with topic " + table.name(),
        new StageRole.Plain(),
        run -> new GlobalJoinPart<>(table, run.globalTable(table.name()), rowKey, joiner),
        Sink.ignore());
  }

  public <K, V, S, R> Flow<Keyed<K, V>, Keyed<K, R>, NotUsed> operator(
      State<K, S> state,
      OperatorShape shape,
      Function<KeyedState<K, S>, KeyedOperator<K, V, S, R>> create,
      Sink<Keyed<K, V>, ?> late) {
    if (shape.kind() != OperatorShape.Kind.VALUE && state.timeToLive().isPresent()) {
      throw new IllegalArgumentException(
          "The state '%s' cannot have a time to live, because its windows are deleted when they close"
              .formatted(state.name()));
    }
    StageRole.Operator role = new StageRole.Operator(state.name(), shape);
    if (operators.putIfAbsent(state.name(), role) != null) {
      throw new IllegalArgumentException(
          "Two operators use the state name '%s'".formatted(state.name()));
    }
    StateFormat<K, S> format = format(state);
    return flow(
        "operator '%s'".formatted(state.name()),
        role,
        run -> create.apply(new KeyedState<>(state, format, role, this, run.batch())),
        late);
  }

  private <I, O, D> Flow<I, O, NotUsed> flow(
      String description,
      StageRole role,
      Function<GraphRun, GraphPart<I, O, D>> part,
      Sink<D, ?> diverted) {
    checkOpen();
    GraphPartStage<I, O, D> stage = new GraphPartStage<>(description, role, part);
    stages.add(stage);
    return stage.divertingTo(diverted);
  }

  private void checkOpen() {
    if (plan != null) {
      throw new IllegalStateException("A Topology cannot change once its application has started");
    }
  }

  /** Ends the declarations. */
  public void seal() {
    plan = new GraphPlan(nodes, stages);
    if (plan.segments().isEmpty()) {
      throw new IllegalArgumentException(
          "The application is empty. Build a graph from Topology.source and pass it to Topology.add.");
    }
  }

  public ApplicationTopics topics() {
    return new ApplicationTopics(applicationId, plan().segments(), outputs, globalTables);
  }

  GraphPlan plan() {
    return Objects.requireNonNull(plan);
  }

  List<RunnableGraph<?>> graphs() {
    return graphs;
  }

  boolean divertsFailures() {
    return divertsFailures;
  }

  Map<String, StageRole.Operator> operators() {
    return operators;
  }

  /** The number of tasks that repartition steps send to. */
  int statePartitions(int tasks) {
    return statePartitions == 0 ? tasks : Math.min(statePartitions, tasks);
  }

  <K, S> StateFormat<K, S> format(State<K, S> state) {
    return new StateFormat<>(applicationId + "-" + state.name(), state.keys(), state.values());
  }
}
