package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.CopartitionGroup;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides the partition counts of a topology's internal topics (KIP-1071):
 *
 * <ol>
 *   <li>A repartition topic has its given count, or that of the largest input of a subtopology that
 *       writes it.
 *   <li>The topics of a co-partition group have the same count. Repartition topics without a given
 *       count follow the others.
 *   <li>A subtopology has as many tasks as its largest input has partitions, and so have its
 *       changelog topics.
 * </ol>
 *
 * An existing internal topic with another count is never changed: the user has to reset the
 * application.
 */
final class TopologyResolver {
  /** Names in a status detail; the others are counted. */
  private static final int NAMES_MAX = 3;

  /** An assignment has several objects for each task. */
  private static final int TASKS_MAX = 100_000;

  private final StreamsTopology topology;
  private final ToIntFunction<String> existing;
  private final SortedMap<String, Integer> decided = new TreeMap<>();

  /** Repartition topics whose count is given by the client. */
  private final Set<String> fixed = new HashSet<>();

  /**
   * @param existing the partition count of a topic; 0 if it does not exist
   */
  TopologyResolver(StreamsTopology topology, ToIntFunction<String> existing) {
    this.topology = topology;
    this.existing = existing;
  }

  /**
   * Checks what does not depend on existing topics.
   *
   * @throws WireException STREAMS_INVALID_TOPOLOGY
   */
  static void check(StreamsTopology topology) {
    Set<String> ids = new HashSet<>();
    for (Subtopology subtopology : topology.subtopologies()) {
      refuseIf(
          subtopology.id().length() > TaskId.ID_LENGTH_MAX,
          "A subtopology id has more than " + TaskId.ID_LENGTH_MAX + " characters.");
      refuseIf(
          !ids.add(subtopology.id()), "Subtopology " + subtopology.id() + " is defined twice.");
      refuseIf(
          subtopology.inputs().isEmpty(),
          "No source topics found for subtopology " + subtopology.id());
      for (CopartitionGroup group : subtopology.copartitionGroups()) {
        refuseIf(
            !areIndexes(group.sourceTopics(), subtopology.sourceTopics())
                || !areIndexes(
                    group.repartitionSourceTopics(), subtopology.repartitionSourceTopics()),
            "A copartition group of subtopology "
                + subtopology.id()
                + " refers to a missing topic.");
      }
    }
    String failure = new TopologyResolver(topology, topic -> 1).decideRepartitionTopics();
    refuseIf(failure != null, String.valueOf(failure));
  }

  private static boolean areIndexes(List<Short> indexes, List<?> list) {
    return indexes.stream().allMatch(index -> index >= 0 && index < list.size());
  }

  private static void refuseIf(boolean wrong, String message) {
    if (wrong) {
      throw new WireException(ErrorCode.STREAMS_INVALID_TOPOLOGY, message);
    }
  }

  ResolvedTopology resolve() {
    SortedSet<String> missingSources = missingSources();
    if (!missingSources.isEmpty()) {
      return ResolvedTopology.unresolved(
          Code.MISSING_SOURCE_TOPICS, "Source topics " + named(missingSources) + " are missing.");
    }
    String failure = decideRepartitionTopics();
    if (failure == null) {
      failure = copartition();
    }
    if (failure == null) {
      decideChangelogs();
      failure = differentExisting();
    }
    if (failure == null) {
      failure = tooManyTasks();
    }
    return failure == null
        ? resolved()
        : ResolvedTopology.unresolved(Code.INCORRECTLY_PARTITIONED_TOPICS, failure);
  }

  private @Nullable String tooManyTasks() {
    long tasks = topology.subtopologies().stream().mapToLong(one -> largest(one.inputs())).sum();
    return tasks > TASKS_MAX
        ? "The topology has %s tasks; the limit is %s.".formatted(tasks, TASKS_MAX)
        : null;
  }

  private ResolvedTopology resolved() {
    SortedMap<String, Integer> tasks = new TreeMap<>();
    topology.subtopologies().forEach(one -> tasks.put(one.id(), largest(one.inputs())));
    SortedMap<String, InternalTopic> missing = new TreeMap<>();
    for (InternalTopic topic : internalTopics()) {
      if (existing.applyAsInt(topic.name()) == 0) {
        missing.put(
            topic.name(),
            new InternalTopic(
                topic.name(),
                ResolvedTopology.partitionsOf(decided, topic),
                topic.replicationFactor(),
                topic.configs()));
      }
    }
    return new ResolvedTopology(
        tasks,
        decided,
        List.copyOf(missing.values()),
        missing.isEmpty()
            ? null
            : new StreamsStatus(
                Code.MISSING_INTERNAL_TOPICS,
                "Internal topics are missing: " + named(missing.keySet())));
  }

  private SortedSet<String> missingSources() {
    SortedSet<String> missing = new TreeSet<>();
    for (Subtopology subtopology : topology.subtopologies()) {
      for (String topic : subtopology.sourceTopics()) {
        if (existing.applyAsInt(topic) == 0) {
          missing.add(topic);
        }
      }
    }
    return missing;
  }

  /** Returns the reason if it fails. */
  private @Nullable String decideRepartitionTopics() {
    Set<String> toDecide = new TreeSet<>();
    for (Subtopology subtopology : topology.subtopologies()) {
      for (InternalTopic topic : subtopology.repartitionSourceTopics()) {
        if (topic.partitions() > 0) {
          decided.put(topic.name(), topic.partitions());
          fixed.add(topic.name());
        } else {
          toDecide.add(topic.name());
        }
      }
    }
    decideWrittenTopics();
    toDecide.removeAll(decided.keySet());
    if (toDecide.isEmpty()) {
      return null;
    }
    boolean written =
        topology.subtopologies().stream()
            .flatMap(subtopology -> subtopology.repartitionSinkTopics().stream())
            .anyMatch(toDecide::contains);
    return "Failed to compute number of partitions for all repartition topics"
        + (written
            ? ". There may be loops in the topology that cannot be resolved."
            : ", because a repartition source topic is never used as a sink topic.");
  }

  /**
   * Goes round the subtopologies in their order, and visits each once, when it has a known input.
   * The first one that writes a topic decides its count.
   */
  private void decideWrittenTopics() {
    List<Subtopology> subtopologies = topology.subtopologies();
    Map<String, List<Integer>> readers = new HashMap<>();
    NavigableSet<Integer> ready = new TreeSet<>();
    for (int i = 0; i < subtopologies.size(); i++) {
      for (InternalTopic topic : subtopologies.get(i).repartitionSourceTopics()) {
        readers.computeIfAbsent(topic.name(), first -> new ArrayList<>()).add(i);
      }
      if (knownInputs(subtopologies.get(i)) > 0) {
        ready.add(i);
      }
    }
    Set<Integer> reached = new HashSet<>(ready);
    int index = -1;
    while (!ready.isEmpty()) {
      index = Objects.requireNonNullElse(ready.higher(index), ready.first());
      ready.remove(index);
      int inputs = knownInputs(subtopologies.get(index));
      for (String written : subtopologies.get(index).repartitionSinkTopics()) {
        if (decided.putIfAbsent(written, inputs) == null) {
          readers.getOrDefault(written, List.of()).stream()
              .filter(reached::add)
              .forEach(ready::add);
        }
      }
    }
  }

  /** The largest known input: existing repartition topics do not count, because they may be old. */
  private int knownInputs(Subtopology subtopology) {
    int sources = subtopology.sourceTopics().stream().mapToInt(existing).max().orElse(0);
    return subtopology.repartitionSourceTopics().stream()
        .mapToInt(topic -> decided.getOrDefault(topic.name(), 0))
        .reduce(sources, Math::max);
  }

  /** Gives co-partitioned topics the same count; returns the reason if that is impossible. */
  private @Nullable String copartition() {
    for (Subtopology subtopology : topology.subtopologies()) {
      for (CopartitionGroup group : subtopology.copartitionGroups()) {
        String failure = copartition(topics(subtopology, group));
        if (failure != null) {
          return failure;
        }
      }
    }
    return null;
  }

  private @Nullable String copartition(SortedSet<String> group) {
    SortedMap<String, Integer> given = new TreeMap<>();
    SortedSet<String> flexible = new TreeSet<>();
    for (String topic : group) {
      if (decided.containsKey(topic) && !fixed.contains(topic)) {
        flexible.add(topic);
      } else {
        given.put(topic, partitions(topic));
      }
    }
    if (new HashSet<>(given.values()).size() > 1) {
      return ClientNames.shortened(
          "Following topics do not have the same number of partitions: [" + given + "]");
    }
    int count = given.isEmpty() ? largest(flexible) : given.firstEntry().getValue();
    flexible.forEach(topic -> decided.put(topic, count));
    return null;
  }

  private static SortedSet<String> topics(Subtopology subtopology, CopartitionGroup group) {
    SortedSet<String> topics = new TreeSet<>();
    group.sourceTopics().forEach(index -> topics.add(subtopology.sourceTopics().get(index)));
    group
        .repartitionSourceTopics()
        .forEach(index -> topics.add(subtopology.repartitionSourceTopics().get(index).name()));
    return topics;
  }

  private void decideChangelogs() {
    for (Subtopology subtopology : topology.subtopologies()) {
      int tasks = largest(subtopology.inputs());
      subtopology.changelogTopics().forEach(topic -> decided.putIfAbsent(topic.name(), tasks));
    }
  }

  private @Nullable String differentExisting() {
    for (InternalTopic topic : internalTopics()) {
      int expected = ResolvedTopology.partitionsOf(decided, topic);
      int found = existing.applyAsInt(topic.name());
      if (found > 0 && found != expected) {
        return "Existing topic %s has different number of partitions: expected %s, found %s"
            .formatted(topic.name(), expected, found);
      }
    }
    return null;
  }

  private List<InternalTopic> internalTopics() {
    List<InternalTopic> topics = new ArrayList<>();
    for (Subtopology subtopology : topology.subtopologies()) {
      topics.addAll(subtopology.repartitionSourceTopics());
      topics.addAll(subtopology.changelogTopics());
    }
    return topics;
  }

  private int largest(Collection<String> topics) {
    return topics.stream().mapToInt(this::partitions).max().orElse(0);
  }

  /** The decided count of an internal topic, or that of an existing one; 0 if unknown. */
  private int partitions(String topic) {
    Integer known = decided.get(topic);
    return known == null ? existing.applyAsInt(topic) : known;
  }

  private static String named(Collection<String> names) {
    String first = String.join(", ", names.stream().limit(NAMES_MAX).toList());
    int rest = names.size() - NAMES_MAX;
    return rest > 0 ? first + " and " + rest + " additional topics" : first;
  }
}
