package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.group.record.CommittedOffset;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.coordinator.group.record.RepeatedGroupId;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a group's offsets. Immutable: each event creates a new state that shares most
 * of its data with the old one.
 *
 * @param committed by partition
 * @param open offsets in open transactions, by producer id; without empty entries
 * @param openByPartition the same offsets by partition; without empty entries
 * @param nextOrder the number of the next commit. If a transaction commits after an ordinary
 *     commit, the offset that was written later wins
 * @param heapBytes about what all offsets take
 * @param idBytes what each offset is charged for the group ID in its key
 */
record OffsetsState(
    PersistentMap<TopicPartition, Entry> committed,
    PersistentMap<Long, Transaction> open,
    PersistentMap<TopicPartition, OpenOffsets> openByPartition,
    long nextOrder,
    long heapBytes,
    int idBytes) {
  /** The objects of an offset, without its texts. */
  private static final int ENTRY_BYTES = 220;

  static OffsetsState empty(String groupId) {
    return new OffsetsState(
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        0L,
        0L,
        RepeatedGroupId.chargedBytes(groupId));
  }

  /** The offset of one partition and the number of its commit. */
  record Entry(TopicPartition partition, CommittedOffset offset, long order) {}

  /**
   * Identifies an entry without keeping its metadata.
   *
   * @param timestampMs of the commit, whose number is used again if it is rolled back
   */
  record EntryId(TopicPartition partition, TopicId topicId, long order, long timestampMs) {
    static EntryId of(Entry entry) {
      return new EntryId(
          entry.partition(),
          entry.offset().topicId(),
          entry.order(),
          entry.offset().commitTimestampMs());
    }

    boolean isOf(@Nullable Entry entry) {
      return entry != null && equals(of(entry));
    }
  }

  /** The newest offsets in a producer's open transaction. */
  record Transaction(PersistentMap<TopicPartition, Entry> offsets) {}

  boolean isEmpty() {
    return committed.size() == 0 && open.size() == 0;
  }

  /** A partition with an offset, committed or in an open transaction. Must not be empty. */
  TopicPartition firstPartition() {
    PersistentMap<TopicPartition, Entry> offsets =
        committed.size() > 0 ? committed : open.values().iterator().next().offsets();
    return offsets.values().iterator().next().partition();
  }

  /** Whether an open transaction has an offset for the partition. */
  boolean isOpen(TopicPartition partition) {
    return openByPartition.get(partition) != null;
  }

  /** The offsets of a partition in open transactions. */
  OpenOffsets openOffsets(TopicPartition partition) {
    return Objects.requireNonNullElse(openByPartition.get(partition), OpenOffsets.NONE);
  }

  /** Whether this commit is still the newest of its partition, or is in an open transaction. */
  boolean contains(EntryId entry) {
    return entry.isOf(committed.get(entry.partition()))
        || openOffsets(entry.partition()).contains(entry);
  }

  /** How much a commit adds to {@link #heapBytes}; negative if it replaces a larger one. */
  long growthBy(TopicPartition partition, String metadata, long producerId) {
    return bytesOf(partition, metadata) - bytesOf(offsetsOf(producerId).get(partition));
  }

  private PersistentMap<TopicPartition, Entry> offsetsOf(long producerId) {
    if (producerId == CoordinatorStateMachine.NO_PRODUCER) {
      return committed;
    }
    Transaction transaction = open.get(producerId);
    return transaction == null ? PersistentMap.empty() : transaction.offsets();
  }

  private long bytesOf(@Nullable Entry entry) {
    return entry == null ? 0 : bytesOf(entry.partition(), entry.offset().metadata());
  }

  private long bytesOf(TopicPartition partition, String metadata) {
    return ENTRY_BYTES + idBytes + partition.topic().length() + HeapSize.of(metadata);
  }

  OffsetsState after(OffsetEvent event, long producerId) {
    TopicPartition partition = new TopicPartition(event.topic(), event.partition());
    if (!(event instanceof OffsetCommitted commit)) {
      return without(partition);
    }
    long bytes = heapBytes + growthBy(partition, commit.committed().metadata(), producerId);
    Entry entry = new Entry(partition, commit.committed(), nextOrder);
    PersistentMap<TopicPartition, Entry> offsets = offsetsOf(producerId).put(partition, entry);
    if (producerId == CoordinatorStateMachine.NO_PRODUCER) {
      return new OffsetsState(offsets, open, openByPartition, nextOrder + 1, bytes, idBytes);
    }
    OpenOffsets others = openOffsets(partition).without(offsetsOf(producerId).get(partition));
    return new OffsetsState(
        committed,
        open.put(producerId, new Transaction(offsets)),
        openByPartition.put(partition, others.with(producerId, entry)),
        nextOrder + 1,
        bytes,
        idBytes);
  }

  /** The state after a transaction committed or aborted. */
  OffsetsState afterTransaction(long producerId, boolean itCommitted) {
    Transaction ended = open.get(producerId);
    if (ended == null) {
      return this;
    }
    PersistentMap<TopicPartition, Entry> counting = committed;
    PersistentMap<TopicPartition, OpenOffsets> index = openByPartition;
    long bytes = heapBytes;
    for (Entry entry : ended.offsets().values()) {
      Entry present = counting.get(entry.partition());
      boolean wins = itCommitted && (present == null || present.order() < entry.order());
      counting = wins ? counting.put(entry.partition(), entry) : counting;
      bytes -= bytesOf(wins ? present : entry);
      OpenOffsets others = openOffsets(entry.partition()).without(entry);
      index =
          others.isEmpty() ? index.remove(entry.partition()) : index.put(entry.partition(), others);
    }
    return new OffsetsState(counting, open.remove(producerId), index, nextOrder, bytes, idBytes);
  }

  /** A tombstone also removes the partition's offsets in open transactions. */
  private OffsetsState without(TopicPartition partition) {
    PersistentMap<Long, Transaction> stillOpen = open;
    long bytes = heapBytes - bytesOf(committed.get(partition));
    for (OpenOffsets.Open one : openOffsets(partition).offsets()) {
      long producerId = one.producerId();
      bytes -= bytesOf(one.entry());
      PersistentMap<TopicPartition, Entry> rest = offsetsOf(producerId).remove(partition);
      stillOpen =
          rest.size() == 0
              ? stillOpen.remove(producerId)
              : stillOpen.put(producerId, new Transaction(rest));
    }
    return new OffsetsState(
        committed.remove(partition),
        stillOpen,
        openByPartition.remove(partition),
        nextOrder,
        bytes,
        idBytes);
  }
}
