package dev.ritsem.broker.server.handler;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds this broker's replica of a partition, or the error for the client and the broker that it
 * should ask instead.
 */
public final class PartitionLookup {
  private final Replicas replicas;
  private final ImagePublisher images;

  public PartitionLookup(Replicas replicas, ImagePublisher images) {
    this.replicas = replicas;
    this.images = images;
  }

  /**
   * The replica of a partition of the topic that has this name now.
   *
   * @throws WireException UNKNOWN_TOPIC_OR_PARTITION, or NOT_LEADER_OR_FOLLOWER if it is elsewhere
   */
  public Partition byName(String topic, int partition) {
    Partition found = partition < 0 ? null : replicas.find(new TopicPartition(topic, partition));
    if (found != null) {
      return found;
    }
    TopicImage image = TopicsImage.of(images.current()).find(topic);
    if (image == null || image.partition(partition) == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
    }
    throw elsewhere();
  }

  /**
   * The replica of a partition of the topic with this id.
   *
   * @throws WireException UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, or NOT_LEADER_OR_FOLLOWER
   *     if it is elsewhere
   */
  public Partition byId(TopicId id, int partition) {
    Partition found = replicas.find(id, partition);
    if (found != null) {
      return found;
    }
    TopicImage image = TopicsImage.of(images.current()).find(id);
    if (image == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.");
    }
    if (image.partition(partition) == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
    }
    throw elsewhere();
  }

  private static WireException elsewhere() {
    return new WireException(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        "For requests intended only for the leader, this error indicates that the broker is not"
            + " the current leader.");
  }

  /** Whether a link copies a topic, by the newest metadata. */
  public boolean isMirror(TopicId id) {
    TopicImage topic = topic(id);
    return topic != null && !MirrorTopics.linkOf(topic).isEmpty();
  }

  /** See {@link LinksImage#isAmbiguous}. */
  public boolean isAmbiguous(long producerId, TopicId topic) {
    return LinksImage.isAmbiguous(images.current(), producerId, topic);
  }

  /** The topic with this id, or null. */
  public @Nullable TopicImage topic(TopicId id) {
    return TopicsImage.of(images.current()).find(id);
  }

  /** The topic with this name, or null. */
  public @Nullable TopicImage topic(String name) {
    return TopicsImage.of(images.current()).find(name);
  }

  /** The registration of a partition, by topic id or, if that is absent, by name. */
  public @Nullable PartitionRegistration registration(
      TopicId id, @Nullable String topic, int partition) {
    ClusterImage image = images.current();
    TopicImage found =
        !id.equals(TopicId.ZERO)
            ? TopicsImage.of(image).find(id)
            : topic == null ? null : TopicsImage.of(image).find(topic);
    return found == null ? null : found.partition(partition);
  }

  /** The registration of the broker that leads a partition, if one does. */
  public Optional<BrokerRegistration> leader(PartitionRegistration registration) {
    BrokerId leader = registration.leader();
    return leader == null
        ? Optional.empty()
        : Optional.ofNullable(BrokersImage.of(images.current()).find(leader));
  }

  public Optional<BrokerRegistration> broker(int id) {
    return id < 0
        ? Optional.empty()
        : Optional.ofNullable(BrokersImage.of(images.current()).find(new BrokerId(id)));
  }
}
