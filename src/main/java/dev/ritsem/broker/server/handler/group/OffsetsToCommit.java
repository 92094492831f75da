package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of an OffsetCommit or TxnOffsetCommit request, with the response entries for the
 * coordinator's results. Unknown partitions get their error here and are not sent to the
 * coordinator.
 */
final class OffsetsToCommit {
  /** Not the image itself, because each request that waits could keep another one. */
  private final ImagePublisher images;

  private final boolean byId;
  private final ErrorCode behindFence;
  private final TopicPermissions permissions;
  private final List<CommitOffsets.Partition> partitions = new ArrayList<>();

  /** The response entries of {@link #partitions}, in the same order. */
  private final List<Place> places = new ArrayList<>();

  /** Sets the error of a partition in the response. */
  @FunctionalInterface
  interface Place {
    void setErrorCode(short code);
  }

  /**
   * @param byId whether the request has topic ids instead of names
   * @param behindFence the error for a topic whose service moves to another cluster
   */
  OffsetsToCommit(
      ImagePublisher images, boolean byId, ErrorCode behindFence, RequestAccess access) {
    this.behindFence = behindFence;
    this.images = images;
    this.permissions = new TopicPermissions(access, AclOperation.READ);
    this.byId = byId;
  }

  /** Starts a topic of the request; its partitions follow. */
  Topic topic(String name, Uuid id) {
    TopicsImage topics = TopicsImage.of(images.current());
    TopicImage found = byId ? topics.find(WireIds.topicId(id)) : topics.find(name);
    if (byId && found == null) {
      return new Topic(null, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    return permissions.allow(found == null ? name : found.name())
        ? new Topic(found, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        : new Topic(null, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  /** Adds the partitions of one topic. */
  final class Topic {
    private final @Nullable TopicImage found;
    private final ErrorCode missing;

    /**
     * @param missing the error if there is no topic
     */
    private Topic(@Nullable TopicImage found, ErrorCode missing) {
      this.found = found;
      this.missing = missing;
    }

    void add(int partition, long offset, int leaderEpoch, @Nullable String metadata, Place place) {
      if (found == null) {
        place.setErrorCode(missing.code());
      } else if (found.partition(partition) == null) {
        place.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
      } else if (found.isFenced()) {
        place.setErrorCode(behindFence.code());
      } else {
        places.add(place);
        partitions.add(
            new CommitOffsets.Partition(
                found.name(),
                found.id(),
                partition,
                offset,
                leaderEpoch,
                metadata == null ? "" : metadata));
      }
    }
  }

  /** The existing partitions. */
  List<CommitOffsets.Partition> partitions() {
    return partitions;
  }

  /** Sets the coordinator's results, one per partition in the same order. */
  void answered(List<ErrorCode> errors) {
    for (int i = 0; i < places.size(); i++) {
      places.get(i).setErrorCode(errors.get(i).code());
    }
  }

  /** As in Kafka, an error of the whole commit is set for each partition. */
  void refused(ErrorCode error) {
    places.forEach(place -> place.setErrorCode(error.code()));
  }
}
