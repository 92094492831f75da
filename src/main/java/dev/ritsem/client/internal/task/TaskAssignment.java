package dev.ritsem.client.internal.task;

import dev.ritsem.client.state.TaskStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * The tasks that the group has assigned to this instance, and what the instance reports about them.
 */
final class TaskAssignment {
  /** The position of a task that has not reached its changelog yet, as Kafka Streams reports it. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Map<Integer, TaskStatus> statuses = new TreeMap<>();

  /** The active tasks, and the revoked ones that are finishing a transaction. */
  private final Set<Integer> owned = new TreeSet<>();

  private List<Integer> active = List.of();
  private List<Integer> standby = List.of();
  private List<Integer> warmup = List.of();

  void assign(StreamsGroupHeartbeatResponseData response) {
    active = partitions(response.activeTasks());
    standby = partitions(response.standbyTasks());
    warmup = partitions(response.warmupTasks());
    // Only a task that exists can report the end of its revocation.
    owned.retainAll(statuses.keySet());
    owned.addAll(active);
  }

  private static List<Integer> partitions(List<StreamsGroupHeartbeatResponseData.TaskIds> tasks) {
    return tasks.stream().flatMap(ids -> ids.partitions().stream()).toList();
  }

  void lose() {
    active = List.of();
    standby = List.of();
    warmup = List.of();
    owned.clear();
  }

  boolean isActive(int partition) {
    return active.contains(partition);
  }

  Set<Integer> all() {
    return Stream.of(active, standby, warmup).flatMap(List::stream).collect(Collectors.toSet());
  }

  /** The assigned tasks and those that are still finishing. */
  List<TaskStatus> statuses() {
    Set<Integer> assigned = all();
    return statuses.values().stream()
        .filter(
            task -> assigned.contains(task.partition()) || task.phase() != TaskStatus.Phase.STANDBY)
        .toList();
  }

  /** Returns whether this completes a revocation. */
  boolean update(TaskStatus task) {
    statuses.put(task.partition(), task);
    return task.phase() == TaskStatus.Phase.STANDBY
        && !isActive(task.partition())
        && owned.remove(task.partition());
  }

  void onClosed(int partition) {
    statuses.remove(partition);
    if (!isActive(partition)) {
      owned.remove(partition);
    }
  }

  void report(StreamsGroupHeartbeatRequestData request) {
    request
        .setActiveTasks(ids(owned))
        .setStandbyTasks(ids(standby))
        .setWarmupTasks(ids(warmup))
        .setTaskOffsets(offsets(TaskStatus::changelogOffset))
        .setTaskEndOffsets(offsets(TaskStatus::changelogEndOffset));
  }

  private static List<TaskIds> ids(Collection<Integer> partitions) {
    return partitions.isEmpty()
        ? List.of()
        : List.of(
            new TaskIds()
                .setSubtopologyId(GroupTopology.SUBTOPOLOGY)
                .setPartitions(List.copyOf(partitions)));
  }

  private List<TaskOffset> offsets(ToLongFunction<TaskStatus> offset) {
    return statuses.values().stream()
        .map(task ->
            new TaskOffset()
                .setSubtopologyId(GroupTopology.SUBTOPOLOGY)
                .setPartition(task.partition())
                .setOffset(task.changelogEndOffset() < 0 ? UNKNOWN : offset.applyAsLong(task)))
        .toList();
  }
}
