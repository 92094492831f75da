package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.TaskAssignmentInput.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An assignment of tasks under construction. Tasks, members and processes refer to each other and
 * are numbered in the order of their names. So no step of an assignor looks up or compares a name,
 * which a client chooses.
 */
final class TaskDraft {
  /** In the order of their IDs. */
  final List<Task> tasks = new ArrayList<>();

  final List<Slot> slots = new ArrayList<>();
  final List<Instance> processes = new ArrayList<>();

  private final Map<String, List<Task>> bySubtopology = new HashMap<>();

  /** A task, and who has and had its copies. */
  static final class Task {
    final TaskId id;
    final int subtopology;
    final boolean isStateful;

    @Nullable Slot active;
    final List<Slot> standbys = new ArrayList<>(0);
    @Nullable Slot warmup;

    @Nullable Slot previousActive;
    final List<Slot> previousStandbys = new ArrayList<>(0);

    /** The processes that had a copy of any kind. */
    final List<Instance> previousHolders = new ArrayList<>(0);

    /** Those of them whose copy is up to date. */
    final List<Instance> usableCopies = new ArrayList<>(0);

    /** Whether it was restored to move. */
    boolean wasWarmup;

    private Task(TaskId id, int subtopology, boolean isStateful) {
      this.id = id;
      this.subtopology = subtopology;
      this.isStateful = isStateful;
    }

    Slot owner() {
      return Objects.requireNonNull(active);
    }
  }

  /** A member. */
  static final class Slot {
    final int number;
    final Member member;
    final Instance process;
    final List<Task> previousActive = new ArrayList<>(0);
    int actives;
    int standbys;

    /** The number of active tasks by subtopology. */
    private final Map<Integer, Integer> kinds = new HashMap<>();

    private Slot(int number, Member member, Instance process) {
      this.number = number;
      this.member = member;
      this.process = process;
    }

    void addActive(Task task) {
      task.active = this;
      count(task, 1);
    }

    void removeActive(Task task) {
      task.active = null;
      count(task, -1);
    }

    private void count(Task task, int more) {
      actives += more;
      process.actives += more;
      kinds.merge(task.subtopology, more, Integer::sum);
    }

    /** How many active tasks it has of the same subtopology. */
    int likeIt(Task task) {
      return kinds.getOrDefault(task.subtopology, 0);
    }
  }

  /** An application instance, whose members share one state directory. */
  static final class Instance {
    final int number;

    /** For each rack tag, a number that stands for its value. */
    final int[] tags;

    int members;
    int actives;
    int standbys;

    private Instance(int number, int[] tags) {
      this.number = number;
      this.tags = tags;
    }
  }

  TaskDraft(TaskAssignmentInput input) {
    input.tasks().forEach((id, count) -> addTasks(id, count, input.stateful().contains(id)));
    List<Member> members =
        input.members().stream().sorted(Comparator.comparing(Member::id)).toList();
    SortedMap<String, Member> firstOfProcess = new TreeMap<>();
    members.forEach(member -> firstOfProcess.putIfAbsent(member.processId(), member));
    Map<String, Instance> byId = new HashMap<>();
    Map<@Nullable String, Integer> values = new HashMap<>();
    for (Member first : firstOfProcess.values()) {
      int[] tags =
          input.rackTags().stream()
              .mapToInt(
                  tag -> values.computeIfAbsent(first.clientTags().get(tag), none -> values.size()))
              .toArray();
      Instance process = new Instance(processes.size(), tags);
      processes.add(process);
      byId.put(first.processId(), process);
    }
    members.forEach(member -> add(member, Objects.requireNonNull(byId.get(member.processId()))));
  }

  private void addTasks(String subtopology, int count, boolean isStateful) {
    List<Task> its = new ArrayList<>(count);
    for (int partition = 0; partition < count; partition++) {
      its.add(new Task(new TaskId(subtopology, partition), bySubtopology.size(), isStateful));
    }
    bySubtopology.put(subtopology, its);
    tasks.addAll(its);
  }

  private void add(Member member, Instance process) {
    Slot slot = new Slot(slots.size(), member, process);
    slots.add(slot);
    process.members++;
    forEach(
        member.previous().active(),
        task -> {
          slot.previousActive.add(task);
          task.previousActive = slot;
          task.previousHolders.add(process);
          task.usableCopies.add(process);
        });
    forEach(
        member.previous().standby(),
        task -> {
          task.previousStandbys.add(slot);
          task.previousHolders.add(process);
          task.usableCopies.add(process);
        });
    forEach(
        member.previous().warmup(),
        task -> {
          task.wasWarmup = true;
          task.previousHolders.add(process);
        });
    forEach(member.restored(), task -> task.usableCopies.add(process));
  }

  /** Leaves out the tasks that do not exist any more. */
  private void forEach(Collection<TaskId> ids, Consumer<Task> action) {
    String subtopology = null;
    List<Task> its = List.of();
    for (TaskId id : ids) {
      if (!id.subtopologyId().equals(subtopology)) {
        subtopology = id.subtopologyId();
        its = bySubtopology.getOrDefault(subtopology, List.of());
      }
      if (id.partition() >= 0 && id.partition() < its.size()) {
        action.accept(its.get(id.partition()));
      }
    }
  }

  /** The tasks of each member, by member id. */
  Map<String, AssignedTasks> finish() {
    List<SortedSet<TaskId>> active = setForEachMember();
    List<SortedSet<TaskId>> standby = setForEachMember();
    List<SortedSet<TaskId>> warmup = setForEachMember();
    for (Task task : tasks) {
      active.get(task.owner().number).add(task.id);
      task.standbys.forEach(slot -> standby.get(slot.number).add(task.id));
      if (task.warmup != null) {
        warmup.get(task.warmup.number).add(task.id);
      }
    }
    Map<String, AssignedTasks> assignment = new HashMap<>();
    for (Slot slot : slots) {
      int i = slot.number;
      assignment.put(
          slot.member.id(), new AssignedTasks(active.get(i), standby.get(i), warmup.get(i)));
    }
    return assignment;
  }

  private List<SortedSet<TaskId>> setForEachMember() {
    return slots.stream().<SortedSet<TaskId>>map(slot -> new TreeSet<>()).toList();
  }
}
