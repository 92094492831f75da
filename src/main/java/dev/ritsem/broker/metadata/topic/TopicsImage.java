package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All topics, by name and by id. Both maps always contain the same topics. */
public record TopicsImage(
    PersistentMap<String, TopicImage> byName, PersistentMap<TopicId, TopicImage> byId) {
  public static final TopicsImage EMPTY =
      new TopicsImage(PersistentMap.empty(), PersistentMap.empty());

  /** The topics in an image. */
  public static final ImagePart<TopicsImage> PART =
      ImagePart.ofList(
          "topics", EMPTY, TopicImage.class, TopicsImage::all, TopicsImage::of, TopicEvent.FORMATS);

  public static TopicsImage of(ClusterImage image) {
    return image.get(PART);
  }

  /**
   * The image of these topics.
   *
   * @throws IllegalStateException if two of them have the same name or the same id
   */
  public static TopicsImage of(Collection<TopicImage> topics) {
    TopicsImage image = EMPTY;
    for (TopicImage topic : topics) {
      image = image.plus(topic);
    }
    return image;
  }

  public @Nullable TopicImage find(String name) {
    return byName.get(name);
  }

  public @Nullable TopicImage find(TopicId id) {
    return byId.get(id);
  }

  /** The registration of a partition, or null if there is no such partition. */
  public @Nullable PartitionRegistration partition(TopicPartition partition) {
    TopicImage topic = byName.get(partition.topic());
    return topic == null ? null : topic.partition(partition.partition());
  }

  /** All topics, ordered by name. */
  public Collection<TopicImage> all() {
    return byName.values();
  }

  /** The topics whose names are at or after the given one, ordered by name. */
  public Collection<TopicImage> from(String firstName) {
    return byName.valuesFrom(firstName);
  }

  public int size() {
    return byName.size();
  }

  /** The partitions of all topics; counted at each call. */
  public long partitionCount() {
    return all().stream().mapToLong(topic -> topic.partitions().size()).sum();
  }

  /**
   * The topics with only their names, ids and numbers of partitions.
   *
   * @param earlier an outline to share the unchanged topics with; it is returned if all are
   */
  public TopicsImage outline(TopicsImage earlier) {
    TopicsImage kept = earlier;
    Map<TopicId, TopicImage> added = new HashMap<>();
    // Both are ordered by name.
    Iterator<TopicImage> rest = earlier.all().iterator();
    TopicImage old = nextOf(rest);
    for (TopicImage topic : all()) {
      boolean isKept = false;
      for (; old != null && old.name().compareTo(topic.name()) <= 0; old = nextOf(rest)) {
        isKept = old.hasOutlineOf(topic);
        kept = isKept ? kept : kept.minus(old.id());
      }
      if (!isKept) {
        added.put(topic.id(), topic.outline());
      }
    }
    for (; old != null; old = nextOf(rest)) {
      kept = kept.minus(old.id());
    }
    return added.isEmpty() ? kept : kept.put(added);
  }

  private static @Nullable TopicImage nextOf(Iterator<TopicImage> topics) {
    return topics.hasNext() ? topics.next() : null;
  }

  TopicsImage plus(TopicImage topic) {
    if (byName.get(topic.name()) != null || byId.get(topic.id()) != null) {
      throw new IllegalStateException(
          "topic " + topic.name() + " with id " + topic.id() + " already exists");
    }
    return put(Map.of(topic.id(), topic));
  }

  TopicsImage minus(TopicId id) {
    TopicImage topic = require(id);
    return new TopicsImage(byName.remove(topic.name()), byId.remove(id));
  }

  /** A copy with new versions of the given topics. */
  TopicsImage put(Map<TopicId, TopicImage> changed) {
    PersistentMap<String, TopicImage> names = byName;
    PersistentMap<TopicId, TopicImage> ids = byId;
    for (TopicImage topic : changed.values()) {
      names = names.put(topic.name(), topic);
      ids = ids.put(topic.id(), topic);
    }
    return new TopicsImage(names, ids);
  }

  TopicImage require(TopicId id) {
    TopicImage topic = byId.get(id);
    if (topic == null) {
      throw new IllegalStateException("there is no topic with id " + id);
    }
    return topic;
  }
}
