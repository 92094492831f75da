package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.TaskAssignmentInput.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Delays the moves of stateful tasks to processes without a copy of their state (KIP-441): a task
 * stays with its owner, and the new owner restores it as a warm-up task. When the copy has caught
 * up, the next assignment moves the task. So its records are processed meanwhile.
 *
 * <p>Only a few tasks are restored at a time; the others wait until it is their turn. Tasks move at
 * once to members that do not report how far they are.
 */
final class WarmupTasks {
  private final TaskAssignmentInput input;
  private final Map<String, Tasks> tasks = new TreeMap<>();
  private final Map<TaskId, Member> owners = new HashMap<>();

  /** The tasks of which a process has a usable copy. */
  private final Map<String, Set<TaskId>> copies = new HashMap<>();

  /** The members with a standby of each task in the assignment without delays. */
  private final Map<TaskId, List<Member>> standbys = new HashMap<>();

  private int started;

  /** The tasks of a member. */
  private record Tasks(Set<TaskId> active, Set<TaskId> standby, Set<TaskId> warmup) {}

  private WarmupTasks(TaskAssignmentInput input, Map<String, AssignedTasks> assignment) {
    this.input = input;
    for (Member member : input.members()) {
      AssignedTasks next = assignment.getOrDefault(member.id(), AssignedTasks.NONE);
      tasks.put(
          member.id(),
          new Tasks(new TreeSet<>(next.active()), new TreeSet<>(next.standby()), new TreeSet<>()));
      next.standby()
          .forEach(task -> standbys.computeIfAbsent(task, id -> new ArrayList<>(1)).add(member));
      AssignedTasks previous = member.previous();
      previous.active().forEach(task -> owners.put(task, member));
      Set<TaskId> ofProcess = copies.computeIfAbsent(member.processId(), id -> new HashSet<>());
      ofProcess.addAll(previous.active());
      ofProcess.addAll(previous.standby());
      ofProcess.addAll(member.restored());
    }
  }

  /** The assignment without moves that would interrupt the processing for a restoration. */
  static Map<String, AssignedTasks> delayMoves(
      TaskAssignmentInput input, Map<String, AssignedTasks> assignment) {
    if (input.warmups() == 0) {
      return assignment;
    }
    WarmupTasks delayed = new WarmupTasks(input, assignment);
    input.members().forEach(delayed::delayMovesTo);
    Map<String, AssignedTasks> result = new HashMap<>();
    delayed.tasks.forEach(
        (id, of) -> result.put(id, AssignedTasks.of(of.active(), of.standby(), of.warmup())));
    return result;
  }

  private void delayMovesTo(Member member) {
    if (!member.reportsPositions()) {
      return;
    }
    for (TaskId task : List.copyOf(of(member).active())) {
      Member owner = owners.get(task);
      if (input.isStateful(task) && owner != null && mustRestore(member, owner, task)) {
        of(member).active().remove(task);
        of(owner).active().add(task);
        boolean hadStandby = removeStandby(owner.processId(), task);
        if (started < input.warmups()) {
          started++;
          of(member).warmup().add(task);
        } else if (hadStandby) {
          of(member).standby().add(task);
        }
      }
    }
  }

  private boolean mustRestore(Member member, Member owner, TaskId task) {
    return !owner.processId().equals(member.processId())
        && !copies.getOrDefault(member.processId(), Set.of()).contains(task);
  }

  /** A process has at most one copy of a task. */
  private boolean removeStandby(String processId, TaskId task) {
    boolean removed = false;
    for (Member member : standbys.getOrDefault(task, List.of())) {
      removed |= member.processId().equals(processId) && of(member).standby().remove(task);
    }
    return removed;
  }

  private Tasks of(Member member) {
    @Nullable Tasks found = tasks.get(member.id());
    if (found == null) {
      throw new IllegalArgumentException("unknown member " + member.id());
    }
    return found;
  }
}
