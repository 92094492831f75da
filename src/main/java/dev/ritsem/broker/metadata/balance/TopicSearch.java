package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.wire.calls.BalancePlan.Cause;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Spreads the replicas and then the leaders of each topic evenly ({@link TopicSpread}). Totals per
 * broker cannot do that: they count an empty partition like a busy one, and a topic's load can
 * change faster than replicas move.
 */
final class TopicSearch {
  /** How many partitions of a broker are compared; the one that suits the loads best moves. */
  private static final int PARTITIONS_COMPARED = 64;

  private final PlanDraft draft;
  private final List<PlacedBroker> open;
  private final boolean isAnyJoining;

  /** A change of the leader that hands a leadership on to the next broker. */
  private record Handover(PlacedPartition partition, PlacedBroker from) {}

  TopicSearch(PlanDraft draft) {
    this.draft = draft;
    this.open = draft.placement().brokers().stream().filter(PlacedBroker::isOpen).toList();
    this.isAnyJoining = open.stream().anyMatch(draft::isJoining);
  }

  /** Returns whether the plan has changed. */
  boolean run() {
    boolean changed = false;
    if (open.stream().anyMatch(draft::isConcerned)) {
      for (List<PlacedPartition> topic : draft.topics()) {
        changed |= spreadReplicas(topic);
        changed |= spreadLeaders(topic);
      }
    }
    return changed;
  }

  private boolean isEven(List<PlacedPartition> topic, TopicSpread spread) {
    return open.stream()
        .noneMatch(broker -> draft.isConcerned(broker) && spread.isUneven(topic.get(0), broker));
  }

  /** The open brokers, those with the most of a topic first. */
  private List<PlacedBroker> ranked(List<PlacedPartition> topic, TopicSpread spread) {
    return open.stream()
        .sorted(Comparator.comparingInt(broker -> -spread.count(topic.get(0), broker)))
        .toList();
  }

  private boolean spreadReplicas(List<PlacedPartition> topic) {
    boolean changed = false;
    while (!isEven(topic, draft.replicaSpread()) && !draft.isExhausted() && moveOneReplica(topic)) {
      changed = true;
    }
    return changed;
  }

  private boolean moveOneReplica(List<PlacedPartition> topic) {
    TopicSpread spread = draft.replicaSpread();
    List<PlacedBroker> ranked = ranked(topic, spread);
    for (int last = ranked.size() - 1; last > 0; last--) {
      PlacedBroker to = ranked.get(last);
      for (PlacedBroker from : ranked.subList(0, last)) {
        if (draft.isConcerned(to)
            && spread.needs(topic.get(0), from, to)
            && moveOneReplica(topic, from, to)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean moveOneReplica(List<PlacedPartition> topic, PlacedBroker from, PlacedBroker to) {
    Optional<PlacedPartition> best =
        topic.stream()
            .filter(one ->
                one.position(from) != PlacedPartition.NONE
                    && draft.mayMove(one, one.position(from), to))
            .limit(PARTITIONS_COMPARED)
            .max(
                Comparator.comparingDouble(
                    one -> draft.shares().gain(one, one.position(from), to)));
    best.ifPresent(one ->
        draft.move(one, one.position(from), to, draft.isJoining(to) ? Cause.SHARE : Cause.TOPIC));
    return best.isPresent();
  }

  private boolean spreadLeaders(List<PlacedPartition> topic) {
    TopicSpread spread = draft.leaderSpread();
    boolean changed = false;
    while (!isEven(topic, spread) && !draft.isExhausted() && moveOneLeadership(topic)) {
      changed = true;
    }
    return changed;
  }

  private boolean moveOneLeadership(List<PlacedPartition> topic) {
    Map<PlacedBroker, List<PlacedPartition>> led =
        topic.stream().collect(Collectors.groupingBy(one -> one.replica(0)));
    for (PlacedBroker from : ranked(topic, draft.leaderSpread())) {
      if (draft.leaderSpread().hasSpare(topic.get(0), from) && handOn(from, led)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Searches the shortest chain of leader changes to a broker that needs a leadership. That broker
   * may have no replica of the partitions that the first one leads.
   */
  private boolean handOn(PlacedBroker first, Map<PlacedBroker, List<PlacedPartition>> led) {
    Map<PlacedBroker, Handover> reached = new HashMap<>();
    Deque<PlacedBroker> waiting = new ArrayDeque<>(List.of(first));
    for (PlacedBroker from = waiting.poll(); from != null; from = waiting.poll()) {
      for (PlacedPartition partition : led.getOrDefault(from, List.of())) {
        for (int position = 1; position < partition.size(); position++) {
          PlacedBroker to = partition.replica(position);
          if (to.equals(first) || reached.containsKey(to) || !mayLead(partition, position)) {
            continue;
          }
          reached.put(to, new Handover(partition, from));
          if (draft.leaderSpread().needs(partition, first, to)
              && (draft.isConcerned(first) || draft.isConcerned(to))) {
            carryOut(to, reached);
            return true;
          }
          waiting.add(to);
        }
      }
    }
    return false;
  }

  /** For a new node, the leaders of partitions that have just moved may change too. */
  private boolean mayLead(PlacedPartition partition, int position) {
    return draft.mayLead(partition, position)
        || (isAnyJoining && draft.isOnlyResting(partition) && partition.replica(position).isOpen());
  }

  private void carryOut(PlacedBroker last, Map<PlacedBroker, Handover> reached) {
    PlacedBroker to = last;
    for (Handover step = reached.get(to); step != null; step = reached.get(to)) {
      draft.lead(step.partition(), step.partition().position(to));
      to = step.from();
    }
  }
}
