package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The response to a successful heartbeat.
 *
 * @param memberId the member's id
 * @param memberEpoch the epoch for its next heartbeat; -1 or -2 after it left
 * @param heartbeatIntervalMs time until the next heartbeat; shorter than configured during a
 *     rebalance
 * @param assignment the member's assigned partitions, by topic id; null if unchanged
 */
public record ConsumerHeartbeatResult(
    String memberId,
    int memberEpoch,
    int heartbeatIntervalMs,
    @Nullable Map<TopicId, SortedSet<Integer>> assignment) {
  public ConsumerHeartbeatResult {
    assignment = assignment == null ? null : Map.copyOf(assignment);
  }
}
