package dev.ritsem.client.internal.persistence;

import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.keyed.LeaderQuery;
import java.util.List;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Asks where the first leader epoch after this one begins (KIP-320); -1 if it is in the future. */
record EpochEnd(int epoch) implements LeaderQuery<Long> {
  @Override
  public ApiMessage request(TopicMetadata topic, int partition, byte[] key) {
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(topic.name())
                .setPartitions(
                    List.of(
                        new OffsetForLeaderPartition()
                            .setPartition(partition)
                            .setLeaderEpoch(epoch))));
    return request;
  }

  @Override
  public Long result(int partition, ApiMessage response) {
    EpochEndOffset end =
        ((OffsetForLeaderEpochResponseData) response)
            .topics()
            .iterator()
            .next()
            .partitions()
            .get(0);
    Errors.forCode(end.errorCode()).maybeThrow();
    return end.endOffset();
  }
}
