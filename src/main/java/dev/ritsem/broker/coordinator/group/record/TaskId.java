package dev.ritsem.broker.coordinator.group.record;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A task of a Kafka Streams application: one partition of the input topics of a subtopology.
 *
 * @param subtopologyId chosen by the client
 */
public record TaskId(String subtopologyId, int partition) implements Comparable<TaskId> {
  /** Tasks are compared by their subtopology's ID. Kafka Streams uses numbers. */
  public static final int ID_LENGTH_MAX = 255;

  /** The partitions of tasks by subtopology, as in requests and records. */
  public static SortedMap<String, List<Integer>> bySubtopology(Collection<TaskId> tasks) {
    SortedMap<String, List<Integer>> partitions = new TreeMap<>();
    for (TaskId task : tasks) {
      partitions
          .computeIfAbsent(task.subtopologyId(), id -> new ArrayList<>())
          .add(task.partition());
    }
    return partitions;
  }

  @Override
  public int compareTo(TaskId other) {
    return subtopologyId.equals(other.subtopologyId)
        ? Integer.compare(partition, other.partition)
        : subtopologyId.compareTo(other.subtopologyId);
  }

  @Override
  public String toString() {
    return subtopologyId + "_" + partition;
  }
}
