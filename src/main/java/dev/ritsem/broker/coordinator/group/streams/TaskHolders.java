package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members that have copies of each task, including those that they still have to revoke. A task
 * is processed by one member at a time, and a process has one copy of it, because its members share
 * a state directory.
 */
final class TaskHolders {
  private final Map<TaskId, List<Holder>> holders = new HashMap<>();

  /** The IDs of members and processes may be long, so tasks are held by their numbers. */
  private final Map<String, Integer> numbers = new HashMap<>();

  private record Holder(int member, int process, boolean active) {}

  TaskHolders(StreamsGroupState state) {
    for (StreamsMember member : state.members()) {
      Holder owner = holder(member, true);
      Holder copier = holder(member, false);
      member.held().active().forEach(task -> add(task, owner));
      member.held().standby().forEach(task -> add(task, copier));
      member.held().warmup().forEach(task -> add(task, copier));
    }
  }

  private Holder holder(StreamsMember member, boolean active) {
    return new Holder(numberOf(member.id()), numberOf(member.processId()), active);
  }

  private int numberOf(String id) {
    return numbers.computeIfAbsent(id, first -> numbers.size());
  }

  private void add(TaskId task, Holder holder) {
    holders.computeIfAbsent(task, id -> new ArrayList<>(2)).add(holder);
  }

  /** Those of the tasks that the member can have now, as far as other members are concerned. */
  SortedSet<TaskId> freeFor(StreamsMember member, SortedSet<TaskId> tasks, boolean active) {
    Holder taker = holder(member, active);
    SortedSet<TaskId> free = new TreeSet<>(tasks);
    free.removeIf(task -> !isFreeFor(taker, task));
    return free;
  }

  private boolean isFreeFor(Holder taker, TaskId task) {
    return holders.getOrDefault(task, List.of()).stream()
        .filter(holder -> holder.member() != taker.member())
        .noneMatch(
            holder -> holder.process() == taker.process() || (taker.active() && holder.active()));
  }
}
