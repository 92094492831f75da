package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A StreamsGroupHeartbeat request (KIP-1071), with which members join, stay, confirm assignments
 * and leave. A joining member sends all fields; later null means unchanged.
 *
 * @param memberEpoch 0 joins, -1 leaves, -2 leaves temporarily (static members), else the epoch of
 *     the last response
 * @param instanceId of a static member; null for others
 * @param rebalanceTimeoutMs how long the member may take to revoke tasks; -1 if unchanged
 * @param topology sent by joining members only
 * @param processId the application instance
 * @param userEndpoint where the instance answers interactive queries
 * @param ownedTasks the tasks that the member has
 * @param taskOffsets how far the member has restored each task; null if not sent
 * @param taskEndOffsets the ends of the same changelogs; null if not sent
 * @param endpointEpoch of the endpoint information that the member has
 * @param shutdownApplication whether all members should end
 */
public record StreamsHeartbeat(
    String groupId,
    String memberId,
    int memberEpoch,
    @Nullable String instanceId,
    @Nullable String rackId,
    int rebalanceTimeoutMs,
    @Nullable StreamsTopology topology,
    @Nullable String processId,
    @Nullable Endpoint userEndpoint,
    @Nullable SortedMap<String, String> clientTags,
    @Nullable AssignedTasks ownedTasks,
    @Nullable Map<TaskId, Long> taskOffsets,
    @Nullable Map<TaskId, Long> taskEndOffsets,
    int endpointEpoch,
    boolean shutdownApplication,
    String clientId,
    String clientHost,
    ResponseCallback<StreamsHeartbeatResult> reply)
    implements ModernHeartbeat {
  public StreamsHeartbeat {
    // The group's records and indexes then share one copy, whichever heartbeat they come from.
    memberId = memberId.intern();
  }
}
