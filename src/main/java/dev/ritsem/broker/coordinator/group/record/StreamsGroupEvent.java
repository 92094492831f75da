package dev.ritsem.broker.coordinator.group.record;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The events of a streams group (KIP-1071), in records of several keys. */
public sealed interface StreamsGroupEvent extends GroupEvent {
  /**
   * The group epoch, which increases with each change that needs a new assignment.
   *
   * @param metadataHash of the topology's topics in that epoch
   * @param validatedTopologyEpoch of the topology whose topics were complete; -1 if none was
   * @param assignmentConfigs the configs that the last assignment depended on
   */
  record StreamsGroupMetadata(
      String groupId,
      int epoch,
      long metadataHash,
      int validatedTopologyEpoch,
      SortedMap<String, String> assignmentConfigs)
      implements StreamsGroupEvent {
    public static final int NOT_VALIDATED = -1;

    public StreamsGroupMetadata {
      assignmentConfigs = copy(assignmentConfigs);
    }
  }

  /**
   * A member.
   *
   * @param processId the application instance, which may have several members; empty if unknown
   * @param userEndpoint where the instance answers interactive queries; null without one
   * @param clientTags for the placement of standby tasks
   */
  record StreamsGroupMemberMetadata(
      String groupId,
      String memberId,
      @Nullable String instanceId,
      @Nullable String rackId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int topologyEpoch,
      String processId,
      @Nullable Endpoint userEndpoint,
      SortedMap<String, String> clientTags)
      implements StreamsGroupEvent, MemberMetadata {
    public StreamsGroupMemberMetadata {
      clientTags = copy(clientTags);
    }
  }

  /** A host and port, chosen by the user. */
  record Endpoint(String host, int port) {}

  /** The group epoch of the target assignment, and when it was computed. */
  record StreamsGroupTargetAssignmentMetadata(
      String groupId, int assignmentEpoch, long assignmentTimestampMs)
      implements StreamsGroupEvent {}

  /** The target assignment of a member. */
  record StreamsGroupTargetAssignmentMember(String groupId, String memberId, AssignedTasks tasks)
      implements StreamsGroupEvent {}

  /**
   * The current assignment of a member.
   *
   * @param state the number of the member's reconciliation state
   * @param pendingRevocation the tasks that the member has to revoke
   * @param activeSince the member epoch in which each active task was assigned (KIP-1251); without
   *     an entry it is unknown
   */
  record StreamsGroupCurrentMemberAssignment(
      String groupId,
      String memberId,
      int memberEpoch,
      int previousMemberEpoch,
      byte state,
      AssignedTasks assigned,
      AssignedTasks pendingRevocation,
      SortedMap<TaskId, Integer> activeSince)
      implements StreamsGroupEvent {
    public StreamsGroupCurrentMemberAssignment {
      activeSince = copy(activeSince);
    }
  }

  /** The topology of the group. */
  record StreamsGroupTopology(String groupId, StreamsTopology topology)
      implements StreamsGroupEvent {}

  private static <K, V> SortedMap<K, V> copy(SortedMap<K, V> map) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }
}
