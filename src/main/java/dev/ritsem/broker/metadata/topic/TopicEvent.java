package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** A change of topics or partitions. */
public interface TopicEvent extends MetadataEvent {
  /** All formats of these events, including old ones. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("topic-created-1", TopicCreated.class),
          new EventFormat<>("topic-deleted-1", TopicDeleted.class),
          new EventFormat<>("partitions-created-1", PartitionsCreated.class),
          new EventFormat<>("partitions-changed-1", PartitionsChanged.class),
          new EventFormat<>("topic-configs-changed-1", TopicConfigsChanged.class));

  /** The maximum size of a changed partition's topic id and number. */
  int CHANGE_BYTES_MAX = 40;

  TopicsImage applyTo(TopicsImage topics);

  @Override
  default ClusterImage applyTo(ClusterImage image) {
    return image.with(TopicsImage.PART, applyTo(TopicsImage.of(image)));
  }

  /** A topic was created. */
  record TopicCreated(TopicImage topic) implements TopicEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(topic.name())
          + CborFields.bytesMax(topic.configs())
          + bytesMaxOf(topic.partitions());
    }

    @Override
    public TopicsImage applyTo(TopicsImage topics) {
      return topics.plus(topic);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return DeletedTopicsImage.afterUseOf(topic.name(), TopicEvent.super.applyTo(image));
    }
  }

  /** A topic was deleted and purged at once. Its id is never reused. */
  record TopicDeleted(TopicId topicId) implements TopicEvent {
    @Override
    public TopicsImage applyTo(TopicsImage topics) {
      return topics.minus(topicId);
    }
  }

  /**
   * Partitions were added to a topic.
   *
   * @param firstPartition the number of the first new partition, which equals the previous
   *     partition count
   */
  record PartitionsCreated(
      TopicId topicId, int firstPartition, List<PartitionRegistration> partitions)
      implements TopicEvent {
    public PartitionsCreated {
      partitions = List.copyOf(partitions);
    }

    @Override
    public long storedBytesMax() {
      return bytesMaxOf(partitions);
    }

    @Override
    public TopicsImage applyTo(TopicsImage topics) {
      TopicImage topic = topics.require(topicId);
      if (topic.partitions().size() != firstPartition) {
        throw new IllegalStateException(
            "topic %s has %s partitions, so the next partition cannot be %s"
                .formatted(topic.name(), topic.partitions().size(), firstPartition));
      }
      return topics.put(Map.of(topicId, topic.plusPartitions(partitions)));
    }
  }

  /**
   * The leader, ISR or replicas of partitions changed. Changes are independent, so a decision about
   * many partitions can be split into several events.
   */
  record PartitionsChanged(List<PartitionChange> changes) implements TopicEvent {
    public PartitionsChanged {
      changes = List.copyOf(changes);
    }

    @Override
    public long storedBytesMax() {
      return changes.stream()
          .mapToLong(change -> CHANGE_BYTES_MAX + change.registration().storedBytesMax())
          .sum();
    }

    @Override
    public TopicsImage applyTo(TopicsImage topics) {
      return topics.put(topics(topics::require));
    }

    /** The new versions of the topics that change. */
    Map<TopicId, TopicImage> topics(Function<TopicId, TopicImage> before) {
      Map<TopicId, List<PartitionRegistration>> changed = new HashMap<>();
      for (PartitionChange change : changes) {
        List<PartitionRegistration> partitions =
            changed.computeIfAbsent(
                change.topicId(), id -> new ArrayList<>(before.apply(id).partitions()));
        requireFollows(partitions, change);
        partitions.set(change.partition(), change.registration());
      }
      Map<TopicId, TopicImage> next = new HashMap<>();
      changed.forEach(
          (id, partitions) -> next.put(id, before.apply(id).withPartitions(partitions)));
      return next;
    }

    private static void requireFollows(
        List<PartitionRegistration> partitions, PartitionChange change) {
      // Texts are built only on failure, because a restart changes thousands of partitions.
      if (change.partition() >= partitions.size()) {
        throw new IllegalStateException("there is no partition for the change " + change);
      }
      PartitionRegistration before = partitions.get(change.partition());
      if (change.registration().partitionEpoch() <= before.partitionEpoch()
          || change.registration().leaderEpoch() < before.leaderEpoch()) {
        throw new IllegalStateException(
            "epochs would decrease from %s to %s".formatted(before, change));
      }
    }
  }

  /** The new registration of one partition. */
  record PartitionChange(
      @Stored("t") TopicId topicId,
      @Stored("n") int partition,
      @Stored("r") PartitionRegistration registration) {}

  /**
   * Configs of a topic were set or reset to the broker's value.
   *
   * @param set keys and their new values
   * @param removed keys that were reset
   */
  record TopicConfigsChanged(TopicId topicId, Map<String, String> set, Set<String> removed)
      implements TopicEvent {
    public TopicConfigsChanged {
      set = Collections.unmodifiableMap(new TreeMap<>(set));
      removed = Collections.unmodifiableSet(new TreeSet<>(removed));
    }

    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(set) + CborFields.bytesMax(removed);
    }

    @Override
    public TopicsImage applyTo(TopicsImage topics) {
      TopicImage topic = topics.require(topicId);
      Map<String, String> next = new TreeMap<>(topic.configs());
      next.putAll(set);
      next.keySet().removeAll(removed);
      return topics.put(Map.of(topicId, topic.withConfigs(next)));
    }
  }

  private static long bytesMaxOf(List<PartitionRegistration> partitions) {
    return partitions.stream().mapToLong(PartitionRegistration::storedBytesMax).sum();
  }
}
