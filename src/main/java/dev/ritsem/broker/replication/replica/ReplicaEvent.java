package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import java.util.List;

/**
 * The journaled events of a replica. {@link ReplicaEventSerializer} writes them: a change here is a
 * change of a format on disk.
 */
sealed interface ReplicaEvent {
  /** Leads from this epoch on, beginning with this ISR. */
  record BecameLeader(LeaderEpoch leaderEpoch, int partitionEpoch, List<BrokerId> isr)
      implements ReplicaEvent {
    public BecameLeader {
      isr = List.copyOf(isr);
    }
  }

  /** Follows this leader from this epoch on. */
  record BecameFollower(LeaderEpoch leaderEpoch, int partitionEpoch, BrokerId leader)
      implements ReplicaEvent {}

  /** The partition has no leader since this epoch. */
  record BecameOffline(LeaderEpoch leaderEpoch, int partitionEpoch) implements ReplicaEvent {}

  /**
   * The manifest of the log has changed.
   *
   * @param changes the new manifest, with only the segments that are new or different
   * @param removedSegments the base offsets of those that it no longer has
   */
  record LogChanged(LogManifest changes, List<Long> removedSegments) implements ReplicaEvent {
    public LogChanged {
      removedSegments = List.copyOf(removedSegments);
    }
  }

  /** A whole manifest in place of a lost one, to which no differences can be applied. */
  record LogRebuilt(LogManifest manifest) implements ReplicaEvent {}

  /** Never written: a replay has it in place of events that the journal has lost. */
  record EventsLost() implements ReplicaEvent {}

  /** The replica was deleted, with its topic or by a reassignment. */
  record Deleted() implements ReplicaEvent {}
}
