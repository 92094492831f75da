package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link StreamsHeartbeat}.
 *
 * @param memberEpoch for the next heartbeat
 * @param tasks the member's assignment; null if unchanged
 * @param taskOffsetIntervalMs how often the member reports the positions of its changelogs
 * @param recoveryLagMax how many records a restored task may lack when it moves
 * @param endpoints the partitions of each member with an endpoint; null if unchanged
 * @param missingTopics internal topics that have to be created
 */
public record StreamsHeartbeatResult(
    String memberId,
    int memberEpoch,
    int heartbeatIntervalMs,
    List<StreamsStatus> status,
    @Nullable AssignedTasks tasks,
    int taskOffsetIntervalMs,
    int recoveryLagMax,
    int endpointEpoch,
    @Nullable List<EndpointPartitions> endpoints,
    List<InternalTopic> missingTopics) {

  /**
   * The source partitions of one member, for interactive queries (KIP-535).
   *
   * @param active by topic, those that it processes
   * @param standby by topic, those of which it has a copy of the state
   */
  public record EndpointPartitions(
      Endpoint endpoint,
      SortedMap<String, SortedSet<Integer>> active,
      SortedMap<String, SortedSet<Integer>> standby) {}

  /** About what it keeps in the heap. The endpoints are not computed for that. */
  public long heapBytes() {
    return HeapSize.of(status)
        + HeapSize.of(tasks)
        + HeapSize.of(missingTopics)
        + (endpoints instanceof StreamsEndpoints.View view
            ? view.heapBytes()
            : HeapSize.of(endpoints));
  }

  /** The response to a member that leaves. */
  static StreamsHeartbeatResult left(StreamsHeartbeat heartbeat) {
    return new StreamsHeartbeatResult(
        heartbeat.memberId(),
        heartbeat.memberEpoch(),
        0,
        List.of(),
        null,
        0,
        0,
        0,
        null,
        List.of());
  }
}
