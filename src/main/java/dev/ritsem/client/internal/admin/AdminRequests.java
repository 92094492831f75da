package dev.ritsem.client.internal.admin;

import dev.ritsem.wire.routing.ConfigRequests;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;

/** Creates requests for which Kafka's admin client has no operation of its own. */
final class AdminRequests {
  private final int timeoutMs;

  /**
   * Requests of one admin client.
   *
   * @param timeoutMs how long the broker may take for an operation
   */
  AdminRequests(int timeoutMs) {
    this.timeoutMs = timeoutMs;
  }

  CreateTopicsRequestData createTopic(NewTopic topic) {
    CreatableTopic creatable =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(topic.numPartitions())
            .setReplicationFactor(topic.replicationFactor());
    if (topic.replicasAssignments() != null) {
      topic
          .replicasAssignments()
          .forEach((partition, brokers) ->
              creatable
                  .assignments()
                  .add(
                      new CreatableReplicaAssignment()
                          .setPartitionIndex(partition)
                          .setBrokerIds(brokers)));
    }
    if (topic.configs() != null) {
      ConfigRequests.requireFew(topic.configs().size());
      topic
          .configs()
          .forEach((name, value) ->
              creatable.configs().add(new CreatableTopicConfig().setName(name).setValue(value)));
    }
    CreatableTopicCollection topics = new CreatableTopicCollection();
    topics.add(creatable);
    return new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(timeoutMs);
  }

  DeleteTopicsRequestData deleteTopic(String topic) {
    return new DeleteTopicsRequestData()
        .setTopics(List.of(new DeleteTopicState().setName(topic)))
        .setTopicNames(List.of(topic))
        .setTimeoutMs(timeoutMs);
  }

  DeleteTopicsRequestData deleteTopic(Uuid id) {
    return new DeleteTopicsRequestData()
        .setTopics(List.of(new DeleteTopicState().setTopicId(id)))
        .setTimeoutMs(timeoutMs);
  }

  CreatePartitionsRequestData createPartitions(
      String topic, int totalCount, List<List<Integer>> assignments) {
    List<CreatePartitionsAssignment> brokers =
        assignments.stream()
            .map(ids -> new CreatePartitionsAssignment().setBrokerIds(ids))
            .toList();
    CreatePartitionsTopicCollection topics = new CreatePartitionsTopicCollection();
    topics.add(
        new CreatePartitionsTopic()
            .setName(topic)
            .setCount(totalCount)
            .setAssignments(brokers.isEmpty() ? null : brokers));
    return new CreatePartitionsRequestData().setTopics(topics).setTimeoutMs(timeoutMs);
  }
}
