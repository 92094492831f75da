package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/**
 * Lists the partitions that are being reassigned: all, or those that a client names (KIP-455).
 * Others are not in the response. Version 0.
 */
public final class ListPartitionReassignmentsHandler
    implements RequestHandler<ListPartitionReassignmentsRequestData> {
  private final ImagePublisher images;

  public ListPartitionReassignmentsHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(
      ListPartitionReassignmentsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    ClusterImage image = images.current();
    ListPartitionReassignmentsResponseData response =
        new ListPartitionReassignmentsResponseData().setErrorMessage(null);
    List<ListPartitionReassignmentsTopics> wanted = request.topics();
    if (wanted == null) {
      TopicsImage.of(image).all().forEach(topic -> add(topic, everyPartition(topic), response));
    } else {
      for (ListPartitionReassignmentsTopics one : wanted) {
        TopicImage topic = TopicsImage.of(image).find(one.name());
        if (topic != null) {
          add(topic, one.partitionIndexes(), response);
        }
      }
    }
    reply.send(response);
  }

  private static List<Integer> everyPartition(TopicImage topic) {
    return IntStream.range(0, topic.partitions().size()).boxed().toList();
  }

  private static void add(
      TopicImage topic,
      Collection<Integer> numbers,
      ListPartitionReassignmentsResponseData response) {
    List<OngoingPartitionReassignment> ongoing = new ArrayList<>();
    for (int number : numbers) {
      PartitionRegistration partition = topic.partition(number);
      if (partition != null && partition.reassigning()) {
        ongoing.add(
            new OngoingPartitionReassignment()
                .setPartitionIndex(number)
                .setReplicas(ids(partition.replicas()))
                .setAddingReplicas(ids(partition.addingReplicas()))
                .setRemovingReplicas(ids(partition.removingReplicas())));
      }
    }
    if (!ongoing.isEmpty()) {
      response
          .topics()
          .add(new OngoingTopicReassignment().setName(topic.name()).setPartitions(ongoing));
    }
  }

  private static List<Integer> ids(List<BrokerId> brokers) {
    return brokers.stream().map(BrokerId::value).toList();
  }
}
