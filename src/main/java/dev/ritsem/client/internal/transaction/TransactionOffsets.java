package dev.ritsem.client.internal.transaction;

import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Offsets of a group that a transaction commits.
 *
 * @param member the member on whose behalf they are committed (KIP-447)
 * @param offsets that of the next record to read in each partition
 * @param metadata stored with the offsets; none if it is missing
 */
public record TransactionOffsets(
    GroupMemberIdentity member,
    Map<TopicIdPartition, Long> offsets,
    Map<TopicIdPartition, String> metadata) {
  public TransactionOffsets {
    offsets = Map.copyOf(offsets);
  }

  public TransactionOffsets(GroupMemberIdentity member, Map<TopicIdPartition, Long> offsets) {
    this(member, offsets, Map.of());
  }
}
