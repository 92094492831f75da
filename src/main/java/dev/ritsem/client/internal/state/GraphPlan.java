package dev.ritsem.client.internal.state;

import akka.stream.Attributes;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.akkainternal.GraphWiring.Node;
import dev.ritsem.client.internal.time.GraphSegment;
import dev.ritsem.client.state.Topic;
import dev.ritsem.wire.record.LogRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The segments of an application's graphs, and the place of each operator in them. */
public final class GraphPlan {
  private final List<Node> nodes;
  private final Map<String, Node> writers = new TreeMap<>();

  /** In the order of their declaration. */
  private final Map<String, List<Node>> readers = new LinkedHashMap<>();

  private final List<GraphSegment> segments = new ArrayList<>();
  private final Map<Node, Integer> segmentOf = new HashMap<>();
  private final Map<StageRole, Place> places = new HashMap<>();

  /** Marks the stages that lead to the table of a join. */
  private record Table() implements Attributes.Attribute {}

  /** Its records come before those of other inputs with the same progress. */
  public static <T> Source<T, ?> asTable(Source<T, ?> table) {
    return table.addAttributes(Attributes.apply(new Table()));
  }

  /**
   * @throws IllegalArgumentException if the graphs cannot run
   */
  GraphPlan(List<Node> nodes, List<GraphPartStage<?, ?, ?>> declared) {
    this.nodes = nodes;
    declared.forEach(this::index);
    Components<Node> connected = new Components<>();
    nodes.forEach(node -> node.upstream().forEach(before -> connected.join(node, before)));
    readers.values().forEach(same -> same.forEach(one -> connected.join(one, same.get(0))));
    List<Node> roots =
        readers.values().stream().map(same -> connected.rootOf(same.get(0))).distinct().toList();
    nodes.forEach(node -> segmentOf.put(node, roots.indexOf(connected.rootOf(node))));
    writers.forEach((topic, writer) -> checkNoLoop(topic, segmentOf(writer), new HashSet<>()));
    Components<Integer> graphs = new Components<>();
    writers.forEach((topic, writer) -> graphs.join(segmentOf(writer), segmentReading(topic)));
    for (int i = 0; i < roots.size(); i++) {
      segments.add(segment(i, graphs.rootOf(i)));
    }
    nodes.stream().filter(GraphPlan::isUnique).forEach(this::placeOf);
  }

  private static StageRole roleOf(Node node) {
    return node.stage() instanceof GraphPartStage<?, ?, ?> stage
        ? stage.role()
        : new StageRole.Plain();
  }

  /** A second copy of an operator or a repartition step would process every record twice. */
  private static boolean isUnique(Node node) {
    return roleOf(node) instanceof StageRole.Operator || roleOf(node) instanceof StageRole.Writer;
  }

  private void index(GraphPartStage<?, ?, ?> stage) {
    List<Node> uses = nodes.stream().filter(node -> node.stage().equals(stage)).toList();
    if (uses.isEmpty()) {
      throw new IllegalArgumentException(stage.misplaced());
    } else if (uses.size() > 1 && isUnique(uses.get(0))) {
      throw new IllegalArgumentException(
          "The %s appears twice in the application. Share its output with alsoTo."
              .formatted(stage));
    } else if (stage.role() instanceof StageRole.Writer writer) {
      writers.put(writer.topic(), uses.get(0));
    } else if (stage.role() instanceof StageRole.Reader reader) {
      readers.computeIfAbsent(reader.topic().name(), first -> new ArrayList<>()).addAll(uses);
    }
  }

  private int segmentOf(Node node) {
    return Objects.requireNonNull(segmentOf.get(node));
  }

  private int segmentReading(String topic) {
    return segmentOf(Objects.requireNonNull(readers.get(topic)).get(0));
  }

  /** A segment that waited for its own output would never advance. */
  private void checkNoLoop(String topic, int start, Set<String> seen) {
    int reading = segmentReading(topic);
    if (reading == start) {
      throw new IllegalArgumentException(
          "The records of %s meet records from before that repartition step, or read the same topic again. Give the other branch a repartition step too."
              .formatted(topic));
    }
    writers.forEach((next, writer) -> {
      if (segmentOf(writer) == reading && seen.add(next)) {
        checkNoLoop(next, start, seen);
      }
    });
  }

  private GraphSegment segment(int index, int graph) {
    List<GraphSegment.Input> tables = new ArrayList<>();
    List<GraphSegment.Input> streams = new ArrayList<>();
    readers.forEach((topic, uses) -> {
      if (segmentReading(topic) == index) {
        (uses.stream().anyMatch(use -> use.has(Table.class)) ? tables : streams)
            .add(new GraphSegment.Input(topic, writers.containsKey(topic), eventTime(uses)));
      }
    });
    return new GraphSegment(
        graph,
        Stream.concat(tables.stream(), streams.stream()).toList(),
        writers.keySet().stream().filter(topic -> segmentOf(writerOf(topic)) == index).toList());
  }

  private static ToLongFunction<LogRecord> eventTime(List<Node> uses) {
    List<Topic<?, ?>> topics =
        uses.stream().<Topic<?, ?>>map(use -> ((StageRole.Reader) roleOf(use)).topic()).toList();
    if (topics.stream().map(Topic::eventTime).distinct().count() > 1) {
      throw new IllegalArgumentException(
          "The sources of %s differ in their event time. Pass the same Topic to all of them."
              .formatted(topics.get(0).name()));
    }
    return SourcePart.eventTimeOf(topics.get(0));
  }

  private Node writerOf(String topic) {
    return Objects.requireNonNull(writers.get(topic));
  }

  private Place placeOf(Node node) {
    Place known = places.get(roleOf(node));
    if (known != null) {
      return known;
    }
    long delayMs = 0;
    SortedSet<String> sources = new TreeSet<>();
    SortedSet<String> repartitions = new TreeSet<>();
    for (Node before : feeders(node)) {
      if (roleOf(before) instanceof StageRole.Operator operator) {
        Place place = placeOf(before);
        delayMs = Math.max(delayMs, place.delayMs() + operator.shape().delay().toMillis());
        sources.addAll(place.sources());
        repartitions.addAll(place.repartitions());
      } else if (roleOf(before) instanceof StageRole.Reader reader) {
        String topic = reader.topic().name();
        boolean isRepartition = writers.containsKey(topic);
        delayMs = Math.max(delayMs, isRepartition ? placeOf(writerOf(topic)).delayMs() : 0);
        (isRepartition ? repartitions : sources).add(topic);
      }
    }
    boolean isBuiltIn = sources.isEmpty() && repartitions.stream().allMatch(this::isBuiltIn);
    Place place =
        new Place(
            segmentOf(node),
            Math.min(delayMs, KeyedState.TIME_MAX_MS),
            sources,
            repartitions,
            isBuiltIn);
    places.put(roleOf(node), place);
    return place;
  }

  /** Whether a topic is a repartition topic with the built-in partitioner. */
  boolean isBuiltIn(String topic) {
    return writers.containsKey(topic)
        && !((StageRole.Writer) roleOf(writerOf(topic))).hasOwnPartitioner();
  }

  /** The nearest operators and readers before a stage. */
  private static List<Node> feeders(Node node) {
    List<Node> feeders = upstream(node, before -> roleOf(before) instanceof StageRole.Plain);
    if (feeders.isEmpty() || upstream(node, before -> !before.equals(node)).contains(node)) {
      throw new IllegalArgumentException(
          "The %s must get its records from Topology.source, and not in a cycle."
              .formatted(node.stage()));
    }
    return feeders;
  }

  /** The first stages on all ways upstream that cannot be passed. */
  private static List<Node> upstream(Node from, Predicate<Node> passes) {
    List<Node> found = new ArrayList<>();
    Set<Node> seen = new HashSet<>();
    Deque<Node> open = new ArrayDeque<>(from.upstream());
    while (!open.isEmpty()) {
      Node node = open.remove();
      if (!seen.add(node)) {
        continue;
      }
      if (passes.test(node)) {
        open.addAll(node.upstream());
      } else {
        found.add(node);
      }
    }
    return found;
  }

  List<GraphSegment> segments() {
    return List.copyOf(segments);
  }

  Place placeOf(StageRole role) {
    return Objects.requireNonNull(places.get(role));
  }
}
