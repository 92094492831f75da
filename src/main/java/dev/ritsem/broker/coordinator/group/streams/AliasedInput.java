package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.assignor.Aliases;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.TaskAssignmentInput.Member;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The input of a task assignor with {@link Aliases} for members, processes and subtopologies. */
final class AliasedInput {
  private final TaskAssignmentInput given;
  private final Aliases members;
  private final Aliases processes;
  private final Aliases subtopologies;

  AliasedInput(TaskAssignmentInput given) {
    this.given = given;
    members = new Aliases(given.members().stream().map(Member::id));
    processes = new Aliases(given.members().stream().map(Member::processId));
    Stream<String> previous =
        given.members().stream()
            .flatMap(member -> Stream.concat(member.previous().all(), member.restored().stream()))
            .map(TaskId::subtopologyId);
    subtopologies = new Aliases(Stream.concat(given.tasks().keySet().stream(), previous));
  }

  TaskAssignmentInput input() {
    NavigableMap<String, Integer> tasks = new TreeMap<>();
    given.tasks().forEach((id, count) -> tasks.put(subtopologies.of(id), count));
    return new TaskAssignmentInput(
        tasks,
        given.tasks().keySet().stream()
            .filter(given.stateful()::contains)
            .map(subtopologies::of)
            .collect(Collectors.toSet()),
        given.standbyReplicas(),
        given.rackTags(),
        given.warmups(),
        given.members().stream().map(this::aliased).toList());
  }

  /** An assignment for {@link #input} with the real names. */
  Map<String, AssignedTasks> named(Map<String, AssignedTasks> assignment) {
    Map<String, AssignedTasks> named = new HashMap<>();
    assignment.forEach(
        (alias, tasks) -> named.put(members.name(alias), renamed(tasks, subtopologies::name)));
    return named;
  }

  private Member aliased(Member member) {
    return new Member(
        members.of(member.id()),
        processes.of(member.processId()),
        member.clientTags(),
        renamed(member.previous(), subtopologies::of),
        member.reportsPositions(),
        renamed(member.restored(), subtopologies::of));
  }

  private static AssignedTasks renamed(AssignedTasks tasks, UnaryOperator<String> names) {
    return new AssignedTasks(
        renamed(tasks.active(), names),
        renamed(tasks.standby(), names),
        renamed(tasks.warmup(), names));
  }

  private static SortedSet<TaskId> renamed(Collection<TaskId> tasks, UnaryOperator<String> names) {
    SortedSet<TaskId> renamed = new TreeSet<>();
    tasks.forEach(
        task -> renamed.add(new TaskId(names.apply(task.subtopologyId()), task.partition())));
    return renamed;
  }
}
