package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ClientSoftware;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Makes the requests of a transaction; topic names and ids both, for all versions. */
final class TransactionRequests {
  /** From 4 on, AddPartitionsToTxn is a request between brokers. */
  private static final short ADD_PARTITIONS_VERSION_MAX = 3;

  private final TransactionLimits limits;
  private final TransactionScope scope;

  TransactionRequests(TransactionLimits limits, TransactionScope scope) {
    this.limits = limits;
    this.scope = scope;
  }

  private OutgoingRequest request(
      BrokerAddress broker, ApiKeys api, ApiMessage body, TransactionCall call) {
    return new OutgoingRequest(
        broker, ConnectionPurpose.REQUESTS, api, body, call, scope.protocol().highestVersion(api));
  }

  OutgoingRequest versions(BrokerAddress coordinator) {
    return request(
        coordinator,
        ApiKeys.API_VERSIONS,
        new ApiVersionsRequestData()
            .setClientSoftwareName(ClientSoftware.NAME)
            .setClientSoftwareVersion(ClientSoftware.VERSION),
        new TransactionCall.AskVersions());
  }

  OutgoingRequest init(BrokerAddress coordinator, ProducerIdAndEpoch previous) {
    return request(
        coordinator,
        ApiKeys.INIT_PRODUCER_ID,
        new InitProducerIdRequestData()
            .setTransactionalId(limits.transactionalId())
            .setProducerId(previous.producerId())
            .setProducerEpoch(previous.producerEpoch())
            .setTransactionTimeoutMs(limits.transactionTimeoutMs()),
        new TransactionCall.InitProducerId());
  }

  OutgoingRequest addPartitions(BrokerAddress coordinator, Set<TopicPartition> partitions) {
    // Growing is slow for thousands of similar names.
    AddPartitionsToTxnTopicCollection topics =
        new AddPartitionsToTxnTopicCollection(partitions.size() + 1);
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopic topic = topics.find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopic().setName(partition.topic());
        topics.add(topic);
      }
      topic.partitions().add(partition.partition());
    }
    ProducerIdAndEpoch producer = scope.producer();
    return new OutgoingRequest(
        coordinator,
        ConnectionPurpose.REQUESTS,
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(limits.transactionalId())
            .setV3AndBelowProducerId(producer.producerId())
            .setV3AndBelowProducerEpoch(producer.producerEpoch())
            .setV3AndBelowTopics(topics),
        new TransactionCall.AddPartitions(partitions),
        ADD_PARTITIONS_VERSION_MAX);
  }

  OutgoingRequest addOffsets(BrokerAddress coordinator, OffsetsInTransaction.OfGroup group) {
    ProducerIdAndEpoch producer = scope.producer();
    return request(
        coordinator,
        ApiKeys.ADD_OFFSETS_TO_TXN,
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(limits.transactionalId())
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setGroupId(group.groupId()),
        new TransactionCall.AddOffsets(group));
  }

  OutgoingRequest commitOffsets(
      BrokerAddress groupCoordinator, OffsetsInTransaction.OfGroup group) {
    Map<String, TxnOffsetCommitRequestTopic> topics = new LinkedHashMap<>();
    group.offsets.forEach((partition, offset) ->
        topics
            .computeIfAbsent(
                partition.topic(),
                name ->
                    new TxnOffsetCommitRequestTopic().setName(name).setTopicId(partition.topicId()))
            .partitions()
            .add(
                new TxnOffsetCommitRequestPartition()
                    .setPartitionIndex(partition.partition())
                    .setCommittedOffset(offset)
                    .setCommittedMetadata(group.metadata.getOrDefault(partition, ""))));
    ProducerIdAndEpoch producer = scope.producer();
    GroupMemberIdentity member = group.member();
    return request(
        groupCoordinator,
        ApiKeys.TXN_OFFSET_COMMIT,
        new TxnOffsetCommitRequestData()
            .setTransactionalId(limits.transactionalId())
            .setGroupId(member.groupId())
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setMemberId(member.memberId())
            .setGenerationIdOrMemberEpoch(member.epoch())
            .setGroupInstanceId(member.instanceId().orElse(null))
            .setTopics(new ArrayList<>(topics.values())),
        new TransactionCall.CommitOffsets(group));
  }

  OutgoingRequest end(BrokerAddress coordinator, boolean committed) {
    ProducerIdAndEpoch producer = scope.producer();
    return request(
        coordinator,
        ApiKeys.END_TXN,
        new EndTxnRequestData()
            .setTransactionalId(limits.transactionalId())
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setCommitted(committed),
        new TransactionCall.End(committed));
  }
}
