package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.Entry;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.EntryId;
import dev.ritsem.broker.coordinator.group.record.CommittedOffset;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Collection;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of a group's offsets: removes those whose retention is over (KIP-211) and those of
 * purged topics. Offsets in use are kept: of topics that a member subscribes to, and of partitions
 * in an open transaction. Those of topics that can be undeleted become {@link SavedOffsets}.
 *
 * <p>A topic counts as purged if it was in an earlier metadata image and is not in the newest. A
 * topic that never was in an image may just be new, because this broker's metadata can be older
 * than the commit. If the offset has a topic id, the topic counts as purged when it is still
 * unknown after a whole check interval: it was purged while another broker was the coordinator.
 */
public final class OffsetExpiry {
  /** Maximum number of removals in one batch of the log. */
  static final int REMOVALS_AT_ONCE = 1_000;

  /** Each removal repeats the group ID, which may be long. */
  private static final int ID_CHARACTERS_AT_ONCE = 100_000;

  /** A {@link Noted} in the queue, without the name of its topic. */
  private static final int NOTED_BYTES = 100;

  private final GroupOffsets offsets;
  private final OffsetSettings settings;
  private final Deque<Noted> ofDeletedTopics = Shrinking.deque();
  private long notedBytes;
  private @Nullable ClusterImage topics;
  private boolean hasMembers;

  /** When this coordinator last saw members. Only the records of classic groups have that time. */
  private long membersSeenMs = Long.MIN_VALUE;

  /** An offset of a topic that was deleted or purged. */
  private record Noted(EntryId entry, TopicId topicId) {}

  public OffsetExpiry(GroupOffsets offsets, OffsetSettings settings) {
    this.offsets = offsets;
    this.settings = settings;
  }

  /** Notes whether the group has members: the retention begins when the last one has left. */
  public void membersAre(boolean present, long nowMs) {
    hasMembers = present;
    if (present) {
      membersSeenMs = nowMs;
    }
  }

  /**
   * Removes expired offsets, and moves those of undeleted topics back.
   *
   * @return false if there are more to remove
   */
  public boolean removeExpired(
      CommitValidator validator, long nowMs, StateMachineOutput<GroupEvent> output) {
    Predicate<String> subscribed = validator.subscribedTopics();
    int removed = 0;
    for (Entry entry : offsets.state().committed().values()) {
      boolean isExpired = isExpired(entry, validator, subscribed, nowMs);
      if (isExpired || offsets.saved().canMoveBack(entry)) {
        if (removed == removalsAtOnce()
            || (removed > 0 && !isExpired && !offsets.fitsBatch(entry, output))) {
          return false;
        }
        if (!isExpired) {
          output.append(SavedOffsets.movingBack(offsets.groupId(), entry));
        }
        offsets.remove(entry.partition(), output);
        removed++;
      }
    }
    return true;
  }

  private int removalsAtOnce() {
    return Math.min(
        REMOVALS_AT_ONCE, ID_CHARACTERS_AT_ONCE / Math.max(1, offsets.groupId().length()));
  }

  private boolean isExpired(
      Entry entry, CommitValidator validator, Predicate<String> subscribed, long nowMs) {
    if (offsets.saved().isOfDeleted(entry)) {
      return false;
    }
    if (isLongUnknown(entry, nowMs) || offsets.saved().isReplaced(entry)) {
      return true;
    }
    TopicPartition partition = SavedOffsets.partitionOf(entry.partition());
    return isRetentionOver(entry.offset(), validator, nowMs)
        && !subscribed.test(partition.topic())
        && !offsets.state().isOpen(partition);
  }

  private boolean isRetentionOver(CommittedOffset offset, CommitValidator validator, long nowMs) {
    long fromMs = validator.retainedFromMs(offset.commitTimestampMs());
    if (fromMs == CommitValidator.NOT_YET) {
      return false;
    }
    return offset.hasExpireTimestamp()
        ? nowMs >= offset.expireTimestampMs()
        : nowMs - (hasMembers ? fromMs : Math.max(fromMs, membersSeenMs)) >= settings.retentionMs();
  }

  private boolean isLongUnknown(Entry entry, long nowMs) {
    TopicId topicId = entry.offset().topicId();
    return topics != null
        && !topicId.equals(TopicId.ZERO)
        && DeletedTopicsImage.findUnpurged(topics, topicId) == null
        && nowMs - entry.offset().commitTimestampMs() >= settings.retentionCheckIntervalMs();
  }

  /**
   * Records the offsets of deleted topics for {@link #removeOfDeletedTopics}.
   *
   * @return whether there are any
   */
  public boolean topicsChanged(ClusterImage next) {
    ClusterImage before = topics;
    topics = next;
    offsets.topicsAre(next);
    if (before != null) {
      OffsetsState state = offsets.state();
      note(state.committed().values(), before, next);
      state.open().values().forEach(it -> note(it.offsets().values(), before, next));
    }
    return !ofDeletedTopics.isEmpty();
  }

  /** Entries are ordered by topic, so each topic is looked up once. */
  private void note(Collection<Entry> entries, ClusterImage before, ClusterImage next) {
    Entry last = null;
    TopicId deleted = null;
    for (Entry entry : entries) {
      if (last == null || !isOfSameTopic(entry, last)) {
        deleted = deletedTopicOf(entry, before, next);
      }
      if (deleted != null) {
        ofDeletedTopics.add(new Noted(EntryId.of(entry), deleted));
        notedBytes += bytesToNote(entry.partition());
      }
      last = entry;
    }
  }

  private static long bytesToNote(TopicPartition partition) {
    return NOTED_BYTES + HeapSize.of(partition.topic());
  }

  /** About what waits for {@link #removeOfDeletedTopics}, which the offsets may have dropped. */
  public long heapBytes() {
    return notedBytes;
  }

  private static boolean isOfSameTopic(Entry entry, Entry other) {
    return entry.partition().topic().equals(other.partition().topic())
        && entry.offset().topicId().equals(other.offset().topicId());
  }

  /** The topic of an offset if it has just been deleted or purged; otherwise null. */
  private static @Nullable TopicId deletedTopicOf(
      Entry entry, ClusterImage before, ClusterImage next) {
    TopicId topicId = entry.offset().topicId();
    if (topicId.equals(TopicId.ZERO)) {
      TopicImage was = TopicsImage.of(before).find(entry.partition().topic());
      if (was == null) {
        return null;
      }
      topicId = was.id();
    }
    boolean isDeleted =
        TopicsImage.of(before).find(topicId) != null && TopicsImage.of(next).find(topicId) == null;
    return isDeleted || DeletedTopicsImage.wasPurged(topicId, before, next) ? topicId : null;
  }

  /**
   * Saves or removes a limited number of offsets of deleted topics.
   *
   * @return whether there are more to remove
   */
  public boolean removeOfDeletedTopics(StateMachineOutput<GroupEvent> output) {
    int count = Math.min(REMOVALS_AT_ONCE, ofDeletedTopics.size());
    int removed = 0;
    for (int i = 0; i < count && removed < removalsAtOnce(); i++) {
      Noted noted = ofDeletedTopics.element();
      Entry committed = offsets.state().committed().get(noted.entry().partition());
      if (removed > 0 && committed != null && !offsets.fitsBatch(committed, output)) {
        break;
      }
      ofDeletedTopics.remove();
      notedBytes -= bytesToNote(noted.entry().partition());
      // The topic may have been created again, with a newer offset.
      if (offsets.state().contains(noted.entry())) {
        saveOrRemove(noted, committed, output);
        removed++;
      }
    }
    return !ofDeletedTopics.isEmpty();
  }

  private void saveOrRemove(
      Noted noted, @Nullable Entry committed, StateMachineOutput<GroupEvent> output) {
    TopicPartition partition = noted.entry().partition();
    if (DeletedTopicsImage.findUnpurged(Objects.requireNonNull(topics), noted.topicId()) == null) {
      offsets.remove(partition, output);
    } else if (committed != null
        && noted.entry().isOf(committed)
        && !SavedOffsets.isSaved(partition)) {
      output.append(SavedOffsets.saving(offsets.groupId(), committed, noted.topicId()));
      // A tombstone would also remove the offset of an open transaction, which may still commit.
      if (!offsets.state().isOpen(partition)) {
        offsets.remove(partition, output);
      }
    }
  }
}
