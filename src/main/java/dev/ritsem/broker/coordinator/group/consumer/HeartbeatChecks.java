package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.assignor.Assignors;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import java.util.List;
import java.util.Map;

/** The checks of a heartbeat that do not depend on the group's state (KIP-848). */
final class HeartbeatChecks {
  /** From this version on members choose their own id (KIP-1082). */
  private static final int FIRST_VERSION_WITH_OWN_ID = 1;

  private HeartbeatChecks() {}

  /**
   * @param assignors the enabled ones
   * @throws WireException INVALID_REQUEST, UNSUPPORTED_ASSIGNOR
   */
  static void check(ConsumerHeartbeat heartbeat, List<String> assignors) {
    ModernHeartbeat.refuseIf(
        heartbeat.memberEpoch() < ModernHeartbeat.LEAVE_STATIC_EPOCH, "MemberEpoch is invalid.");
    heartbeat.checkFields(
        /* mayLackId= */ heartbeat.joins() && heartbeat.apiVersion() < FIRST_VERSION_WITH_OWN_ID);
    if (heartbeat.joins()) {
      checkJoin(heartbeat);
    }
    String assignor = heartbeat.serverAssignor();
    if (assignor != null && (!assignors.contains(assignor) || Assignors.find(assignor) == null)) {
      throw new WireException(
          ErrorCode.UNSUPPORTED_ASSIGNOR,
          "ServerAssignor %s is not supported. Supported assignors: %s."
              .formatted(assignor, String.join(", ", assignors)));
    }
  }

  private static void checkJoin(ConsumerHeartbeat heartbeat) {
    ModernHeartbeat.refuseIf(
        heartbeat.rebalanceTimeoutMs() == ModernHeartbeat.UNCHANGED,
        "RebalanceTimeoutMs must be provided in first request.");
    Map<TopicId, List<Integer>> owned = heartbeat.ownedPartitions();
    ModernHeartbeat.refuseIf(
        owned == null || !owned.isEmpty(), "TopicPartitions must be empty when (re-)joining.");
    // An empty list or pattern is valid: a client that matches a pattern itself sends one until the
    // first topic matches.
    ModernHeartbeat.refuseIf(
        heartbeat.subscribedTopicNames() == null && heartbeat.subscribedTopicRegex() == null,
        "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
  }
}
