package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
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
  /** Maximum number of examined member-topic pairs; a fraction of a second. */
  static final long STEPS = 20_000_000;

  /** What it counts to sort a member among the others. */
  private static final int SORT_STEPS = 10;

  /** What it counts to move a partition. */
  private static final int MOVE_STEPS = 50;

  private static final Comparator<Subscriber> LIGHTEST_FIRST =
      (a, b) -> a.load == b.load ? a.number - b.number : a.load - b.load;

  private static final Comparator<Subscriber> HEAVIEST_FIRST =
      (a, b) -> a.load == b.load ? a.number - b.number : b.load - a.load;

  private final AssignmentDraft draft;

  /** In the order of their IDs. */
  private final List<SharedTopic> topics = new ArrayList<>();

  private final List<Subscriber> members = new ArrayList<>();
  private long stepsLeft = STEPS;
  private int searches;

  private static final class SharedTopic {
    final int number;
    final TopicId id;
    final int partitions;
    final List<Subscriber> subscribers = new ArrayList<>();

    /** The last search that has offered it to its subscribers. */
    int search;

    SharedTopic(int number, TopicId id, int partitions) {
      this.number = number;
      this.id = id;
      this.partitions = partitions;
    }
  }

  /** A member with all that a step of the search reads, so that it looks nothing up. */
  private static final class Subscriber {
    final int number;
    final String id;

    /** The numbers of its topics, in order. */
    final int[] topics;

    /** How many partitions it has of each. */
    final int[] held;

    int load;

    /** The last search that has reached it. */
    int search;

    /** How that search has reached it; null if it began here. */
    @Nullable Step reachedBy;

    Subscriber(int number, String id, int[] topics) {
      this.number = number;
      this.id = id;
      this.topics = topics;
      this.held = new int[topics.length];
    }

    void count(SharedTopic topic, int more) {
      held[Arrays.binarySearch(topics, topic.number)] += more;
      load += more;
    }
  }

  private record Step(Subscriber giver, SharedTopic topic) {}

  AssignmentBalancer(GroupSubscription group, AssignmentDraft draft) {
    this.draft = draft;
    group
        .partitions()
        .forEach((id, count) -> topics.add(new SharedTopic(topics.size(), id, count)));
    Map<TopicId, SharedTopic> byId = new HashMap<>();
    topics.forEach(topic -> byId.put(topic.id, topic));
    Function<TopicId, SharedTopic> find = id -> Objects.requireNonNull(byId.get(id));
    for (MemberSubscription subscription : group.members()) {
      int[] numbers =
          subscription.topics().stream().mapToInt(id -> find.apply(id).number).sorted().toArray();
      Subscriber member = new Subscriber(members.size(), subscription.memberId(), numbers);
      members.add(member);
      for (int number : numbers) {
        topics.get(number).subscribers.add(member);
      }
      draft.of(member.id).forEach((id, kept) -> member.count(find.apply(id), kept.size()));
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
    topics.stream()
        .filter(topic -> !topic.subscribers.isEmpty())
        .sorted(Comparator.comparingInt(topic -> topic.subscribers.size()))
        .forEach(this::assignUnowned);
  }

  private void assignUnowned(SharedTopic topic) {
    Queue<Subscriber> lightest = new PriorityQueue<>(LIGHTEST_FIRST);
    for (int partition = 0; partition < topic.partitions; partition++) {
      if (!draft.isOwned(topic.id, partition)) {
        if (lightest.isEmpty()) {
          lightest.addAll(topic.subscribers);
        }
        Subscriber member = lightest.remove();
        give(member, topic, partition);
        lightest.add(member);
      }
    }
  }

  private List<Subscriber> heaviestFirst() {
    stepsLeft -= (long) SORT_STEPS * members.size();
    members.sort(HEAVIEST_FIRST);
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
    Deque<Subscriber> open = new ArrayDeque<>(List.of(heavy));
    while (!open.isEmpty()) {
      Subscriber giver = open.remove();
      for (int i = 0; i < giver.topics.length; i++) {
        stepsLeft--;
        if (giver.held[i] == 0 || topics.get(giver.topics[i]).search == searches) {
          continue;
        }
        SharedTopic topic = topics.get(giver.topics[i]);
        topic.search = searches;
        Step step = new Step(giver, topic);
        for (Subscriber taker : topic.subscribers) {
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
      stepsLeft -= MOVE_STEPS;
      int partition = Objects.requireNonNull(draft.of(step.giver.id).get(step.topic.id)).last();
      draft.take(step.giver.id, step.topic.id, partition);
      step.giver.count(step.topic, -1);
      give(taker, step.topic, partition);
      taker = step.giver;
    }
  }

  private void give(Subscriber member, SharedTopic topic, int partition) {
    draft.give(member.id, topic.id, partition);
    member.count(topic, 1);
  }
}
