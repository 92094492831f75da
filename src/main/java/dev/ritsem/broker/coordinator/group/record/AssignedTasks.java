package dev.ritsem.broker.coordinator.group.record;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The tasks of a member of a streams group by role, like Kafka's TasksTuple. Immutable.
 *
 * @param active tasks that process records
 * @param standby copies of the state of other members' tasks
 * @param warmup copies that will become active when they have caught up
 */
public record AssignedTasks(
    SortedSet<TaskId> active, SortedSet<TaskId> standby, SortedSet<TaskId> warmup) {
  public static final AssignedTasks NONE =
      new AssignedTasks(
          Collections.emptySortedSet(), Collections.emptySortedSet(), Collections.emptySortedSet());

  public AssignedTasks {
    active = Collections.unmodifiableSortedSet(active);
    standby = Collections.unmodifiableSortedSet(standby);
    warmup = Collections.unmodifiableSortedSet(warmup);
  }

  public static AssignedTasks of(
      Collection<TaskId> active, Collection<TaskId> standby, Collection<TaskId> warmup) {
    return new AssignedTasks(new TreeSet<>(active), new TreeSet<>(standby), new TreeSet<>(warmup));
  }

  public boolean isEmpty() {
    return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
  }

  /** All tasks of which the member has a copy. */
  public Stream<TaskId> all() {
    return Stream.of(active, standby, warmup).flatMap(Collection::stream);
  }

  public AssignedTasks plus(AssignedTasks other) {
    return combine(
        other,
        (mine, theirs) -> {
          SortedSet<TaskId> both = new TreeSet<>(mine);
          both.addAll(theirs);
          return both;
        });
  }

  public AssignedTasks minus(AssignedTasks other) {
    return combine(
        other,
        (mine, theirs) -> {
          SortedSet<TaskId> rest = new TreeSet<>(mine);
          rest.removeAll(theirs);
          return rest;
        });
  }

  /** The tasks that both have in the same role. */
  public AssignedTasks common(AssignedTasks other) {
    return minus(minus(other));
  }

  public boolean containsAll(AssignedTasks other) {
    return other.minus(this).isEmpty();
  }

  private AssignedTasks combine(AssignedTasks other, BinaryOperator<SortedSet<TaskId>> sets) {
    return new AssignedTasks(
        sets.apply(active, other.active),
        sets.apply(standby, other.standby),
        sets.apply(warmup, other.warmup));
  }
}
