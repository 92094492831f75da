package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members that have copies of each task, including those that they still have to revoke. A task
 * is processed by one member at a time, and a process has one copy of it, because its members share
 * a state directory.
 */
final class TaskHolders {
  private final Map<TaskId, List<Holder>> holders = new HashMap<>();

  private record Holder(String memberId, String processId, boolean active) {}

  TaskHolders(StreamsGroupState state) {
    for (StreamsMember member : state.members()) {
      member.held().active().forEach(task -> add(task, member, true));
      member.held().standby().forEach(task -> add(task, member, false));
      member.held().warmup().forEach(task -> add(task, member, false));
    }
  }

  private void add(TaskId task, StreamsMember member, boolean active) {
    holders
        .computeIfAbsent(task, id -> new ArrayList<>(2))
        .add(new Holder(member.id(), member.processId(), active));
  }

  /** Whether the member can have the task now, as far as other members are concerned. */
  boolean isFreeFor(StreamsMember member, TaskId task, boolean active) {
    return holders.getOrDefault(task, List.of()).stream()
        .filter(holder -> !holder.memberId().equals(member.id()))
        .noneMatch(
            holder -> holder.processId().equals(member.processId()) || (active && holder.active()));
  }
}
