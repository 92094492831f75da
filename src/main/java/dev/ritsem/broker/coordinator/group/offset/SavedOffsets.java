package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.Entry;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of topics that can be undeleted. Kafka's records have the topic's name as their key,
 * and a new topic may take that name. So such an offset is saved under the name {@code topic#<topic
 * id>}, which no topic can have. It counts again as soon as its topic exists, and later moves back.
 *
 * @param topics the metadata as the coordinator knows them
 */
record SavedOffsets(OffsetsState state, ClusterImage topics) {
  private static final char BEFORE_ID = '#';

  static TopicPartition keyOf(TopicPartition partition, TopicId topicId) {
    return new TopicPartition(partition.topic() + BEFORE_ID + topicId, partition.partition());
  }

  static boolean isSaved(TopicPartition key) {
    return key.topic().indexOf(BEFORE_ID) >= 0;
  }

  /** The partition of a key, saved or not. */
  static TopicPartition partitionOf(TopicPartition key) {
    int end = key.topic().indexOf(BEFORE_ID);
    return end < 0 ? key : new TopicPartition(key.topic().substring(0, end), key.partition());
  }

  /** The event that saves an offset. */
  static OffsetCommitted saving(String groupId, Entry entry, TopicId topicId) {
    TopicPartition key = keyOf(entry.partition(), topicId);
    return new OffsetCommitted(
        groupId, key.topic(), key.partition(), entry.offset().ofTopic(topicId));
  }

  /** Whether an offset belongs to a topic that can be undeleted. */
  boolean isOfDeleted(Entry entry) {
    return isDeleted(entry.offset().topicId());
  }

  private boolean isDeleted(TopicId topicId) {
    return DeletedTopicsImage.of(topics).contains(topicId);
  }

  /** Whether an offset was saved, and its topic has had a commit since its return. */
  boolean isReplaced(Entry entry) {
    Entry current =
        isSaved(entry.partition()) ? state.committed().get(partitionOf(entry.partition())) : null;
    return current != null && current.offset().topicId().equals(entry.offset().topicId());
  }

  /**
   * The offset of a partition; null without one.
   *
   * @param topicId {@link TopicId#ZERO} for any topic of this name that is not deleted
   */
  @Nullable Entry find(TopicPartition partition, TopicId topicId) {
    Entry entry = isSaved(partition) ? null : state.committed().get(partition);
    if (topicId.equals(TopicId.ZERO)) {
      return entry == null || isOfDeleted(entry) ? null : entry;
    }
    return entry != null && !isOther(entry.offset().topicId(), topicId)
        ? entry
        : state.committed().get(keyOf(partition, topicId));
  }

  /**
   * Whether the offsets of a partition in open transactions are all of a deleted topic.
   *
   * @param topicId as for {@link #find}
   */
  boolean hidesOpen(TopicPartition partition, TopicId topicId) {
    return topicId.equals(TopicId.ZERO)
        && state.openOffsets(partition).topics().allMatch(this::isDeleted);
  }

  private static boolean isOther(TopicId committed, TopicId topicId) {
    return !committed.equals(topicId) && !committed.equals(TopicId.ZERO);
  }

  /**
   * The offset of another topic that a commit would destroy, although it may be needed; or null.
   */
  @Nullable Entry endangeredBy(TopicPartition partition, TopicId topicId) {
    Entry entry = state.committed().get(partition);
    if (entry == null
        || topicId.equals(TopicId.ZERO)
        || !isNeededOther(entry.offset().topicId(), topicId)) {
      return null;
    }
    Entry saved = state.committed().get(keyOf(partition, entry.offset().topicId()));
    return saved != null && saved.offset().equals(entry.offset()) ? null : entry;
  }

  /** Whether an open transaction has an offset of another topic that a commit would outdate. */
  boolean endangersOpen(TopicPartition partition, TopicId topicId) {
    return state.isOpen(partition)
        && !topicId.equals(TopicId.ZERO)
        && state.openOffsets(partition).topics().anyMatch(open -> isNeededOther(open, topicId));
  }

  private boolean isNeededOther(TopicId committed, TopicId topicId) {
    return isOther(committed, topicId)
        && DeletedTopicsImage.findUnpurged(topics, committed) != null;
  }

  /**
   * Whether a saved offset of an undeleted topic can have its own key again, where Kafka finds it.
   */
  boolean canMoveBack(Entry entry) {
    TopicPartition partition = partitionOf(entry.partition());
    return isSaved(entry.partition())
        && TopicsImage.of(topics).find(entry.offset().topicId()) != null
        && state.committed().get(partition) == null
        && !state.isOpen(partition);
  }

  /** The event that moves an offset back. */
  static OffsetCommitted movingBack(String groupId, Entry entry) {
    TopicPartition key = partitionOf(entry.partition());
    return new OffsetCommitted(groupId, key.topic(), key.partition(), entry.offset());
  }

  /** The keys under which the topic that has this name now may have an offset. */
  List<TopicPartition> keysOfExisting(TopicPartition partition) {
    Entry entry = state.committed().get(partition);
    TopicImage topic = TopicsImage.of(topics).find(partition.topic());
    return Stream.concat(
            Stream.ofNullable(topic).map(existing -> keyOf(partition, existing.id())),
            Stream.of(partition)
                .filter(key -> !isSaved(key) && (entry == null || !isOfDeleted(entry))))
        .toList();
  }

  /** The offsets that clients see, in the order of their partitions. */
  Collection<Entry> visible() {
    SortedMap<TopicPartition, Entry> visible = new TreeMap<>();
    for (Entry entry : state.committed()) {
      TopicPartition partition = partitionOf(entry.partition());
      if (!isSaved(entry.partition())) {
        if (!isOfDeleted(entry)) {
          visible.putIfAbsent(partition, entry);
        }
      } else if (TopicsImage.of(topics).find(entry.offset().topicId()) != null
          && !isReplaced(entry)) {
        visible.put(partition, new Entry(partition, entry.offset(), entry.order()));
      }
    }
    return visible.values();
  }
}
