package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A ConsumerGroupHeartbeat request (KIP-848), with which members join, stay, acknowledge
 * assignments and leave. A joining member sends all fields; later null means unchanged.
 *
 * @param apiVersion from 1 on members choose their own id and can subscribe with a regular
 *     expression
 * @param memberId empty only from a joining member in version 0; the coordinator creates the id
 * @param memberEpoch 0 joins, -1 leaves, -2 leaves temporarily (static members), else the epoch of
 *     the last response
 * @param instanceId of a static member; null for others
 * @param rackId null if unknown or unchanged
 * @param rebalanceTimeoutMs how long the member may take to revoke partitions; -1 if unchanged
 * @param subscribedTopicNames null if unchanged
 * @param subscribedTopicRegex in RE2 syntax; empty removes the pattern; null if unchanged
 * @param serverAssignor null if the member has no preference or it is unchanged
 * @param ownedPartitions by topic id: the request's <i>TopicPartitions</i>; null if unchanged
 * @param mayDescribe the topics that the client may describe: a regular expression matches no
 *     others
 * @param match the topics of the regular expression; null without one
 * @param mayWait whether the response may be held for a while if there is no change
 */
public record ConsumerHeartbeat(
    int apiVersion,
    String groupId,
    String memberId,
    int memberEpoch,
    @Nullable String instanceId,
    @Nullable String rackId,
    int rebalanceTimeoutMs,
    @Nullable List<String> subscribedTopicNames,
    @Nullable String subscribedTopicRegex,
    @Nullable String serverAssignor,
    @Nullable Map<TopicId, List<Integer>> ownedPartitions,
    String clientId,
    String clientHost,
    Predicate<String> mayDescribe,
    @Nullable PatternMatch match,
    boolean mayWait,
    ResponseCallback<ConsumerHeartbeatResult> reply)
    implements ModernHeartbeat {
  public ConsumerHeartbeat {
    // The group's records and indexes then share one copy, whichever heartbeat they come from.
    memberId = memberId.intern();
    subscribedTopicNames = subscribedTopicNames == null ? null : List.copyOf(subscribedTopicNames);
    // Map.copyOf is slow with the equal hashes that a client can choose.
    ownedPartitions =
        ownedPartitions == null
            ? null
            : Collections.unmodifiableMap(new HashMap<>(ownedPartitions));
  }

  /** The same heartbeat after its regular expression was matched. */
  ConsumerHeartbeat with(PatternMatch topics) {
    return new ConsumerHeartbeat(
        apiVersion,
        groupId,
        memberId,
        memberEpoch,
        instanceId,
        rackId,
        rebalanceTimeoutMs,
        subscribedTopicNames,
        subscribedTopicRegex,
        serverAssignor,
        ownedPartitions,
        clientId,
        clientHost,
        mayDescribe,
        topics,
        mayWait,
        reply);
  }
}
