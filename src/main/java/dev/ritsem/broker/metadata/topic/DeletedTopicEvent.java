package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import java.util.List;

/** A change of the topics that can be undeleted. */
public interface DeletedTopicEvent extends MetadataEvent {
  /** All formats of these events, including old ones. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("topic-soft-deleted-1", TopicSoftDeleted.class),
          new EventFormat<>("topic-undeleted-1", TopicUndeleted.class),
          new EventFormat<>("topic-purged-1", TopicPurged.class),
          new EventFormat<>("deleted-partitions-changed-1", DeletedPartitionsChanged.class));

  /** A topic was deleted, and can be undeleted. The fields are those of {@link DeletedTopic}. */
  record TopicSoftDeleted(TopicId topicId, String deletedBy, long deletedAtMs, long purgeAtMs)
      implements DeletedTopicEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(deletedBy);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      TopicsImage topics = TopicsImage.of(image);
      DeletedTopic deleted =
          DeletedTopic.of(topics.require(topicId), deletedBy, deletedAtMs, purgeAtMs);
      return image
          .with(TopicsImage.PART, topics.minus(topicId))
          .with(DeletedTopicsImage.PART, DeletedTopicsImage.of(image).put(deleted));
    }
  }

  /** A deleted topic exists again, under its id. Later events elect its leaders. */
  record TopicUndeleted(TopicId topicId) implements DeletedTopicEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      DeletedTopicsImage deleted = DeletedTopicsImage.of(image);
      return new TopicCreated(deleted.require(topicId).undeleted())
          .applyTo(image.with(DeletedTopicsImage.PART, deleted.minus(topicId)));
    }
  }

  /** A deleted topic is gone for good. Its id is never reused. */
  record TopicPurged(TopicId topicId) implements DeletedTopicEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(DeletedTopicsImage.PART, DeletedTopicsImage.of(image).minus(topicId));
    }
  }

  /** Replicas of deleted topics may have lost records, or partitions have missed markers. */
  record DeletedPartitionsChanged(PartitionsChanged changed) implements DeletedTopicEvent {
    @Override
    public long storedBytesMax() {
      return changed.storedBytesMax();
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      DeletedTopicsImage before = DeletedTopicsImage.of(image);
      DeletedTopicsImage after = before;
      for (TopicImage topic : changed.topics(id -> before.require(id).topic()).values()) {
        after = after.put(before.require(topic.id()).with(topic));
      }
      return image.with(DeletedTopicsImage.PART, after);
    }
  }
}
