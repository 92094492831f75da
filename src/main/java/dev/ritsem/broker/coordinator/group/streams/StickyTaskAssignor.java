package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.streams.TaskDraft.Instance;
import dev.ritsem.broker.coordinator.group.streams.TaskDraft.Slot;
import dev.ritsem.broker.coordinator.group.streams.TaskDraft.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the tasks of a streams group, with few movements. The counterpart of Kafka's assignor
 * with the same name.
 *
 * <ul>
 *   <li>The numbers of active tasks of two members differ by at most one, and members keep the
 *       tasks that they have as far as this allows.
 *   <li>A stateful task moves to a process that has a copy of its state, if there is one with room.
 *   <li>The copies of a task are in different processes, and in different racks where the client
 *       tags allow it.
 * </ul>
 *
 * The result depends only on the input, not on the order of members.
 */
final class StickyTaskAssignor {
  static final String NAME = "sticky";

  /** A task is offered to at most so many of the members with the fewest tasks. */
  private static final int CANDIDATES_MAX = 100;

  /** How many offers are made for all active tasks, and how many for all standby tasks. */
  private static final int OFFERS_MAX = 1_000_000;

  /** How many tags are compared for these offers. */
  private static final long RACK_STEPS = 20_000_000;

  private static final Comparator<Slot> LEAST_LOADED_FIRST =
      (a, b) -> compare(a.actives + a.standbys, b.actives + b.standbys, a.number, b.number);

  private static final Comparator<Instance> FEWEST_STANDBYS_FIRST =
      (a, b) -> compare(a.standbys / a.members, b.standbys / b.members, a.number, b.number);

  private static final Comparator<Slot> LIGHTEST_FIRST =
      (a, b) -> compare(a.actives, b.actives, a.number, b.number);

  private final TaskDraft draft;

  /** The members while active tasks are placed: all, and those of each process. */
  private final SortedSet<Slot> lightest = new TreeSet<>(LIGHTEST_FIRST);

  private final List<NavigableSet<Slot>> lightestOfProcess;

  /** So many members are offered an active task. */
  private final int candidatesMax;

  /** Active tasks that each member has at least. */
  private final int share;

  /** How many more members may have one task more than the others. */
  private int extras;

  private StickyTaskAssignor(TaskDraft draft) {
    this.draft = draft;
    this.lightestOfProcess = setForEachProcess(LIGHTEST_FIRST);
    int tasks = draft.tasks.size();
    this.candidatesMax = Math.min(CANDIDATES_MAX, divideUp(OFFERS_MAX, Math.max(1, tasks)));
    this.share = tasks / draft.slots.size();
    this.extras = tasks % draft.slots.size();
  }

  /** The tasks of each member, by member id. */
  static Map<String, AssignedTasks> assign(TaskAssignmentInput input) {
    if (input.members().isEmpty()) {
      return Map.of();
    }
    TaskDraft draft = new TaskDraft(input);
    new StickyTaskAssignor(draft).placeAll(input.standbyReplicas());
    WarmupTasks.delayMoves(draft, input.warmups());
    return draft.finish();
  }

  private void placeAll(int standbyReplicas) {
    // Those of equal partitions together, so that subtopologies are spread evenly.
    List<Task> tasks =
        draft.tasks.stream().sorted(Comparator.comparingInt(task -> task.id.partition())).toList();
    List<Task> stateful = tasks.stream().filter(task -> task.isStateful).toList();
    draft.slots.forEach(this::keepActive);
    draft.slots.forEach(this::rank);
    // stateful tasks choose first, because only they care where they run
    stateful.forEach(this::placeActive);
    tasks.forEach(this::placeActive);
    int replicas = Math.min(standbyReplicas, draft.processes.size() - 1);
    if (replicas > 0 && !stateful.isEmpty()) {
      new Standbys(stateful, replicas).placeAll();
    }
  }

  /** Keeps the member's active tasks, except for those that others should have. */
  private void keepActive(Slot slot) {
    slot.previousActive.stream().filter(task -> task.active == null).forEach(slot::addActive);
    int most = share;
    if (slot.actives > share && extras > 0) {
      extras--;
      most++;
    }
    // First those that another member restores already.
    giveUp(slot, most, task -> task.wasWarmup);
    giveUp(slot, most, task -> true);
  }

  /**
   * Removes some of these tasks until the member has no more than it may keep: each from the
   * subtopology of which it has most, so that the kinds stay mixed.
   */
  private static void giveUp(Slot slot, int most, Predicate<Task> among) {
    Map<Integer, Deque<Task>> bySubtopology = new HashMap<>();
    for (Task task : slot.previousActive) {
      if (slot.equals(task.active) && among.test(task)) {
        bySubtopology.computeIfAbsent(task.subtopology, first -> new ArrayDeque<>()).add(task);
      }
    }
    Comparator<Task> mostFirst =
        (a, b) -> compare(slot.likeIt(b), slot.likeIt(a), b.subtopology, a.subtopology);
    Queue<Deque<Task>> kinds = new PriorityQueue<>(Comparator.comparing(Deque::getLast, mostFirst));
    kinds.addAll(bySubtopology.values());
    while (slot.actives > most && !kinds.isEmpty()) {
      Deque<Task> kind = kinds.remove();
      slot.removeActive(kind.removeLast());
      if (!kind.isEmpty()) {
        kinds.add(kind);
      }
    }
  }

  private void rank(Slot slot) {
    lightest.add(slot);
    lightestOfProcess.get(slot.process.number).add(slot);
  }

  /** Finds an owner unless it has one: if the task has state, preferably one with a copy. */
  private void placeActive(Task task) {
    if (task.active != null) {
      return;
    }
    Slot best = null;
    if (task.isStateful) {
      for (Instance process : task.previousHolders) {
        best = bestOf(lightestOfProcess.get(process.number), best, task);
      }
    }
    if (best == null) {
      best = Objects.requireNonNull(bestOf(lightest, null, task));
    }
    if (best.actives == share) {
      extras--;
    }
    lightest.remove(best);
    lightestOfProcess.get(best.process.number).remove(best);
    best.addActive(task);
    rank(best);
  }

  /** The best so far, unless one of these members has room for the task and suits it better. */
  private @Nullable Slot bestOf(SortedSet<Slot> members, @Nullable Slot soFar, Task task) {
    int most = share + (extras > 0 ? 1 : 0);
    int offers = 0;
    Slot best = soFar;
    for (Slot slot : members) {
      if (offers++ == candidatesMax || slot.actives >= most) {
        break;
      }
      if (best == null || suitsBetter(slot, best, task)) {
        best = slot;
      }
    }
    return best;
  }

  private static boolean suitsBetter(Slot one, Slot other, Task task) {
    int order = compare(one.actives, other.actives, one.likeIt(task), other.likeIt(task));
    int ofProcess = one.process.actives / one.process.members;
    int ofOtherProcess = other.process.actives / other.process.members;
    return (order == 0 ? compare(ofProcess, ofOtherProcess, one.number, other.number) : order) < 0;
  }

  /** Places the standby tasks, without visiting each member for each of them. */
  private final class Standbys {
    private final List<Task> tasks;
    private final int replicas;
    private final int perSlot;

    /** So many processes are asked for another rack; in all but huge groups that is each one. */
    private final long offersMax;

    private final SortedSet<Instance> fewest = new TreeSet<>(FEWEST_STANDBYS_FIRST);
    private final List<NavigableSet<Slot>> leastLoaded = setForEachProcess(LEAST_LOADED_FIRST);

    /** A process, in how many tags it is like those with a copy, and whether it had one. */
    private record Offer(Instance process, int sharedTags, boolean isFull, boolean hadCopy) {
      boolean isBetterThan(Offer other) {
        if (sharedTags != other.sharedTags) {
          return sharedTags < other.sharedTags;
        } else if (isFull != other.isFull) {
          return other.isFull;
        }
        return hadCopy == other.hadCopy
            ? FEWEST_STANDBYS_FIRST.compare(process, other.process) < 0
            : hadCopy;
      }
    }

    Standbys(List<Task> tasks, int replicas) {
      this.tasks = tasks;
      this.replicas = replicas;
      this.perSlot = divideUp(tasks.size() * replicas, draft.slots.size());
      long tags = (long) replicas * Math.max(1, draft.processes.get(0).tags.length);
      this.offersMax = Math.min(OFFERS_MAX, RACK_STEPS / tags) / tasks.size() / replicas;
      fewest.addAll(draft.processes);
      draft.slots.forEach(slot -> leastLoaded.get(slot.process.number).add(slot));
    }

    void placeAll() {
      for (int replica = 0; replica < replicas; replica++) {
        tasks.forEach(this::place);
      }
      if (tasks.stream().allMatch(this::hadAllStandbys) && !isBetterThanBefore()) {
        for (Task task : tasks) {
          task.standbys.clear();
          task.standbys.addAll(task.previousStandbys);
        }
      }
    }

    private void place(Task task) {
      Instance process = processFor(task);
      NavigableSet<Slot> members = leastLoaded.get(process.number);
      Slot slot =
          task.previousStandbys.stream()
              .filter(one -> one.process.equals(process) && one.standbys < perSlot)
              .min(LEAST_LOADED_FIRST)
              .orElseGet(members::first);
      fewest.remove(process);
      members.remove(slot);
      task.standbys.add(slot);
      slot.standbys++;
      process.standbys++;
      members.add(slot);
      fewest.add(process);
    }

    /** Asks those with the fewest standby tasks up to one in another rack, and previous holders. */
    private Instance processFor(Task task) {
      List<Instance> others = holders(task, task.standbys);
      Offer best = null;
      int offers = 0;
      for (Instance process : fewest) {
        if (!others.contains(process)) {
          best = better(best, process, task, others);
          if (best.sharedTags() == 0 || ++offers >= offersMax) {
            break;
          }
        }
      }
      for (Instance process : task.previousHolders) {
        if (!others.contains(process)) {
          best = better(best, process, task, others);
        }
      }
      return Objects.requireNonNull(best).process();
    }

    private Offer better(@Nullable Offer best, Instance process, Task task, List<Instance> others) {
      Offer offer =
          new Offer(
              process,
              sharedTags(process, others),
              process.standbys >= perSlot * process.members,
              task.previousHolders.contains(process));
      return best == null || offer.isBetterThan(best) ? offer : best;
    }

    /** Whether its previous standby tasks are enough, and all copies in different processes. */
    private boolean hadAllStandbys(Task task) {
      return task.previousStandbys.size() == replicas
          && holders(task, task.previousStandbys).stream().distinct().count() == 1 + replicas;
    }

    /** Whether copies are in more racks now, or else the processes are more even. */
    private boolean isBetterThanBefore() {
      Function<Task, List<Slot>> now = task -> task.standbys;
      Function<Task, List<Slot>> before = task -> task.previousStandbys;
      return compare(alikeTags(now), alikeTags(before), overload(now), overload(before)) < 0;
    }

    /** In how many tags copies of one task are alike. */
    private int alikeTags(Function<Task, List<Slot>> standbys) {
      int shared = 0;
      for (Task task : tasks) {
        List<Instance> copies = holders(task, standbys.apply(task));
        for (int i = 1; i < copies.size(); i++) {
          shared += sharedTags(copies.get(i), copies.subList(0, i));
        }
      }
      return shared;
    }

    /** The most standby tasks that a process has beyond its part. */
    private int overload(Function<Task, List<Slot>> standbys) {
      int[] counts = new int[draft.processes.size()];
      int overload = 0;
      for (Task task : tasks) {
        for (Slot slot : standbys.apply(task)) {
          int count = ++counts[slot.process.number];
          overload = Math.max(overload, count - perSlot * slot.process.members);
        }
      }
      return overload;
    }
  }

  private static List<Instance> holders(Task task, List<Slot> standbys) {
    List<Instance> holders = new ArrayList<>(1 + standbys.size());
    holders.add(task.owner().process);
    standbys.forEach(slot -> holders.add(slot.process));
    return holders;
  }

  /** In how many tags the candidate has the same value as a process with a copy. */
  private static int sharedTags(Instance candidate, List<Instance> holders) {
    int shared = 0;
    for (Instance holder : holders) {
      for (int tag = 0; tag < candidate.tags.length; tag++) {
        shared += candidate.tags[tag] == holder.tags[tag] ? 1 : 0;
      }
    }
    return shared;
  }

  private List<NavigableSet<Slot>> setForEachProcess(Comparator<Slot> order) {
    return draft.processes.stream().<NavigableSet<Slot>>map(one -> new TreeSet<>(order)).toList();
  }

  /** Compares the first two numbers, and if they are equal the other two. */
  private static int compare(int one, int other, int thenOne, int thenOther) {
    return one == other ? Integer.compare(thenOne, thenOther) : Integer.compare(one, other);
  }

  private static int divideUp(int amount, int parts) {
    return (amount + parts - 1) / parts;
  }
}
