package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.handler.ClientAddress;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.wire.protocol.WireIds;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/** Names the leaders to clients that have sent records to another broker (KIP-951). */
record CurrentLeaders(PartitionLookup partitions, Connection client) {
  void addTo(ProduceResponseData response) {
    for (TopicProduceResponse topic : response.responses()) {
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        if (partition.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
          add(topic, partition, response);
        }
      }
    }
  }

  private void add(
      TopicProduceResponse topic,
      PartitionProduceResponse partition,
      ProduceResponseData response) {
    TopicId id = WireIds.topicId(topic.topicId());
    PartitionRegistration registration =
        partitions.registration(id, topic.name(), partition.index());
    if (registration == null) {
      return;
    }
    partition.currentLeader().setLeaderEpoch(registration.leaderEpoch());
    partitions
        .leader(registration)
        .ifPresent(leader -> {
          partition.currentLeader().setLeaderId(leader.id().value());
          ClientAddress.of(leader, client)
              .filter(address -> response.nodeEndpoints().find(leader.id().value()) == null)
              .ifPresent(address ->
                  response
                      .nodeEndpoints()
                      .add(
                          new NodeEndpoint()
                              .setNodeId(leader.id().value())
                              .setHost(address.host())
                              .setPort(address.port())
                              .setRack(leader.rack())));
        });
  }
}
