package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A request to a share group. */
public sealed interface ShareGroupRequest extends GroupRequest {
  /**
   * A ShareGroupHeartbeat request, with which members join, stay and leave.
   *
   * @param memberEpoch 0 joins, -1 leaves, else the epoch of the last response
   * @param rackId null if unknown or unchanged
   * @param subscribedTopicNames null if unchanged
   */
  record ShareHeartbeat(
      String groupId,
      String memberId,
      int memberEpoch,
      @Nullable String rackId,
      @Nullable List<String> subscribedTopicNames,
      String clientId,
      String clientHost,
      ResponseCallback<ShareHeartbeatResult> reply)
      implements ShareGroupRequest, ModernHeartbeat {
    public ShareHeartbeat {
      // The group's records and indexes then share one copy, whichever heartbeat they come from.
      memberId = memberId.intern();
    }
  }

  /**
   * The response to a heartbeat.
   *
   * @param memberEpoch the epoch for the next heartbeat; -1 after the member left
   * @param assignment the partitions that the member reads; null if unchanged
   * @param uninitialized partitions whose delivery state has to be created before they can be
   *     assigned; null without any
   */
  record ShareHeartbeatResult(
      int memberEpoch,
      int heartbeatIntervalMs,
      @Nullable Map<TopicId, SortedSet<Integer>> assignment,
      @Nullable ShareStateChange uninitialized) {}

  /**
   * Partitions whose delivery state is to be created or reset.
   *
   * @param stateEpoch for the new state
   */
  record ShareStateChange(int stateEpoch, Map<TopicId, TopicPartitions> partitions) {}

  record DescribeShareGroup(
      String groupId, ResponseCallback<ModernGroupDescription<ShareGroupState>> reply)
      implements ShareGroupRequest {}

  /** The delivery state of these partitions was created, or could not be. */
  record ShareStateInitialized(
      String groupId,
      Map<TopicId, Set<Integer>> initialized,
      Map<TopicId, Set<Integer>> failed,
      ResponseCallback<ErrorCode> reply)
      implements ShareGroupRequest {}

  /**
   * State could not be created, because the stored one has a higher epoch. An earlier group with
   * the same ID may have left it behind.
   */
  record ShareStateFenced(String groupId, int stateEpoch, ResponseCallback<ErrorCode> reply)
      implements ShareGroupRequest {}

  /** Requests the partitions that have delivery state. */
  record ListShareState(String groupId, ResponseCallback<Map<TopicId, TopicPartitions>> reply)
      implements ShareGroupRequest {}

  /**
   * Prepares an empty group, or a new one, for other start offsets in these partitions. The caller
   * then resets their state and reports {@link ShareStateInitialized}.
   */
  record ResetShareState(
      String groupId,
      Map<TopicId, TopicPartitions> partitions,
      ResponseCallback<ShareStateChange> reply)
      implements ShareGroupRequest {}

  /**
   * Marks the state of topics for deletion, in an empty group. The caller then deletes it and
   * reports {@link ShareStateDeleted}.
   *
   * @param topics null for all
   */
  record DeleteShareStates(
      String groupId,
      @Nullable Set<TopicId> topics,
      ResponseCallback<Map<TopicId, TopicPartitions>> reply)
      implements ShareGroupRequest {}

  /** The delivery state of these topics was deleted. */
  record ShareStateDeleted(String groupId, Set<TopicId> topics, ResponseCallback<ErrorCode> reply)
      implements ShareGroupRequest {}
}
