package dev.ritsem.client.internal.producer;

import dev.ritsem.client.internal.cluster.ClusterMetadata;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Creates produce requests; each carries topic names and ids, for all versions. */
final class ProduceRequests {
  private final ProducerLimits limits;
  private final @Nullable ProducerTransaction transaction;

  /**
   * @param transaction of the transactions that the batches belong to; null if they belong to none
   */
  ProduceRequests(ProducerLimits limits, @Nullable ProducerTransaction transaction) {
    this.limits = limits;
    this.transaction = transaction;
  }

  private record Batches(List<PendingProducerBatch> batches) {}

  OutgoingRequest of(
      BrokerAddress leader, List<PendingProducerBatch> batches, ClusterMetadata metadata) {
    // Growing is slow for thousands of similar names.
    TopicProduceDataCollection topics = new TopicProduceDataCollection(batches.size() + 1);
    for (PendingProducerBatch batch : batches) {
      String name = batch.partition().topic();
      TopicMetadata known = metadata.usable(name);
      Uuid id = known == null ? Uuid.ZERO_UUID : known.id();
      TopicProduceData topic = topics.find(name, id);
      if (topic == null) {
        topic = new TopicProduceData().setName(name).setTopicId(id);
        topics.add(topic);
      }
      topic
          .partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(batch.partition().partition())
                  .setRecords(new WireRecords(new MemoryRecordsSlice(batch.bytes()))));
    }
    ProduceRequestData request =
        new ProduceRequestData()
            .setTransactionalId(transaction == null ? null : transaction.transactionalId())
            .setAcks(limits.acks())
            .setTimeoutMs(limits.requestTimeoutMs())
            .setTopicData(topics);
    short latest = ApiKeys.PRODUCE.latestVersion(false);
    return new OutgoingRequest(
        leader,
        ConnectionPurpose.REQUESTS,
        ApiKeys.PRODUCE,
        request,
        new Batches(batches),
        transaction == null ? latest : transaction.produceVersionMax());
  }

  /** The batches of a request. */
  List<PendingProducerBatch> batches(OutgoingRequest request) {
    return ((Batches) request.context()).batches();
  }
}
