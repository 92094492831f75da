package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import java.util.List;

/**
 * A partition in a balance plan, with its load.
 *
 * @param replicas the preferred leader first
 * @param inSync those of them that are in sync
 * @param minRacks its topic's ritsem.min.insync.racks
 * @param bytes on the disk of each replica
 * @param bytesIn written per second
 * @param bytesOut read by clients per second
 */
public record BalancedPartition(
    TopicPartition id,
    List<BrokerId> replicas,
    List<BrokerId> inSync,
    int minRacks,
    Motion motion,
    long bytes,
    double bytesIn,
    double bytesOut) {
  /** Whether a partition may move now. */
  public enum Motion {
    STEADY,
    /** Its replicas are being copied. */
    MOVING,
    /** It has moved a short time ago. */
    RESTING,
    /** Its topic is excluded, so it moves only off nodes that leave or are lost. */
    EXCLUDED
  }

  public BalancedPartition {
    replicas = List.copyOf(replicas);
    inSync = List.copyOf(inSync);
  }

  /** One that may be in any racks. */
  public BalancedPartition(
      TopicPartition id,
      List<BrokerId> replicas,
      List<BrokerId> inSync,
      Motion motion,
      long bytes,
      double bytesIn,
      double bytesOut) {
    this(id, replicas, inSync, /* minRacks= */ 1, motion, bytes, bytesIn, bytesOut);
  }
}
