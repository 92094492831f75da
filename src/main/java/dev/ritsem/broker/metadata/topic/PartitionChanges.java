package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.DeletedPartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Shared steps of requests about partitions: lookup, and events for changes. */
final class PartitionChanges {
  /** The maximum number of changes in one event, far below the journal's size limit. */
  static final int IN_EVENT_MAX = 1_000;

  private PartitionChanges() {}

  /** Creates events for any number of changes, each of limited size. */
  static List<MetadataEvent> events(List<PartitionChange> changes) {
    return inSlices(changes).map(MetadataEvent.class::cast).toList();
  }

  /** The same for the partitions of deleted topics. */
  static List<MetadataEvent> eventsOfDeleted(List<PartitionChange> changes) {
    return inSlices(changes).<MetadataEvent>map(DeletedPartitionsChanged::new).toList();
  }

  private static Stream<PartitionsChanged> inSlices(List<PartitionChange> changes) {
    return changes.stream().gather(Gatherers.windowFixed(IN_EVENT_MAX)).map(PartitionsChanged::new);
  }

  /**
   * Returns the topic of a requested partition.
   *
   * @throws WireException with UNKNOWN_TOPIC_OR_PARTITION
   */
  static TopicImage requireTopic(ClusterImage image, TopicPartition wanted) {
    TopicImage topic = TopicsImage.of(image).find(wanted.topic());
    if (topic == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as " + wanted.topic());
    }
    return topic;
  }

  /**
   * Returns the registration of a requested partition.
   *
   * @throws WireException with UNKNOWN_TOPIC_OR_PARTITION
   */
  static PartitionRegistration require(TopicImage topic, TopicPartition wanted) {
    PartitionRegistration partition = topic.partition(wanted.partition());
    if (partition == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "No such partition as " + wanted);
    }
    return partition;
  }
}
