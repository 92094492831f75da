package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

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

  private final GroupSubscription group;
  private final AssignmentDraft draft;
  private final Map<TopicId, List<String>> subscribers = new TreeMap<>();
  private final Map<String, List<TopicId>> topicsOf = new HashMap<>();
  private long stepsLeft = STEPS;

  AssignmentBalancer(GroupSubscription group, AssignmentDraft draft) {
    this.group = group;
    this.draft = draft;
    for (MemberSubscription member : group.members()) {
      List<TopicId> topics = member.topics().stream().sorted().toList();
      topicsOf.put(member.memberId(), topics);
      for (TopicId topic : topics) {
        subscribers.computeIfAbsent(topic, id -> new ArrayList<>()).add(member.memberId());
      }
    }
  }

  void run() {
    assignUnowned();
    boolean moved = true;
    while (moved && stepsLeft > 0) {
      moved = false;
      for (String heavy : heaviestFirst()) {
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
    topics.sort(Comparator.comparingInt(topic -> subscribersOf(topic).size()));
    for (TopicId topic : topics) {
      assignUnowned(topic);
    }
  }

  private void assignUnowned(TopicId topic) {
    Queue<String> lightest =
        new PriorityQueue<>(Comparator.<String>comparingInt(draft::load).thenComparing(id -> id));
    int count = group.partitions().getOrDefault(topic, 0);
    for (int partition = 0; partition < count; partition++) {
      if (!draft.isOwned(topic, partition)) {
        if (lightest.isEmpty()) {
          lightest.addAll(subscribersOf(topic));
        }
        String member = lightest.remove();
        draft.give(member, topic, partition);
        lightest.add(member);
      }
    }
  }

  private List<String> heaviestFirst() {
    List<String> members = new ArrayList<>(topicsOf.keySet());
    members.sort(Comparator.<String>comparingInt(draft::load).reversed().thenComparing(id -> id));
    return members;
  }

  /**
   * Finds the shortest chain from the member to one with two fewer partitions, and moves a
   * partition along it.
   */
  private boolean moveOneFrom(String heavy) {
    int enough = draft.load(heavy) - 2;
    Map<String, Step> reachedBy = new HashMap<>();
    Set<TopicId> spread = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(heavy));
    while (!open.isEmpty()) {
      String giver = open.remove();
      for (TopicId topic : topics(giver)) {
        stepsLeft--;
        if (draft.of(giver, topic).isEmpty() || !spread.add(topic)) {
          continue;
        }
        for (String taker : subscribersOf(topic)) {
          stepsLeft--;
          if (taker.equals(heavy) || reachedBy.containsKey(taker)) {
            continue;
          }
          reachedBy.put(taker, new Step(giver, topic));
          if (draft.load(taker) <= enough) {
            moveAlong(taker, reachedBy);
            return true;
          }
          open.add(taker);
        }
      }
    }
    return false;
  }

  private void moveAlong(String end, Map<String, Step> reachedBy) {
    String taker = end;
    Step step = reachedBy.get(taker);
    while (step != null) {
      int partition = draft.of(step.giver, step.topic).last();
      draft.take(step.giver, step.topic, partition);
      draft.give(taker, step.topic, partition);
      taker = step.giver;
      step = reachedBy.get(taker);
    }
  }

  private List<String> subscribersOf(TopicId topic) {
    return subscribers.getOrDefault(topic, List.of());
  }

  private List<TopicId> topics(String member) {
    return topicsOf.getOrDefault(member, List.of());
  }

  private record Step(String giver, TopicId topic) {}
}
