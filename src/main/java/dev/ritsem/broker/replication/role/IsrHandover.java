package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a leader knows of its ISR beyond the metadata image. A later role in the same leader epoch
 * needs it: otherwise it would acknowledge records that a new member of the ISR lacks.
 *
 * @param committed the newest registration, which may have come with the controller's response
 * @param proposal in flight; null if there is none
 */
public record IsrHandover(LeaderAndIsr committed, @Nullable IsrProposal proposal) {
  /** For a leader that knows no more than the image. */
  public static IsrHandover of(LeaderAndIsr assigned) {
    return new IsrHandover(assigned, null);
  }

  /**
   * The replicas of the proposal; null if there is none, or it is based on another registration.
   */
  @Nullable Set<BrokerId> proposedIsr() {
    return proposal == null
            || proposal.leaderEpoch() != committed.leaderEpoch().value()
            || proposal.partitionEpoch() != committed.partitionEpoch()
        ? null
        : proposal.isr().stream().map(IsrMember::id).collect(Collectors.toUnmodifiableSet());
  }

  /** The newer one of this registration and that of an image. */
  public LeaderAndIsr newest(LeaderAndIsr assigned) {
    return committed.leaderEpoch().equals(assigned.leaderEpoch())
            && committed.partitionEpoch() > assigned.partitionEpoch()
        ? committed
        : assigned;
  }
}
