package dev.ritsem.client.internal.browse;

import dev.ritsem.base.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group, as clients of the consumer protocol see it (KIP-848): makes the
 * heartbeats, and learns from their responses which partitions it has. Not thread-safe.
 */
public final class PolledGroupMember {
  private static final int JOINING = 0;
  private static final int LEAVING = -1;
  private static final int REBALANCE_MS_MAX = 60_000;

  private final String groupId;
  private final String id;
  private int epoch = JOINING;

  /** The partitions of the last assignment, by the ids of their topics. */
  private Map<Uuid, List<Integer>> owned = Map.of();

  /** What follows from a heartbeat's response. */
  public enum Next {
    /** The next heartbeat is due after the interval. */
    WAIT,
    /** The group must know at once that this member has its new partitions. */
    SEND_NOW,
    /** The coordinator is not there: try again soon. */
    RETRY
  }

  /**
   * @param id must be unique
   */
  public PolledGroupMember(String groupId, String id) {
    this.groupId = groupId;
    this.id = id;
  }

  public String id() {
    return id;
  }

  public int epoch() {
    return epoch;
  }

  /** Whether the group knows this member. */
  public boolean isMember() {
    return epoch > JOINING;
  }

  /** A heartbeat with all that the group has to know. */
  public ConsumerGroupHeartbeatRequestData heartbeat(Collection<String> topics) {
    List<TopicPartitions> partitions = new ArrayList<>();
    owned.forEach(
        (topic, numbers) ->
            partitions.add(new TopicPartitions().setTopicId(topic).setPartitions(numbers)));
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(groupId)
        .setMemberId(id)
        .setMemberEpoch(epoch)
        .setRebalanceTimeoutMs(REBALANCE_MS_MAX)
        .setSubscribedTopicNames(List.copyOf(topics))
        .setTopicPartitions(partitions);
  }

  /** The heartbeat of a member that leaves the group. */
  public ConsumerGroupHeartbeatRequestData goodbye() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(groupId)
        .setMemberId(id)
        .setMemberEpoch(LEAVING);
  }

  /**
   * Takes the response to a heartbeat.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the group does not take this member
   */
  public Next onResponse(ConsumerGroupHeartbeatResponseData response) {
    ErrorCode error = ErrorCode.of(response.errorCode());
    if (error == ErrorCode.FENCED_MEMBER_EPOCH || error == ErrorCode.UNKNOWN_MEMBER_ID) {
      // The partitions have other members now, perhaps.
      epoch = JOINING;
      owned = Map.of();
      return Next.SEND_NOW;
    }
    if (error.retriable()) {
      return Next.RETRY;
    }
    if (error != ErrorCode.NONE) {
      throw Errors.forCode(error.code()).exception(response.errorMessage());
    }
    epoch = response.memberEpoch();
    Assignment assignment = response.assignment();
    if (assignment == null) {
      return Next.WAIT;
    }
    Map<Uuid, List<Integer>> next = new HashMap<>();
    assignment.topicPartitions().forEach(one -> next.put(one.topicId(), one.partitions()));
    boolean isSame = next.equals(owned);
    owned = next;
    return isSame ? Next.WAIT : Next.SEND_NOW;
  }

  /**
   * The partitions of this member.
   *
   * @param names of topics by their ids; null for one that this node does not know yet
   */
  public Set<TopicPartition> partitions(Function<Uuid, @Nullable String> names) {
    Set<TopicPartition> partitions = new HashSet<>();
    owned.forEach(
        (topic, numbers) -> {
          String name = names.apply(topic);
          if (name != null) {
            numbers.forEach(number -> partitions.add(new TopicPartition(name, number)));
          }
        });
    return partitions;
  }
}
