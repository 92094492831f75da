package dev.ritsem.broker.coordinator;

import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;

/**
 * The leader epochs in which this broker has led a partition without a break. No other broker has
 * appended in between, so the coordinator continues without loading. Not thread-safe.
 */
final class LedEpochs {
  private int current;

  /** The last of these epochs in the metadata image. */
  private int unbrokenUpTo;

  LedEpochs(int first) {
    this.current = first;
    this.unbrokenUpTo = first;
  }

  /** The leader epoch for appends. */
  int current() {
    return current;
  }

  void extend(int upTo) {
    unbrokenUpTo = upTo;
  }

  /** Whether the broker still leads; the current epoch becomes that of the replica. */
  boolean follow(PartitionView view) {
    return view.role() == Role.LEADER && follow(view.leaderEpoch());
  }

  /**
   * Whether this broker has led without a break up to the epoch. The direct successor of the
   * current epoch always qualifies.
   */
  boolean follow(int epoch) {
    boolean follows = epoch >= current && epoch <= Math.max(current + 1, unbrokenUpTo);
    if (follows) {
      current = epoch;
    }
    return follows;
  }
}
