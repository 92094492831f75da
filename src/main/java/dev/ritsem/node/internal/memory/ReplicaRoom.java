package dev.ritsem.node.internal.memory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Keeps users from creating partitions on a broker that has no memory for them. Brokers report a
 * total, so it does not matter which of their replicas they knew of at the time. Internal topics
 * and reassignments always pass.
 *
 * @param replicasMax the newest {@link MetadataMemory#replicasMax} of a broker
 */
public record ReplicaRoom(ToIntFunction<BrokerId> replicasMax) implements GrowthLimit {
  @Override
  public void check(ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events) {
    Map<BrokerId, Long> added = new TreeMap<>();
    for (MetadataEvent event : events) {
      for (PartitionRegistration partition : createdByUser(event, image)) {
        partition.replicas().forEach(broker -> added.merge(broker, 1L, Long::sum));
      }
    }
    if (added.isEmpty()) {
      return;
    }
    long partitions = TopicsImage.of(image).partitionCount();
    added.forEach(
        (broker, more) -> {
          long presentMax = replicasMax.applyAsInt(broker) - more;
          // Counting replicas takes longer, and a broker has at most one of each partition.
          if (partitions > presentMax && replicasOn(broker, image) > presentMax) {
            throw new WireException(
                ErrorCode.POLICY_VIOLATION,
                "Node %s has no memory for more partitions: delete unused ones, or increase its heap"
                    .formatted(broker.value()));
          }
        });
  }

  private static List<PartitionRegistration> createdByUser(
      MetadataEvent event, ClusterImage image) {
    if (event instanceof TopicCreated created && !isInternal(created.topic())) {
      return created.topic().partitions();
    } else if (event instanceof PartitionsCreated created) {
      TopicImage topic = TopicsImage.of(image).find(created.topicId());
      return topic != null && isInternal(topic) ? List.of() : created.partitions();
    }
    return List.of();
  }

  private static boolean isInternal(TopicImage topic) {
    return SystemTopics.isManagedByBrokers(topic.name());
  }

  static long replicasOn(BrokerId broker, ClusterImage image) {
    return TopicsImage.of(image).all().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(partition -> partition.replicas().contains(broker))
        .count();
  }
}
