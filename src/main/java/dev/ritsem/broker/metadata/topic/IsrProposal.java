package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import java.util.List;

/**
 * A leader's proposal for the ISR of a partition (KIP-497).
 *
 * @param leaderEpoch of the leader
 * @param partitionEpoch of the registration that the proposal changes
 * @param isr the proposed ISR, including the leader
 */
public record IsrProposal(
    TopicId topicId, int partition, int leaderEpoch, int partitionEpoch, List<IsrMember> isr) {
  public IsrProposal {
    isr = List.copyOf(isr);
  }
}
