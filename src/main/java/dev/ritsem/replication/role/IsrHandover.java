package dev.ritsem.replication.role;

import dev.ritsem.metadata.topic.IsrProposal;
import org.jspecify.annotations.Nullable;

/**
 * What a leader knows of its ISR beyond the metadata image. A later role in the same leader epoch
 * needs it: otherwise it would acknowledge records that a new member of the ISR lacks.
 *
 * @param committed the newest registration, which may have come with the controller's response
 * @param proposal in flight; null if there is none
 */
public record IsrHandover(LeaderAndIsr committed, @Nullable IsrProposal proposal) {
  /** The newer one of this registration and that of an image. */
  public LeaderAndIsr newest(LeaderAndIsr assigned) {
    return committed.leaderEpoch().equals(assigned.leaderEpoch())
            && committed.partitionEpoch() > assigned.partitionEpoch()
        ? committed
        : assigned;
  }
}
