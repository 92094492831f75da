package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;

/**
 * Deletes a group's offsets for some partitions (OffsetDelete, KIP-496). The response has one error
 * per partition, in the order of the request: NONE, even if nothing was committed, or
 * GROUP_SUBSCRIBED_TO_TOPIC. Fails with GROUP_ID_NOT_FOUND, and with NON_EMPTY_GROUP if the
 * members' subscriptions are unknown to the coordinator.
 */
public record DeleteOffsets(
    String groupId, List<TopicPartition> partitions, ResponseCallback<List<ErrorCode>> reply)
    implements GroupRequest {
  public DeleteOffsets {
    partitions = List.copyOf(partitions);
  }
}
