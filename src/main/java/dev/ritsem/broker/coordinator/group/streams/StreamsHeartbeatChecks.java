package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;

/** The checks of a heartbeat that do not depend on the group's state (KIP-1071). */
final class StreamsHeartbeatChecks {
  private StreamsHeartbeatChecks() {}

  /**
   * @throws WireException INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY
   */
  static void check(StreamsHeartbeat heartbeat) {
    ModernHeartbeat.refuseIf(
        heartbeat.memberEpoch() < ModernHeartbeat.LEAVE_STATIC_EPOCH,
        "MemberEpoch is %s, but must be greater than or equal to -2."
            .formatted(heartbeat.memberEpoch()));
    heartbeat.checkFields(/* mayLackId= */ false);
    if (heartbeat.joins()) {
      checkJoin(heartbeat);
    } else {
      ModernHeartbeat.refuseIf(
          heartbeat.topology() != null, "Topology can only be provided when (re-)joining.");
    }
  }

  private static void checkJoin(StreamsHeartbeat heartbeat) {
    ModernHeartbeat.refuseIf(
        heartbeat.rebalanceTimeoutMs() == StreamsHeartbeat.UNCHANGED,
        "RebalanceTimeoutMs must be provided in first request.");
    ModernHeartbeat.refuseIf(
        heartbeat.ownedTasks() == null || !heartbeat.ownedTasks().active().isEmpty(),
        "ActiveTasks must be empty when (re-)joining.");
    ModernHeartbeat.refuseIf(
        heartbeat.ownedTasks() == null || !heartbeat.ownedTasks().standby().isEmpty(),
        "StandbyTasks must be empty when (re-)joining.");
    ModernHeartbeat.refuseIf(
        heartbeat.ownedTasks() == null || !heartbeat.ownedTasks().warmup().isEmpty(),
        "WarmupTasks must be empty when (re-)joining.");

    StreamsTopology topology = heartbeat.topology();
    if (topology == null) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "Topology must be non-null when (re-)joining.");
    }
    for (Subtopology subtopology : topology.subtopologies()) {
      ModernHeartbeat.refuseIf(
          !subtopology.sourceTopicRegex().isEmpty(),
          "Regular expressions for source topics are not supported yet.");
      for (InternalTopic changelog : subtopology.changelogTopics()) {
        if (changelog.partitions() != 0) {
          throw new WireException(
              ErrorCode.STREAMS_INVALID_TOPOLOGY,
              "Changelog topic %s must have an undefined partition count, but it is set to %s."
                  .formatted(changelog.name(), changelog.partitions()));
        }
      }
    }
    TopologyResolver.check(topology);
  }
}
