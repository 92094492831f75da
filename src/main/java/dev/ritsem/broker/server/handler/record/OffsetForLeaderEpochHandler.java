package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResultCollection;

/**
 * Returns the end offset of a leader epoch, by which a client detects that records it has read were
 * truncated (KIP-320). Versions 2 to 4.
 */
public final class OffsetForLeaderEpochHandler
    implements RequestHandler<OffsetForLeaderEpochRequestData> {
  private final PartitionLookup partitions;

  public OffsetForLeaderEpochHandler(PartitionLookup partitions) {
    this.partitions = partitions;
  }

  @Override
  public void handle(OffsetForLeaderEpochRequestData request, RequestContext context, Reply reply) {
    TopicPermissions permissions =
        context.access().allowsQuietlyOnCluster(AclOperation.CLUSTER_ACTION)
            ? TopicPermissions.ofBrokers(context.access())
            : new TopicPermissions(context.access(), AclOperation.DESCRIBE);
    List<OffsetForLeaderTopicResult> topics = new ArrayList<>();
    for (OffsetForLeaderTopic topic : request.topics()) {
      OffsetForLeaderTopicResult results = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      topics.add(results);
      for (OffsetForLeaderPartition partition : topic.partitions()) {
        results.partitions().add(find(topic.topic(), partition, permissions));
      }
    }
    reply.send(
        new OffsetForLeaderEpochResponseData()
            .setTopics(KeyedCollections.of(topics, OffsetForLeaderTopicResultCollection::new)));
  }

  private EpochEndOffset find(
      String topic, OffsetForLeaderPartition wanted, TopicPermissions permissions) {
    EpochEndOffset result = new EpochEndOffset().setPartition(wanted.partition());
    try {
      permissions.require(topic);
      OffsetAndEpoch end =
          partitions
              .byName(topic, wanted.partition())
              .view()
              .leaderLog(wanted.currentLeaderEpoch())
              .endOffsetFor(wanted.leaderEpoch());
      return result.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.offset());
    } catch (WireException e) {
      return result.setErrorCode(e.error().code());
    }
  }
}
