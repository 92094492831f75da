package dev.ritsem.client.internal.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.group.GroupHeartbeats;
import dev.ritsem.client.internal.group.GroupHeartbeats.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats of a member of a share group. The first one, and each after an error, contains the
 * subscription; responses contain the assignment when it changed.
 */
final class ShareGroupMembership {
  /**
   * The pause before the first heartbeat after one without partitions; it doubles each time. Apache
   * Kafka assigns them soon after a group's first heartbeat, and would tell it with the next one.
   */
  private static final long WITHOUT_PARTITIONS_MS = 100;

  private static final int DOUBLINGS_MAX = 10;

  private final ShareConsumerLimits limits;
  private final String memberId;
  private final GroupHeartbeats heartbeats;
  private Map<Uuid, Set<Integer>> assignment = Map.of();
  private boolean isSubscribed;
  private int withoutPartitions;

  ShareGroupMembership(ShareConsumerLimits limits, String memberId, Backoff backoff) {
    this.limits = limits;
    this.memberId = memberId;
    this.heartbeats = new GroupHeartbeats(backoff);
  }

  /** The assigned partitions, by topic id; another object after each change. */
  Map<Uuid, Set<Integer>> assignment() {
    return assignment;
  }

  boolean isDue(long nowMs) {
    return heartbeats.isDue(nowMs);
  }

  long wakeAtMs() {
    return heartbeats.wakeAtMs();
  }

  ShareGroupHeartbeatRequestData request() {
    ShareGroupHeartbeatRequestData request = request(heartbeats.epoch());
    if (!isSubscribed) {
      request
          .setRackId(limits.rack().orElse(null))
          .setSubscribedTopicNames(limits.topics().stream().sorted().toList());
    }
    isSubscribed = true;
    heartbeats.sent();
    return request;
  }

  /** The request with which the member leaves; null if the coordinator does not know it. */
  @Nullable ShareGroupHeartbeatRequestData leave() {
    return heartbeats.isPerhapsKnown() ? request(GroupHeartbeats.LEAVING) : null;
  }

  private ShareGroupHeartbeatRequestData request(int epoch) {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(limits.groupId())
        .setMemberId(memberId)
        .setMemberEpoch(epoch);
  }

  Verdict onResponse(ShareGroupHeartbeatResponseData response, long nowMs) {
    Verdict verdict =
        heartbeats.onResponse(
            ErrorCode.of(response.errorCode()),
            response.memberEpoch(),
            response.heartbeatIntervalMs(),
            nowMs);
    isSubscribed &= verdict == Verdict.MEMBER;
    if (verdict == Verdict.LOST) {
      assignment = Map.of();
    } else if (verdict == Verdict.MEMBER && response.assignment() != null) {
      Map<Uuid, Set<Integer>> assigned = new HashMap<>();
      response
          .assignment()
          .topicPartitions()
          .forEach(topic -> assigned.put(topic.topicId(), new HashSet<>(topic.partitions())));
      assignment = assigned;
    }
    if (verdict == Verdict.MEMBER && assignment.isEmpty()) {
      heartbeats.dueBy(nowMs + (WITHOUT_PARTITIONS_MS << withoutPartitions));
      withoutPartitions = Math.min(withoutPartitions + 1, DOUBLINGS_MAX);
    } else {
      withoutPartitions = 0;
    }
    return verdict;
  }

  void onFailure(long nowMs) {
    heartbeats.onFailure(nowMs);
    isSubscribed = false;
  }
}
