package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The events of a share group (KIP-932), in records of several keys. The sets and maps in an event
 * must not be changed.
 */
public sealed interface ShareGroupEvent extends GroupEvent {
  /** A member and its subscription. */
  record ShareGroupMemberMetadata(
      String groupId,
      String memberId,
      @Nullable String rackId,
      String clientId,
      String clientHost,
      List<String> subscribedTopicNames)
      implements ShareGroupEvent, MemberMetadata {
    public ShareGroupMemberMetadata {
      subscribedTopicNames = List.copyOf(subscribedTopicNames);
    }
  }

  /**
   * The group epoch, which increases with each change that needs a new assignment.
   *
   * @param metadataHash of the subscribed topics in that epoch
   */
  record ShareGroupMetadata(String groupId, int epoch, long metadataHash)
      implements ShareGroupEvent {}

  /**
   * The group epoch of the target assignment.
   *
   * @param assignmentTimestampMs when the assignment was computed; 0 if unknown
   */
  record ShareGroupTargetAssignmentMetadata(
      String groupId, int assignmentEpoch, long assignmentTimestampMs) implements ShareGroupEvent {}

  /** The target assignment of a member. */
  record ShareGroupTargetAssignmentMember(
      String groupId, String memberId, Map<TopicId, SortedSet<Integer>> partitions)
      implements ShareGroupEvent {
    public ShareGroupTargetAssignmentMember {
      partitions = Map.copyOf(partitions);
    }
  }

  /** The current assignment of a member, and the member epoch of it. */
  record ShareGroupCurrentMemberAssignment(
      String groupId,
      String memberId,
      int memberEpoch,
      int previousMemberEpoch,
      Map<TopicId, SortedSet<Integer>> partitions)
      implements ShareGroupEvent {
    public ShareGroupCurrentMemberAssignment {
      partitions = Map.copyOf(partitions);
    }
  }

  /**
   * The partitions whose delivery state the share coordinator keeps for this group.
   *
   * @param initializing the state is being created
   * @param initialized the state exists, so the partition can be assigned
   * @param deleting the state of these topics is being deleted
   */
  record ShareGroupStatePartitionMetadata(
      String groupId,
      Map<TopicId, TopicPartitions> initializing,
      Map<TopicId, TopicPartitions> initialized,
      Map<TopicId, String> deleting)
      implements ShareGroupEvent {
    public ShareGroupStatePartitionMetadata {
      initializing = Map.copyOf(initializing);
      initialized = Map.copyOf(initialized);
      deleting = Map.copyOf(deleting);
    }
  }

  /** Partitions of a topic with the topic's name. */
  record TopicPartitions(String topic, SortedSet<Integer> partitions) {}
}
