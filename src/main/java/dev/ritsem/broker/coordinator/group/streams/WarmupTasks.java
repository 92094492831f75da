package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.streams.TaskDraft.Slot;
import dev.ritsem.broker.coordinator.group.streams.TaskDraft.Task;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Delays the moves of stateful tasks to processes without a copy of their state (KIP-441): a task
 * stays with its owner, and the new owner restores it as a warm-up task. When the copy has caught
 * up, the next assignment moves the task. So its records are processed meanwhile.
 *
 * <p>Only a few tasks are restored at a time; the others wait until it is their turn. Tasks move at
 * once to members that do not report how far they are.
 */
final class WarmupTasks {
  private WarmupTasks() {}

  /**
   * Takes back the moves that would interrupt the processing for a restoration.
   *
   * @param warmups how many tasks may be restored at a time; 0 if tasks move at once
   */
  static void delayMoves(TaskDraft draft, int warmups) {
    if (warmups == 0) {
      return;
    }
    List<Task> delayed =
        draft.tasks.stream()
            .filter(WarmupTasks::mustRestore)
            .sorted(Comparator.comparingInt(task -> task.owner().number))
            .toList();
    for (int i = 0; i < delayed.size(); i++) {
      Task task = delayed.get(i);
      Slot taker = task.owner();
      Slot owner = Objects.requireNonNull(task.previousActive);
      taker.removeActive(task);
      owner.addActive(task);
      // A process has at most one copy of a task.
      boolean hadStandby = task.standbys.removeIf(slot -> slot.process.equals(owner.process));
      if (i < warmups) {
        task.warmup = taker;
      } else if (hadStandby) {
        task.standbys.add(taker);
      }
    }
  }

  private static boolean mustRestore(Task task) {
    return task.isStateful
        && task.previousActive != null
        && task.owner().member.reportsPositions()
        && !task.usableCopies.contains(task.owner().process);
  }
}
