package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The input of a task assignor.
 *
 * @param tasks the number of tasks by subtopology
 * @param stateful the subtopologies with state stores
 * @param standbyReplicas wanted copies of each stateful task besides the active one
 * @param rackTags client tags in which the copies of a task should differ
 * @param warmups how many tasks may be restored at a time before they move; 0 if tasks move at once
 */
record TaskAssignmentInput(
    SortedMap<String, Integer> tasks,
    Set<String> stateful,
    int standbyReplicas,
    List<String> rackTags,
    int warmups,
    List<Member> members) {
  /**
   * A member of the group.
   *
   * @param processId the members of one process share a state directory
   * @param previous its last target assignment
   * @param reportsPositions whether it reports how far it has restored tasks
   * @param restored those of its warm-up tasks that have caught up
   */
  record Member(
      String id,
      String processId,
      Map<String, String> clientTags,
      AssignedTasks previous,
      boolean reportsPositions,
      Set<TaskId> restored) {}
}
