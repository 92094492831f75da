package dev.ritsem.client.internal.browse;

import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Sends the requests of consumers to the coordinator of their group. */
public final class GroupRequests {
  /** The last versions with the names of topics. */
  private static final short OFFSETS_VERSION = 9;

  private final BrokerClient brokers;
  private final ClusterClient cluster;

  /**
   * @param self finds the coordinators
   */
  public GroupRequests(BrokerClient brokers, BrokerId self) {
    this.brokers = brokers;
    this.cluster = new ClusterClient(brokers, self);
  }

  private <T extends ApiMessage> CompletionStage<T> send(
      String group, ApiKeys api, ApiMessage request, short version, Class<T> response) {
    return cluster
        .coordinators(CoordinatorType.GROUP, List.of(group))
        .thenCompose(
            found -> brokers.send(found.all().values().iterator().next(), api, request, version))
        .thenApply(response::cast);
  }

  /** The committed offsets of a group; partitions without one are missing. */
  public CompletionStage<Map<TopicPartition, Long>> committed(
      String group, Collection<TopicPartition> partitions) {
    List<OffsetFetchRequestTopics> topics = new ArrayList<>();
    byTopic(partitions)
        .forEach((topic, numbers) ->
            topics.add(new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(numbers)));
    return send(
            group,
            ApiKeys.OFFSET_FETCH,
            new OffsetFetchRequestData()
                .setRequireStable(true)
                .setGroups(
                    List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics))),
            OFFSETS_VERSION,
            OffsetFetchResponseData.class)
        .thenApply(response -> {
          Map<TopicPartition, Long> offsets = new HashMap<>();
          for (var found : response.groups()) {
            ClusterClient.throwIfFailed(found.errorCode(), "group " + group, null);
            for (var topic : found.topics()) {
              for (var partition : topic.partitions()) {
                ClusterClient.throwIfFailed(
                    partition.errorCode(), "the offset of " + topic.name(), null);
                if (partition.committedOffset() >= 0) {
                  offsets.put(
                      new TopicPartition(topic.name(), partition.partitionIndex()),
                      partition.committedOffset());
                }
              }
            }
          }
          return offsets;
        });
  }

  private static Map<String, List<Integer>> byTopic(Collection<TopicPartition> partitions) {
    Map<String, List<Integer>> topics = new HashMap<>();
    partitions.forEach(partition ->
        topics
            .computeIfAbsent(partition.topic(), first -> new ArrayList<>())
            .add(partition.partition()));
    return topics;
  }

  /**
   * Commits offsets.
   *
   * @param memberId empty, with epoch -1, for a consumer that chooses its partitions itself
   */
  public CompletionStage<Void> commit(
      String group, String memberId, int epoch, Map<TopicPartition, Long> offsets) {
    List<OffsetCommitRequestTopic> topics = new ArrayList<>();
    byTopic(offsets.keySet())
        .forEach((topic, numbers) ->
            topics.add(
                new OffsetCommitRequestTopic()
                    .setName(topic)
                    .setPartitions(
                        numbers.stream()
                            .map(number ->
                                new OffsetCommitRequestPartition()
                                    .setPartitionIndex(number)
                                    .setCommittedOffset(
                                        offsets.getOrDefault(
                                            new TopicPartition(topic, number), 0L)))
                            .toList())));
    return send(
            group,
            ApiKeys.OFFSET_COMMIT,
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(topics),
            OFFSETS_VERSION,
            OffsetCommitResponseData.class)
        .thenAccept(response ->
            response
                .topics()
                .forEach(topic ->
                    topic
                        .partitions()
                        .forEach(partition ->
                            ClusterClient.throwIfFailed(
                                partition.errorCode(), "the offset of " + topic.name(), null))));
  }
}
