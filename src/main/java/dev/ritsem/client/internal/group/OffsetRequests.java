package dev.ritsem.client.internal.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;

/** Creates the requests for a group's offsets, with topic names and ids for all versions. */
final class OffsetRequests {
  private final GroupConsumerLimits limits;
  private final GroupIdentity identity;

  OffsetRequests(GroupConsumerLimits limits, GroupIdentity identity) {
    this.limits = limits;
    this.identity = identity;
  }

  OffsetCommitRequestData commit(Map<AssignedPartition, Long> offsets) {
    Map<String, OffsetCommitRequestTopic> topics = new LinkedHashMap<>();
    offsets.forEach((partition, offset) ->
        topics
            .computeIfAbsent(
                partition.partition().topic(),
                name -> new OffsetCommitRequestTopic().setName(name).setTopicId(partition.topicId))
            .partitions()
            .add(
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(partition.partition().partition())
                    .setCommittedOffset(offset)
                    .setCommittedMetadata("")));
    return new OffsetCommitRequestData()
        .setGroupId(limits.groupId())
        .setMemberId(Objects.requireNonNullElse(identity.memberId(), ""))
        .setGenerationIdOrMemberEpoch(identity.epoch())
        .setGroupInstanceId(limits.instanceId().orElse(null))
        .setTopics(new ArrayList<>(topics.values()));
  }

  OffsetFetchRequestData fetch(Collection<AssignedPartition> partitions) {
    Map<String, OffsetFetchRequestTopics> topics = new LinkedHashMap<>();
    partitions.forEach(partition ->
        topics
            .computeIfAbsent(
                partition.partition().topic(),
                name ->
                    new OffsetFetchRequestTopics()
                        .setName(name)
                        .setTopicId(partition.topicId)
                        .setPartitionIndexes(new ArrayList<>()))
            .partitionIndexes()
            .add(partition.partition().partition()));
    return new OffsetFetchRequestData()
        .setRequireStable(true)
        .setGroups(
            List.of(
                new OffsetFetchRequestGroup()
                    .setGroupId(limits.groupId())
                    .setMemberId(identity.memberId())
                    .setMemberEpoch(identity.epoch())
                    .setTopics(new ArrayList<>(topics.values()))));
  }
}
