package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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

  /** A task is offered to so many of the members with the fewest tasks. */
  private static final int CANDIDATES_MAX = 100;

  /** How many tags are compared to find racks for all standby tasks; under a second of work. */
  private static final long RACK_STEPS = 5_000_000;

  private static final Comparator<Slot> LEAST_LOADED_FIRST =
      Comparator.comparingInt(Slot::load).thenComparing(slot -> slot.member.id());

  private static final Comparator<Instance> FEWEST_STANDBYS_FIRST =
      Comparator.<Instance>comparingInt(process -> process.standbys / process.slots.size())
          .thenComparing(process -> process.slots.get(0).member.processId());

  private static final Comparator<Slot> LIGHTEST_FIRST =
      Comparator.<Slot>comparingInt(slot -> slot.active.size())
          .thenComparing(slot -> slot.member.id());

  private final TaskAssignmentInput input;
  private final List<Slot> slots = new ArrayList<>();
  private final SortedMap<String, Instance> processes = new TreeMap<>();

  /** The members while active tasks are placed. */
  private final SortedSet<Slot> lightest = new TreeSet<>(LIGHTEST_FIRST);

  /** The processes that had a copy of each task. */
  private final Map<TaskId, List<Instance>> previousHolders = new HashMap<>();

  /** The tasks that were restored to move. */
  private final Set<TaskId> warmups = new HashSet<>();

  /** Active tasks that each member has at least. */
  private final int share;

  /** How many more members may have one task more than the others. */
  private int extras;

  /** A member and its new tasks. */
  private static final class Slot {
    final TaskAssignmentInput.Member member;
    final Instance process;
    final Set<TaskId> active = new TreeSet<>();
    final Set<TaskId> standby = new TreeSet<>();

    /** The number of active tasks by subtopology. */
    final Map<String, Integer> kinds = new HashMap<>();

    Slot(TaskAssignmentInput.Member member, Instance process) {
      this.member = member;
      this.process = process;
    }

    int load() {
      return active.size() + standby.size();
    }

    void addActive(TaskId task) {
      active.add(task);
      kinds.merge(task.subtopologyId(), 1, Integer::sum);
    }

    void removeActive(TaskId task) {
      active.remove(task);
      kinds.merge(task.subtopologyId(), -1, Integer::sum);
    }

    /** How many active tasks it has of the same subtopology. */
    int likeIt(TaskId task) {
      return kinds.getOrDefault(task.subtopologyId(), 0);
    }
  }

  /** An application instance, whose members share one state directory. */
  private static final class Instance {
    final List<Slot> slots = new ArrayList<>();
    final SortedSet<Slot> lightest = new TreeSet<>(LIGHTEST_FIRST);

    /** The members while standby tasks are placed. */
    final NavigableSet<Slot> leastLoaded = new TreeSet<>(LEAST_LOADED_FIRST);

    final Set<TaskId> before = new HashSet<>();
    final Set<TaskId> copies = new HashSet<>();
    int standbys;

    /** For each rack tag, a number that stands for its value. */
    final int[] tags;

    Instance(int[] tags) {
      this.tags = tags;
    }
  }

  private StickyTaskAssignor(TaskAssignmentInput input) {
    this.input = input;
    Map<@Nullable String, Integer> tagValues = new HashMap<>();
    for (TaskAssignmentInput.Member member :
        input.members().stream()
            .sorted(Comparator.comparing(TaskAssignmentInput.Member::id))
            .toList()) {
      Instance process =
          processes.computeIfAbsent(
              member.processId(), id -> new Instance(tagsOf(member, tagValues)));
      Slot slot = new Slot(member, process);
      process.slots.add(slot);
      member.previous().all().forEach(process.before::add);
      warmups.addAll(member.previous().warmup());
      slots.add(slot);
    }
    for (Instance process : processes.values()) {
      process.before.forEach(
          task -> previousHolders.computeIfAbsent(task, id -> new ArrayList<>(1)).add(process));
    }
    int tasks = input.tasks().values().stream().mapToInt(Integer::intValue).sum();
    this.share = tasks / Math.max(1, slots.size());
    this.extras = tasks % Math.max(1, slots.size());
  }

  private int[] tagsOf(TaskAssignmentInput.Member member, Map<@Nullable String, Integer> values) {
    return input.rackTags().stream()
        .mapToInt(
            tag -> values.computeIfAbsent(member.clientTags().get(tag), first -> values.size()))
        .toArray();
  }

  /** The tasks of each member, by member id. */
  static Map<String, AssignedTasks> assign(TaskAssignmentInput input) {
    if (input.members().isEmpty()) {
      return Map.of();
    }
    AliasedInput aliased = new AliasedInput(input);
    TaskAssignmentInput shortened = aliased.input();
    return aliased.named(
        WarmupTasks.delayMoves(shortened, new StickyTaskAssignor(shortened).assign()));
  }

  private Map<String, AssignedTasks> assign() {
    List<TaskId> tasks = input.taskIds();
    Set<TaskId> open = new HashSet<>(tasks);
    slots.forEach(slot -> keepActive(slot, open));
    slots.forEach(this::rank);
    // stateful tasks choose first, because only they care where they run
    tasks.stream()
        .filter(open::contains)
        .sorted(Comparator.comparing(task -> !input.isStateful(task)))
        .forEach(this::placeActive);
    placeStandbys(tasks.stream().filter(input::isStateful).toList());
    Map<String, AssignedTasks> assignment = new HashMap<>();
    for (Slot slot : slots) {
      assignment.put(slot.member.id(), AssignedTasks.of(slot.active, slot.standby, Set.of()));
    }
    return assignment;
  }

  /** Keeps the member's active tasks, except for those that others should have. */
  private void keepActive(Slot slot, Set<TaskId> open) {
    for (TaskId task : slot.member.previous().active()) {
      if (open.contains(task)) {
        slot.addActive(task);
      }
    }
    int most = share;
    if (slot.active.size() > share && extras > 0) {
      extras--;
      most++;
    }
    // First those that another member restores already.
    giveUp(slot, most, warmups::contains);
    giveUp(slot, most, task -> true);
    open.removeAll(slot.active);
    slot.process.copies.addAll(slot.active);
  }

  /**
   * Removes some of these tasks until the member has no more than it may keep: each from the
   * subtopology of which it has most, so that the kinds stay mixed.
   */
  private static void giveUp(Slot slot, int most, Predicate<TaskId> among) {
    Map<String, Deque<TaskId>> bySubtopology = new HashMap<>();
    slot.active.stream()
        .filter(among)
        .forEach(
            task ->
                bySubtopology
                    .computeIfAbsent(task.subtopologyId(), id -> new ArrayDeque<>())
                    .add(task));
    Comparator<TaskId> order =
        Comparator.comparingInt(slot::likeIt).thenComparing(Comparator.naturalOrder());
    Queue<Deque<TaskId>> kinds =
        new PriorityQueue<>(Comparator.comparing(Deque::getLast, order.reversed()));
    kinds.addAll(bySubtopology.values());
    while (slot.active.size() > most && !kinds.isEmpty()) {
      Deque<TaskId> kind = kinds.remove();
      slot.removeActive(kind.removeLast());
      if (!kind.isEmpty()) {
        kinds.add(kind);
      }
    }
  }

  private void rank(Slot slot) {
    lightest.add(slot);
    slot.process.lightest.add(slot);
  }

  /** Members with room for an active task: if it has state, preferably those with a copy. */
  private List<Slot> candidates(TaskId task) {
    List<Slot> withCopy = new ArrayList<>();
    if (input.isStateful(task)) {
      previousHolders
          .getOrDefault(task, List.of())
          .forEach(process -> withCopy.addAll(withRoom(process.lightest)));
    }
    return withCopy.isEmpty() ? withRoom(lightest) : withCopy;
  }

  private List<Slot> withRoom(SortedSet<Slot> members) {
    int most = share + (extras > 0 ? 1 : 0);
    return members.stream()
        .limit(CANDIDATES_MAX)
        .filter(slot -> slot.active.size() < most)
        .toList();
  }

  private void placeActive(TaskId task) {
    Slot best =
        candidates(task).stream()
            .min(
                Comparator.<Slot>comparingInt(slot -> slot.active.size())
                    .thenComparingInt(slot -> slot.likeIt(task))
                    .thenComparingInt(
                        slot -> slot.process.copies.size() / slot.process.slots.size())
                    .thenComparing(slot -> slot.member.id()))
            .orElseThrow();
    if (best.active.size() == share) {
      extras--;
    }
    lightest.remove(best);
    best.process.lightest.remove(best);
    best.addActive(task);
    rank(best);
    best.process.copies.add(task);
  }

  private void placeStandbys(List<TaskId> tasks) {
    int replicas = Math.min(input.standbyReplicas(), processes.size() - 1);
    int perSlot = divideUp(tasks.size() * replicas, slots.size());
    if (replicas > 0 && !tasks.isEmpty()) {
      new Standbys(tasks, replicas, perSlot).placeAll();
    }
    Placement now = new Placement(slot -> slot.standby, perSlot);
    Placement before = new Placement(slot -> slot.member.previous().standby(), perSlot);
    if (before.isWhole(tasks, replicas) && before.compareTo(now) <= 0) {
      for (Slot slot : slots) {
        slot.standby.clear();
        slot.standby.addAll(slot.member.previous().standby());
      }
    }
  }

  /** A placement of all standby tasks, to compare the previous one with a new one. */
  private final class Placement implements Comparable<Placement> {
    private final Map<TaskId, List<Instance>> holders = new TreeMap<>();
    private int overload;

    Placement(Function<Slot, Set<TaskId>> standbys, int perSlot) {
      for (Instance process : processes.values()) {
        int standbysOfProcess = 0;
        for (Slot slot : process.slots) {
          slot.active.forEach(task -> hold(task, process));
          standbys.apply(slot).forEach(task -> hold(task, process));
          standbysOfProcess += standbys.apply(slot).size();
        }
        overload = Math.max(overload, standbysOfProcess - perSlot * process.slots.size());
      }
    }

    private void hold(TaskId task, Instance process) {
      holders.computeIfAbsent(task, id -> new ArrayList<>()).add(process);
    }

    /** Whether each of these tasks, and no other one, has its copies in different processes. */
    boolean isWhole(Collection<TaskId> tasks, int replicas) {
      Set<TaskId> replicated = new HashSet<>(tasks);
      return holders.entrySet().stream()
          .allMatch(
              task ->
                  task.getValue().size() == (replicated.contains(task.getKey()) ? 1 + replicas : 1)
                      && new HashSet<>(task.getValue()).size() == task.getValue().size());
    }

    /** In how many tags copies of one task are alike. */
    private int sharedTags() {
      int shared = 0;
      for (List<Instance> copies : holders.values()) {
        for (int i = 1; i < copies.size(); i++) {
          shared += StickyTaskAssignor.sharedTags(copies.get(i), copies.subList(0, i));
        }
      }
      return shared;
    }

    /** The better one first: with copies in more racks, then with more even processes. */
    @Override
    public int compareTo(Placement other) {
      int racks = Integer.compare(sharedTags(), other.sharedTags());
      return racks == 0 ? Integer.compare(overload, other.overload) : racks;
    }
  }

  /** Places the standby tasks, without visiting each member for each of them. */
  private final class Standbys {
    private final List<TaskId> tasks;
    private final int replicas;
    private final int perSlot;

    /** So many processes are asked for another rack; in all but huge groups that is each one. */
    private final long candidatesMax;

    private final SortedSet<Instance> fewest = new TreeSet<>(FEWEST_STANDBYS_FIRST);
    private final Map<TaskId, List<Instance>> holders = new HashMap<>();
    private final Map<TaskId, List<Slot>> previous = new HashMap<>();

    /** A process, and in how many tags it is like those with a copy. */
    private record Offer(Instance process, int sharedTags) {}

    Standbys(List<TaskId> tasks, int replicas, int perSlot) {
      this.tasks = tasks;
      this.replicas = replicas;
      this.perSlot = perSlot;
      long steps = (long) tasks.size() * replicas * replicas * Math.max(1, input.rackTags().size());
      this.candidatesMax = Math.max(1, RACK_STEPS / steps);
      fewest.addAll(processes.values());
      for (Slot slot : slots) {
        slot.process.leastLoaded.add(slot);
        slot.active.forEach(task -> holdersOf(task).add(slot.process));
        for (TaskId task : slot.member.previous().standby()) {
          previous.computeIfAbsent(task, id -> new ArrayList<>(1)).add(slot);
        }
      }
    }

    private List<Instance> holdersOf(TaskId task) {
      return holders.computeIfAbsent(task, id -> new ArrayList<>(1));
    }

    void placeAll() {
      for (int replica = 0; replica < replicas; replica++) {
        tasks.forEach(this::place);
      }
    }

    private void place(TaskId task) {
      Instance process = processFor(task);
      Slot slot =
          previous.getOrDefault(task, List.of()).stream()
              .filter(one -> one.process.equals(process) && one.standby.size() < perSlot)
              .min(LEAST_LOADED_FIRST)
              .orElseGet(process.leastLoaded::first);
      fewest.remove(process);
      process.leastLoaded.remove(slot);
      slot.standby.add(task);
      process.standbys++;
      process.leastLoaded.add(slot);
      fewest.add(process);
      process.copies.add(task);
      holdersOf(task).add(process);
    }

    private Instance processFor(TaskId task) {
      return offers(task).stream()
          .min(
              Comparator.comparingInt(Offer::sharedTags)
                  .thenComparing(
                      offer -> offer.process.standbys >= perSlot * offer.process.slots.size())
                  .thenComparing(offer -> !offer.process.before.contains(task))
                  .thenComparing(Offer::process, FEWEST_STANDBYS_FIRST))
          .orElseThrow()
          .process();
    }

    /** Those with the fewest standby tasks up to one in another rack, and those that had a copy. */
    private List<Offer> offers(TaskId task) {
      List<Instance> others = holdersOf(task);
      List<Offer> offers = new ArrayList<>();
      for (Instance process : fewest) {
        if (!others.contains(process)) {
          Offer offer = new Offer(process, sharedTags(process, others));
          offers.add(offer);
          if (offer.sharedTags() == 0 || offers.size() >= candidatesMax) {
            break;
          }
        }
      }
      for (Instance process : previousHolders.getOrDefault(task, List.of())) {
        if (!others.contains(process)) {
          offers.add(new Offer(process, sharedTags(process, others)));
        }
      }
      return offers;
    }
  }

  /** In how many tags the candidate has the same value as a process with a copy. */
  private static int sharedTags(Instance candidate, Collection<Instance> holders) {
    int shared = 0;
    for (Instance holder : holders) {
      for (int tag = 0; tag < candidate.tags.length; tag++) {
        shared += candidate.tags[tag] == holder.tags[tag] ? 1 : 0;
      }
    }
    return shared;
  }

  private static int divideUp(int amount, int parts) {
    return (amount + parts - 1) / parts;
  }
}
