package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics that can be undeleted. No id is both here and in the {@link TopicsImage}.
 *
 * @param lastByName the topics whose name has not been reused
 * @param weightBytes of all topics
 */
public record DeletedTopicsImage(
    PersistentMap<TopicId, DeletedTopic> byId,
    PersistentMap<String, DeletedTopic> lastByName,
    long weightBytes) {

  public static final DeletedTopicsImage EMPTY =
      new DeletedTopicsImage(PersistentMap.empty(), PersistentMap.empty(), 0);

  /** The deleted topics in an image. */
  public static final ImagePart<DeletedTopicsImage> PART =
      ImagePart.ofList(
          "deletedTopics",
          EMPTY,
          DeletedTopic.class,
          DeletedTopicsImage::all,
          DeletedTopicsImage::of,
          DeletedTopicEvent.FORMATS);

  public static DeletedTopicsImage of(ClusterImage image) {
    return image.get(PART);
  }

  private static DeletedTopicsImage of(List<DeletedTopic> topics) {
    DeletedTopicsImage image = EMPTY;
    for (DeletedTopic topic : topics) {
      image = image.put(topic);
    }
    return image;
  }

  /**
   * A topic that exists or can be undeleted, so that its data must stay; null once it is purged.
   */
  public static @Nullable TopicImage findUnpurged(ClusterImage image, TopicId id) {
    DeletedTopic deleted = of(image).find(id);
    return deleted == null ? TopicsImage.of(image).find(id) : deleted.topic();
  }

  /** The topics that exist or can be undeleted. */
  public static Stream<TopicImage> allUnpurged(ClusterImage image) {
    return Stream.concat(
        TopicsImage.of(image).all().stream(), of(image).all().stream().map(DeletedTopic::topic));
  }

  /** Whether a topic that an earlier image has is gone for good. */
  public static boolean wasPurged(TopicId id, ClusterImage before, ClusterImage now) {
    return findUnpurged(before, id) != null && findUnpurged(now, id) == null;
  }

  public @Nullable DeletedTopic find(TopicId id) {
    return byId.get(id);
  }

  /** The deleted topic that was the last to have a name; null if another one has had it since. */
  public @Nullable DeletedTopic findLast(String name) {
    return lastByName.get(name);
  }

  public boolean contains(TopicId id) {
    return byId.get(id) != null;
  }

  /** All deleted topics, ordered by id. */
  public Collection<DeletedTopic> all() {
    return byId.values();
  }

  /** The deleted partition for which a marker must be recorded; null if there is none. */
  public @Nullable PartitionRef missing(TopicPartition name, TransactionEnd marker) {
    DeletedTopic deleted = findLast(name.topic());
    PartitionRegistration partition =
        deleted == null ? null : deleted.topic().partition(name.partition());
    return deleted != null && partition != null && partition.misses(marker)
        ? new PartitionRef(deleted.id(), name.partition())
        : null;
  }

  /** A copy with a new topic, or with a new version of one. */
  DeletedTopicsImage put(DeletedTopic topic) {
    DeletedTopicsImage rest = contains(topic.id()) ? minus(topic.id()) : this;
    return new DeletedTopicsImage(
        rest.byId.put(topic.id(), topic),
        topic.nameWasReused() ? rest.lastByName : rest.lastByName.put(topic.name(), topic),
        rest.weightBytes + topic.weightBytes());
  }

  DeletedTopicsImage minus(TopicId id) {
    DeletedTopic topic = require(id);
    return new DeletedTopicsImage(
        byId.remove(id),
        topic.nameWasReused() ? lastByName : lastByName.remove(topic.name()),
        weightBytes - topic.weightBytes());
  }

  /** The image in which a topic has just been created or undeleted. */
  static ClusterImage afterUseOf(String name, ClusterImage image) {
    DeletedTopic last = of(image).findLast(name);
    return last == null ? image : image.with(PART, of(image).put(last.withReusedName()));
  }

  DeletedTopic require(TopicId id) {
    DeletedTopic topic = byId.get(id);
    if (topic == null) {
      throw new IllegalStateException("there is no deleted topic with id " + id);
    }
    return topic;
  }
}
