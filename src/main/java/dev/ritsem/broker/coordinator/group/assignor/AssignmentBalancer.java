package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Balances an assignment of members with different subscriptions. A member with too many partitions
 * gives one to a member that has at least two fewer, directly or through a chain of members. When
 * no such chain exists, the assignment is optimal: the sum of squares of the members' partition
 * counts is minimal.
 *
 * <p>The search is limited to {@link #STEPS}; a huge group may keep a less balanced assignment.
 */
final class AssignmentBalancer {
  /** Maximum number of examined member-topic pairs; about a second of work. */
  static final long STEPS = 20_000_000;

  /** What it counts to move a partition, or to sort a member among the others. */
  private static final int SLOW_STEP = 10;

  private static final Comparator<Subscriber> BY_LOAD =
      Comparator.comparingInt(member -> member.load);

  private final GroupSubscription group;
  private final AssignmentDraft draft;
  private final Map<TopicId, List<Subscriber>> subscribers = new HashMap<>();
  private final List<Subscriber> members = new ArrayList<>();
  private long stepsLeft = STEPS;
  private int searches;

  /** A member with all that a step of the search reads, so that it looks nothing up. */
  private static final class Subscriber {
    final String id;
    final List<TopicId> topics;
    final Map<TopicId, SortedSet<Integer>> partitions;
    int load;

    /** The last search that has reached it. */
    int search;

    /** How that search has reached it; null if it began here. */
    @Nullable Step reachedBy;

    Subscriber(MemberSubscription member, AssignmentDraft draft) {
      id = member.memberId();
      topics = member.topics().stream().sorted().toList();
      partitions = draft.of(id);
      load = draft.load(id);
    }

    SortedSet<Integer> of(TopicId topic) {
      return partitions.getOrDefault(topic, Collections.emptySortedSet());
    }
  }

  private record Step(Subscriber giver, TopicId topic) {}

  AssignmentBalancer(GroupSubscription group, AssignmentDraft draft) {
    this.group = group;
    this.draft = draft;
    for (MemberSubscription subscription : group.members()) {
      Subscriber member = new Subscriber(subscription, draft);
      members.add(member);
      for (TopicId topic : member.topics) {
        subscribers.computeIfAbsent(topic, id -> new ArrayList<>()).add(member);
      }
    }
  }

  void run() {
    assignUnowned();
    boolean moved = true;
    while (moved && stepsLeft > 0) {
      moved = false;
      for (Subscriber heavy : heaviestFirst()) {
        while (stepsLeft > 0 && moveOneFrom(heavy)) {
          moved = true;
        }
      }
    }
  }

  /**
   * Assigns partitions without an owner to the member with the fewest; topics with few subscribers
   * first.
   */
  private void assignUnowned() {
    List<TopicId> topics = new ArrayList<>(subscribers.keySet());
    topics.sort(
        Comparator.<TopicId>comparingInt(topic -> subscribersOf(topic).size())
            .thenComparing(topic -> topic));
    for (TopicId topic : topics) {
      assignUnowned(topic);
    }
  }

  private void assignUnowned(TopicId topic) {
    Queue<Subscriber> lightest = new PriorityQueue<>(BY_LOAD.thenComparing(member -> member.id));
    int count = group.partitions().getOrDefault(topic, 0);
    for (int partition = 0; partition < count; partition++) {
      if (!draft.isOwned(topic, partition)) {
        if (lightest.isEmpty()) {
          lightest.addAll(subscribersOf(topic));
        }
        Subscriber member = lightest.remove();
        give(member, topic, partition);
        lightest.add(member);
      }
    }
  }

  private List<Subscriber> heaviestFirst() {
    stepsLeft -= (long) SLOW_STEP * members.size();
    members.sort(BY_LOAD.reversed().thenComparing(member -> member.id));
    return members;
  }

  /**
   * Finds the shortest chain from the member to one with two fewer partitions, and moves a
   * partition along it.
   */
  private boolean moveOneFrom(Subscriber heavy) {
    int enough = heavy.load - 2;
    heavy.search = ++searches;
    heavy.reachedBy = null;
    Set<TopicId> spread = new HashSet<>();
    Deque<Subscriber> open = new ArrayDeque<>(List.of(heavy));
    while (!open.isEmpty()) {
      Subscriber giver = open.remove();
      for (TopicId topic : giver.topics) {
        stepsLeft--;
        if (spread.contains(topic) || giver.of(topic).isEmpty()) {
          continue;
        }
        spread.add(topic);
        Step step = new Step(giver, topic);
        for (Subscriber taker : subscribersOf(topic)) {
          stepsLeft--;
          if (taker.search == searches) {
            continue;
          }
          taker.search = searches;
          taker.reachedBy = step;
          if (taker.load <= enough) {
            moveAlong(taker);
            return true;
          }
          open.add(taker);
        }
      }
    }
    return false;
  }

  private void moveAlong(Subscriber end) {
    Subscriber taker = end;
    for (Step step = end.reachedBy; step != null; step = taker.reachedBy) {
      stepsLeft -= SLOW_STEP;
      int partition = step.giver.of(step.topic).last();
      draft.take(step.giver.id, step.topic, partition);
      step.giver.load--;
      give(taker, step.topic, partition);
      taker = step.giver;
    }
  }

  private void give(Subscriber member, TopicId topic, int partition) {
    draft.give(member.id, topic, partition);
    member.load++;
  }

  private List<Subscriber> subscribersOf(TopicId topic) {
    return subscribers.getOrDefault(topic, List.of());
  }
}
