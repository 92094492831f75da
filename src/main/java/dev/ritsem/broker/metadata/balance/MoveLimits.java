package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BalancePlan.PlannedMove;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits how much moves at the same time, so that clients do not notice it. */
final class MoveLimits {
  /** Partitions that a broker copies or sends at once. */
  static final int PER_BROKER_MAX = 5;

  /** Leaderships that move at once; clients have to find their new leaders. */
  static final int LEADERSHIPS_MAX = 50;

  private final Map<BrokerId, Integer> busy = new HashMap<>();

  private MoveLimits() {}

  /** The next moves of a plan. */
  static List<PlannedMove> choose(
      ClusterImage image, BalanceImage state, List<PlannedMove> planned) {
    MoveLimits limits = new MoveLimits();
    for (PartitionRef ref : state.moving()) {
      PartitionRegistration moving = BalanceControl.find(image, ref);
      if (moving != null) {
        limits.count(participants(moving, moving.addingReplicas()));
      }
    }
    List<PlannedMove> chosen = new ArrayList<>();
    int leaderships = 0;
    for (PlannedMove move : planned) {
      if (move.targets().isEmpty()) {
        if (leaderships < LEADERSHIPS_MAX) {
          leaderships++;
          chosen.add(move);
        }
        continue;
      }
      PartitionRegistration now = TopicsImage.of(image).partition(move.partition());
      List<BrokerId> brokers = now == null ? List.of() : participants(now, move.targets());
      if (!brokers.isEmpty()
          && brokers.stream().allMatch(one -> limits.busy.getOrDefault(one, 0) < PER_BROKER_MAX)) {
        limits.count(brokers);
        chosen.add(move);
      }
    }
    return chosen;
  }

  private static List<BrokerId> participants(
      PartitionRegistration partition, List<BrokerId> targets) {
    List<BrokerId> brokers = new ArrayList<>(targets);
    BrokerId leader = partition.leader();
    if (leader != null) {
      brokers.add(leader);
    }
    return brokers;
  }

  private void count(List<BrokerId> brokers) {
    brokers.forEach(one -> busy.merge(one, 1, Integer::sum));
  }
}
