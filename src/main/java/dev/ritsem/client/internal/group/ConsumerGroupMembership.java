package dev.ritsem.client.internal.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.jspecify.annotations.Nullable;

/**
 * The member's side of the consumer group protocol (KIP-848): heartbeats that report the
 * subscription and the owned partitions, and return the member epoch and the target assignment. A
 * heartbeat contains only what changed; after an error it contains everything.
 */
final class ConsumerGroupMembership implements GroupIdentity {
  /** A static member leaves temporarily: the group keeps its partitions for the session timeout. */
  private static final int LEAVING_FOR_NOW = -2;

  private final GroupConsumerLimits limits;
  private final String memberId;
  private final GroupHeartbeats heartbeats;
  private GroupSubscriptionMode mode;
  private boolean subscribed;
  private Map<Uuid, Set<Integer>> target = Map.of();

  /** The owned partitions that were reported last; null if everything has to be reported. */
  private @Nullable Map<Uuid, Set<Integer>> reported;

  ConsumerGroupMembership(
      GroupConsumerLimits limits, String memberId, GroupSubscriptionMode mode, Backoff backoff) {
    this.limits = limits;
    this.memberId = memberId;
    this.mode = mode;
    this.heartbeats = new GroupHeartbeats(backoff);
  }

  @Override
  public String memberId() {
    return memberId;
  }

  @Override
  public int epoch() {
    return heartbeats.epoch();
  }

  @Override
  public boolean isAdmitted() {
    return heartbeats.isAdmitted();
  }

  /** The partitions that the coordinator wants the member to own, by topic id. */
  @Override
  public Map<Uuid, Set<Integer>> target() {
    return target;
  }

  /** Whether a heartbeat is due: after the interval, or at once if the owned partitions changed. */
  boolean isDue(Map<Uuid, Set<Integer>> owned, long nowMs) {
    boolean changed = reported != null && !reported.equals(owned);
    return heartbeats.isDue(nowMs) || (changed && !heartbeats.isInFlight());
  }

  long wakeAtMs() {
    return heartbeats.wakeAtMs();
  }

  /**
   * Makes a heartbeat due at once: the coordinator rejected the member epoch in another request.
   */
  void doubt(long nowMs) {
    heartbeats.dueBy(nowMs);
  }

  /** Changes the subscription with the next heartbeat. */
  void resubscribe(GroupSubscriptionMode next) {
    if (!next.equals(mode)) {
      mode = next;
      subscribed = false;
      reported = null;
    }
  }

  boolean isSubscribed() {
    return subscribed;
  }

  ConsumerGroupHeartbeatRequestData request(Map<Uuid, Set<Integer>> owned) {
    ConsumerGroupHeartbeatRequestData request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(limits.groupId())
            .setMemberId(memberId)
            .setMemberEpoch(heartbeats.epoch())
            .setInstanceId(limits.instanceId().orElse(null));
    if (reported == null) {
      request
          .setRackId(limits.rack().orElse(null))
          .setRebalanceTimeoutMs(limits.rebalanceTimeoutMs())
          .setServerAssignor(limits.serverAssignor().orElse(null));
      subscribe(request);
    }
    if (!owned.equals(reported)) {
      request.setTopicPartitions(wire(owned));
    }
    reported = copy(owned);
    heartbeats.sent();
    return request;
  }

  private void subscribe(ConsumerGroupHeartbeatRequestData request) {
    if (mode instanceof GroupSubscriptionMode.Topics topics) {
      request.setSubscribedTopicNames(topics.names().stream().sorted().toList());
    } else if (mode instanceof GroupSubscriptionMode.Pattern pattern) {
      request.setSubscribedTopicNames(List.of()).setSubscribedTopicRegex(pattern.regex());
    }
  }

  /** The request with which the member leaves; null if the coordinator does not know it. */
  @Nullable ConsumerGroupHeartbeatRequestData leave() {
    if (!heartbeats.isPerhapsKnown()) {
      return null;
    }
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(limits.groupId())
        .setMemberId(memberId)
        .setMemberEpoch(limits.instanceId().isPresent() ? LEAVING_FOR_NOW : GroupHeartbeats.LEAVING)
        .setInstanceId(limits.instanceId().orElse(null));
  }

  GroupHeartbeats.Verdict onResponse(ConsumerGroupHeartbeatResponseData response, long nowMs) {
    GroupHeartbeats.Verdict verdict =
        heartbeats.onResponse(
            ErrorCode.of(response.errorCode()),
            response.memberEpoch(),
            response.heartbeatIntervalMs(),
            nowMs);
    if (verdict == GroupHeartbeats.Verdict.MEMBER) {
      // Otherwise the subscription has changed while this heartbeat was in flight.
      subscribed = reported != null;
      if (!subscribed) {
        heartbeats.dueBy(nowMs);
      }
    }
    if (verdict != GroupHeartbeats.Verdict.MEMBER) {
      reported = null;
    } else if (response.assignment() != null) {
      target = read(response.assignment());
    }
    if (verdict == GroupHeartbeats.Verdict.LOST) {
      target = Map.of();
    }
    return verdict;
  }

  /** No response came. */
  void onFailure(long nowMs) {
    heartbeats.onFailure(nowMs);
    reported = null;
  }

  private static List<TopicPartitions> wire(Map<Uuid, Set<Integer>> owned) {
    List<TopicPartitions> topics = new ArrayList<>();
    owned.forEach((id, partitions) ->
        topics.add(
            new TopicPartitions()
                .setTopicId(id)
                .setPartitions(partitions.stream().sorted().toList())));
    return topics;
  }

  private static Map<Uuid, Set<Integer>> read(
      ConsumerGroupHeartbeatResponseData.Assignment assignment) {
    Map<Uuid, Set<Integer>> read = new HashMap<>();
    assignment
        .topicPartitions()
        .forEach(topic ->
            read.computeIfAbsent(topic.topicId(), id -> new HashSet<>())
                .addAll(topic.partitions()));
    return read;
  }

  private static Map<Uuid, Set<Integer>> copy(Map<Uuid, Set<Integer>> owned) {
    Map<Uuid, Set<Integer>> copy = new HashMap<>();
    owned.forEach((id, partitions) -> copy.put(id, Set.copyOf(partitions)));
    return copy;
  }
}
