package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;

/**
 * A minimal coordinator of one group (KIP-848): the target assignment of the newest epoch
 * distributes the partitions in turn. A member gets its target after it has revoked all others and
 * their owners have released the new ones. Fails the test if a committed offset decreases.
 */
final class SimulatedGroup {
  private static final int INTERVAL_MS = 100;
  private static final long SESSION_MS = 3_000;

  private final SimulatedCluster cluster;
  private final String topic;
  private final Map<String, Member> members = new TreeMap<>();
  final Map<TopicPartition, Long> committed = new HashMap<>();
  private int epoch;

  /** The broker that coordinates the group. */
  int coordinator;

  private static final class Member {
    int epoch;
    int previousEpoch;
    long heardMs;
    Set<Integer> owned = new HashSet<>();
    Set<Integer> assigned = new HashSet<>();
    Set<Integer> told = new HashSet<>();
  }

  SimulatedGroup(SimulatedCluster cluster, String topic) {
    this.cluster = cluster;
    this.topic = topic;
  }

  int memberCount() {
    return members.size();
  }

  /** Whether every member owns its whole target in the newest epoch. */
  boolean isStable() {
    return members.entrySet().stream()
        .allMatch(member ->
            member.getValue().epoch == epoch
                && member.getValue().owned.equals(target(member.getKey())));
  }

  private Set<Integer> target(String memberId) {
    List<String> ids = new ArrayList<>(members.keySet());
    Set<Integer> target = new HashSet<>();
    for (TopicPartition partition : cluster.partitions.keySet()) {
      if (ids.get(partition.partition() % ids.size()).equals(memberId)) {
        target.add(partition.partition());
      }
    }
    return target;
  }

  /** Removes members without a heartbeat for a session timeout. */
  private void expire() {
    if (members.values().removeIf(member -> cluster.nowMs() - member.heardMs > SESSION_MS)) {
      epoch++;
    }
  }

  ConsumerGroupHeartbeatResponseData heartbeat(
      int broker, ConsumerGroupHeartbeatRequestData request) {
    ConsumerGroupHeartbeatResponseData answer =
        new ConsumerGroupHeartbeatResponseData().setMemberId(request.memberId());
    if (broker != coordinator) {
      return answer.setErrorCode(ErrorCode.NOT_COORDINATOR.code());
    }
    expire();
    if (request.memberEpoch() < 0) {
      if (members.remove(request.memberId()) != null) {
        epoch++;
      }
      return answer.setMemberEpoch(request.memberEpoch());
    }
    Member member = members.get(request.memberId());
    if (request.memberEpoch() == 0) {
      assertThat(request.subscribedTopicNames()).as("a join says all").containsExactly(topic);
      assertThat(request.topicPartitions()).as("a join owns nothing").isEmpty();
      assertThat(request.rebalanceTimeoutMs()).isPositive();
      member = new Member();
      members.put(request.memberId(), member);
      epoch++;
    } else if (member == null) {
      return answer.setErrorCode(ErrorCode.UNKNOWN_MEMBER_ID.code());
    } else if (request.memberEpoch() != member.epoch
        && request.memberEpoch() != member.previousEpoch) {
      return answer.setErrorCode(ErrorCode.FENCED_MEMBER_EPOCH.code());
    }
    member.heardMs = cluster.nowMs();
    if (request.topicPartitions() != null) {
      Set<Integer> owned = new HashSet<>();
      request.topicPartitions().forEach(t -> owned.addAll(t.partitions()));
      member.owned = owned;
    }
    reconcile(request.memberId(), member);
    boolean full = request.subscribedTopicNames() != null;
    if (full || !member.told.equals(member.assigned)) {
      answer.setAssignment(assignment(member));
    }
    return answer.setMemberEpoch(member.epoch).setHeartbeatIntervalMs(INTERVAL_MS);
  }

  private void reconcile(String id, Member member) {
    Set<Integer> target = target(id);
    Set<Integer> kept = new HashSet<>(member.assigned);
    kept.retainAll(target);
    Set<Integer> revoked = new HashSet<>(member.owned);
    revoked.removeAll(target);
    if (!revoked.isEmpty()) {
      // It holds these on until it reports that it does not own them.
      member.assigned = kept;
      return;
    }
    if (member.epoch != epoch) {
      member.previousEpoch = member.epoch;
      member.epoch = epoch;
    }
    member.assigned = kept;
    for (int partition : target) {
      boolean free =
          members.values().stream()
              .filter(other -> other != member)
              .noneMatch(
                  other -> other.owned.contains(partition) || other.assigned.contains(partition));
      if (free) {
        member.assigned.add(partition);
      }
    }
  }

  private ConsumerGroupHeartbeatResponseData.Assignment assignment(Member member) {
    member.told = new HashSet<>(member.assigned);
    ConsumerGroupHeartbeatResponseData.Assignment assignment =
        new ConsumerGroupHeartbeatResponseData.Assignment();
    if (!member.assigned.isEmpty()) {
      assignment
          .topicPartitions()
          .add(
              new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                  .setTopicId(topicId())
                  .setPartitions(new ArrayList<>(member.assigned)));
    }
    return assignment;
  }

  private Uuid topicId() {
    Uuid id = cluster.topicIds.get(topic);
    if (id == null) {
      throw new AssertionError("no topic " + topic);
    }
    return id;
  }

  private ErrorCode fence(int broker, String memberId, int memberEpoch) {
    if (broker != coordinator) {
      return ErrorCode.NOT_COORDINATOR;
    }
    expire();
    Member member = members.get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return member.epoch == memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
  }

  OffsetCommitResponseData commit(int broker, OffsetCommitRequestData request) {
    ErrorCode error = fence(broker, request.memberId(), request.generationIdOrMemberEpoch());
    OffsetCommitResponseData answer = new OffsetCommitResponseData();
    for (var asked : request.topics()) {
      var result = new OffsetCommitResponseData.OffsetCommitResponseTopic();
      result.setTopicId(asked.topicId());
      for (var partition : asked.partitions()) {
        result
            .partitions()
            .add(
                new OffsetCommitResponseData.OffsetCommitResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(error.code()));
        if (error == ErrorCode.NONE) {
          TopicPartition key = new TopicPartition(topic, partition.partitionIndex());
          assertThat(partition.committedOffset())
              .as("committed offset of " + key)
              .isGreaterThanOrEqualTo(committed.getOrDefault(key, 0L));
          committed.put(key, partition.committedOffset());
        }
      }
      answer.topics().add(result);
    }
    return answer;
  }

  OffsetFetchResponseData fetch(int broker, OffsetFetchRequestData request) {
    OffsetFetchResponseData answer = new OffsetFetchResponseData();
    for (var group : request.groups()) {
      ErrorCode error = fence(broker, group.memberId(), group.memberEpoch());
      var result =
          new OffsetFetchResponseData.OffsetFetchResponseGroup()
              .setGroupId(group.groupId())
              .setErrorCode(error.code());
      for (var asked :
          error == ErrorCode.NONE
              ? group.topics()
              : List.<OffsetFetchRequestData.OffsetFetchRequestTopics>of()) {
        var found =
            new OffsetFetchResponseData.OffsetFetchResponseTopics().setTopicId(asked.topicId());
        for (int partition : asked.partitionIndexes()) {
          found
              .partitions()
              .add(
                  new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                      .setPartitionIndex(partition)
                      .setCommittedOffset(
                          committed.getOrDefault(new TopicPartition(topic, partition), -1L)));
        }
        result.topics().add(found);
      }
      answer.groups().add(result);
    }
    return answer;
  }
}
