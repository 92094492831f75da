package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A replaced leader stops to respond. If it was paused for longer than its lease, it must stop
 * immediately: it may not respond with a state that is older than the responses of its successor.
 * In other cases it stops soon.
 *
 * <p>Soon, not immediately: a leader that does not receive the controller's decisions keeps its
 * lease while a majority of the voters has not received them either. The records that it serves
 * meanwhile are committed and stay so, but are not the newest.
 */
public final class NobodyServesThePast implements Invariant {
  private final long soonMs;
  private final Map<TopicIdPartition, TreeMap<Integer, Long>> firstServedMs = new HashMap<>();

  /**
   * @param soonMs for how long a replaced leader may go on
   */
  public NobodyServesThePast(long soonMs) {
    this.soonMs = soonMs;
  }

  @Override
  public void served(
      TopicIdPartition partition,
      BrokerId broker,
      int leaderEpoch,
      long nowMs,
      long stoodStillUntilMs) {
    TreeMap<Integer, Long> byEpoch = firstServedMs.computeIfAbsent(partition, p -> new TreeMap<>());
    byEpoch.putIfAbsent(leaderEpoch, nowMs);
    Map.Entry<Integer, Long> later = byEpoch.higherEntry(leaderEpoch);
    if (later == null) {
      return;
    }
    boolean awakened = later.getValue() < stoodStillUntilMs;
    if (awakened || nowMs - later.getValue() > soonMs) {
      throw new Violation(
          NobodyServesThePast.class,
          "broker %s serves %s in epoch %d, and epoch %d has been served for %d ms%s"
              .formatted(
                  broker,
                  partition,
                  leaderEpoch,
                  later.getKey(),
                  nowMs - later.getValue(),
                  awakened ? ", since before it went on" : ""));
    }
  }
}
