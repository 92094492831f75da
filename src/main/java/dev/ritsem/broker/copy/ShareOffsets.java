package dev.ritsem.broker.copy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;

/**
 * The messages for the start offsets of share groups (KIP-932). Records that were acknowledged
 * after those offsets are delivered again.
 */
final class ShareOffsets {
  private ShareOffsets() {}

  static DescribeShareGroupOffsetsRequestData describe(List<String> groups) {
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            groups.stream()
                .map(id ->
                    new DescribeShareGroupOffsetsRequestGroup().setGroupId(id).setTopics(null))
                .toList());
  }

  /** Throws the source's error for the group, or for a wanted partition. */
  static Map<TopicPartition, Long> in(
      DescribeShareGroupOffsetsResponseGroup group, Predicate<TopicPartition> isWanted) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    if (group.errorCode() == ErrorCode.GROUP_ID_NOT_FOUND.code()) {
      return offsets;
    }
    String subject = "Share group " + group.groupId();
    ClusterClient.throwIfFailed(group.errorCode(), subject, null);
    group
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(one -> {
                  TopicPartition name = new TopicPartition(topic.topicName(), one.partitionIndex());
                  if (isWanted.test(name)) {
                    ClusterClient.throwIfFailed(one.errorCode(), subject, null);
                    if (one.startOffset() >= 0) {
                      offsets.put(name, one.startOffset());
                    }
                  }
                }));
    return offsets;
  }

  static AlterShareGroupOffsetsRequestData alter(
      String group, List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets) {
    Map<String, AlterShareGroupOffsetsRequestTopic> topics = new TreeMap<>();
    offsets.forEach(one ->
        topics
            .computeIfAbsent(
                one.getKey().topic(),
                name -> new AlterShareGroupOffsetsRequestTopic().setTopicName(name))
            .partitions()
            .add(
                new AlterShareGroupOffsetsRequestPartition()
                    .setPartitionIndex(one.getKey().partition())
                    .setStartOffset(one.getValue().offset())));
    return new AlterShareGroupOffsetsRequestData()
        .setGroupId(group)
        .setTopics(
            KeyedCollections.of(
                List.copyOf(topics.values()), AlterShareGroupOffsetsRequestTopicCollection::new));
  }

  static Stream<Short> errorsIn(AlterShareGroupOffsetsResponseData response) {
    return Stream.concat(
        Stream.of(response.errorCode()),
        response.responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> partition.errorCode()));
  }
}
