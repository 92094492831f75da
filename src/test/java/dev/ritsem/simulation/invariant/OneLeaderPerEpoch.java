package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;

/** A partition has at most one leader in each leader epoch. */
public final class OneLeaderPerEpoch implements Invariant {
  private final Map<Epoch, BrokerId> leaders = new HashMap<>();

  @Override
  public void leads(CommittedLog log, ReplicaSight replica, int leaderEpoch, long endOffset) {
    Epoch epoch = new Epoch(log.partition(), leaderEpoch);
    BrokerId before = leaders.putIfAbsent(epoch, replica.broker());
    if (before != null && !before.equals(replica.broker())) {
      throw new Violation(
          OneLeaderPerEpoch.class,
          "broker %s and broker %s both lead %s".formatted(before, replica.broker(), epoch));
    }
  }

  private record Epoch(TopicIdPartition partition, int leaderEpoch) {}
}
