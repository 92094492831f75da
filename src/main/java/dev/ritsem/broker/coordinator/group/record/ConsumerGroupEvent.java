package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The events of a group of the consumer protocol (KIP-848), in records of several keys. The sets
 * and maps in an event must not be changed.
 */
public sealed interface ConsumerGroupEvent extends GroupEvent {
  /**
   * The group epoch, which increases with each change that needs a new assignment.
   *
   * @param metadataHash of the subscribed topics in that epoch (KIP-1101); 0 if unknown
   */
  record ConsumerGroupMetadata(String groupId, int epoch, long metadataHash)
      implements ConsumerGroupEvent {}

  /**
   * A member and its subscription.
   *
   * @param subscribedTopicRegex null without a pattern
   * @param rebalanceTimeoutMs -1 if unknown
   * @param serverAssignor null if the member has no preference
   * @param classic null unless the member uses the classic protocol
   */
  record ConsumerGroupMemberMetadata(
      String groupId,
      String memberId,
      @Nullable String instanceId,
      @Nullable String rackId,
      String clientId,
      String clientHost,
      List<String> subscribedTopicNames,
      @Nullable String subscribedTopicRegex,
      int rebalanceTimeoutMs,
      @Nullable String serverAssignor,
      @Nullable ClassicMemberMetadata classic)
      implements ConsumerGroupEvent, MemberMetadata {
    public ConsumerGroupMemberMetadata {
      subscribedTopicNames = List.copyOf(subscribedTopicNames);
    }
  }

  /**
   * The group epoch of the target assignment.
   *
   * @param assignmentTimestampMs when the assignment was computed (KIP-1263); 0 if unknown
   */
  record ConsumerGroupTargetAssignmentMetadata(
      String groupId, int assignmentEpoch, long assignmentTimestampMs)
      implements ConsumerGroupEvent {}

  /** The target assignment of a member. */
  record ConsumerGroupTargetAssignmentMember(
      String groupId, String memberId, Map<TopicId, SortedSet<Integer>> partitions)
      implements ConsumerGroupEvent {
    public ConsumerGroupTargetAssignmentMember {
      partitions = Map.copyOf(partitions);
    }
  }

  /**
   * The current assignment of a member.
   *
   * @param state the number of the member's reconciliation state: 0 stable, 1 unrevoked partitions,
   *     2 unreleased partitions, 127 unknown
   * @param assigned by topic each partition with the member epoch of its assignment (KIP-1251),
   *     {@link #UNKNOWN_EPOCH} if it was not recorded
   * @param pendingRevocation the partitions that the member has to revoke, in the same form
   */
  record ConsumerGroupCurrentMemberAssignment(
      String groupId,
      String memberId,
      int memberEpoch,
      int previousMemberEpoch,
      byte state,
      Map<TopicId, SortedMap<Integer, Integer>> assigned,
      Map<TopicId, SortedMap<Integer, Integer>> pendingRevocation)
      implements ConsumerGroupEvent {
    public static final int UNKNOWN_EPOCH = -1;

    public ConsumerGroupCurrentMemberAssignment {
      assigned = Map.copyOf(assigned);
      pendingRevocation = Map.copyOf(pendingRevocation);
    }
  }

  /**
   * The topics that match a regular expression.
   *
   * @param topics names, in order
   * @param version of the metadata that was used
   * @param timestampMs when it was resolved
   */
  record ConsumerGroupRegularExpression(
      String groupId, String regularExpression, List<String> topics, long version, long timestampMs)
      implements ConsumerGroupEvent {
    public ConsumerGroupRegularExpression {
      topics = List.copyOf(topics);
    }
  }

  /** The JoinGroup data of a classic member in a group of the consumer protocol. */
  record ClassicMemberMetadata(int sessionTimeoutMs, List<ClassicProtocol> supportedProtocols) {
    public ClassicMemberMetadata {
      supportedProtocols = List.copyOf(supportedProtocols);
    }
  }

  /**
   * A client-side assignor that a member supports, with the member's metadata for it.
   *
   * @param name of the assignor
   */
  record ClassicProtocol(String name, Bytes metadata) {}
}
