package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A topology together with the topics that exist, like Kafka's ConfiguredTopology: the number of
 * tasks, and the internal topics that are missing.
 *
 * @param tasks the number of tasks by subtopology; empty if it is unknown
 * @param internalPartitions the partition counts of internal topics by name; empty if unknown
 * @param missing internal topics to create, with their partition counts
 * @param problem why no task can run; null if all topics are as they should be
 */
public record ResolvedTopology(
    SortedMap<String, Integer> tasks,
    SortedMap<String, Integer> internalPartitions,
    List<InternalTopic> missing,
    @Nullable StreamsStatus problem) {
  public ResolvedTopology {
    tasks = Collections.unmodifiableSortedMap(tasks);
    internalPartitions = Collections.unmodifiableSortedMap(internalPartitions);
    missing = List.copyOf(missing);
  }

  /**
   * Resolves a topology.
   *
   * @param partitions the partition count of a topic; 0 if it does not exist
   */
  public static ResolvedTopology of(StreamsTopology topology, ToIntFunction<String> partitions) {
    return new TopologyResolver(topology, partitions).resolve();
  }

  static ResolvedTopology unresolved(Code code, String detail) {
    return new ResolvedTopology(
        new TreeMap<>(), new TreeMap<>(), List.of(), new StreamsStatus(code, detail));
  }

  /** Whether tasks can be assigned. */
  boolean isReady() {
    return problem == null;
  }

  /** The partition count of an internal topic. */
  public int partitionsOf(InternalTopic topic) {
    return partitionsOf(internalPartitions, topic);
  }

  static int partitionsOf(Map<String, Integer> decided, InternalTopic topic) {
    return decided.getOrDefault(topic.name(), topic.partitions());
  }
}
