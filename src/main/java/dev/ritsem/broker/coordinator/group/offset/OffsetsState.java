package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.group.record.CommittedOffset;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.metadata.image.PersistentMap;

/**
 * The logged state of a group's offsets. Immutable: each event creates a new state that shares most
 * of its data with the old one.
 *
 * @param committed by partition
 * @param open offsets in open transactions, by producer id; without empty entries
 * @param nextOrder the number of the next commit. If a transaction commits after an ordinary
 *     commit, the offset that was written later wins
 */
record OffsetsState(
    PersistentMap<TopicPartition, Entry> committed,
    PersistentMap<Long, Transaction> open,
    long nextOrder) {
  static final OffsetsState EMPTY =
      new OffsetsState(PersistentMap.empty(), PersistentMap.empty(), 0L);

  /** The offset of one partition and the number of its commit. */
  record Entry(TopicPartition partition, CommittedOffset offset, long order) {}

  /** The newest offsets in a producer's open transaction. */
  record Transaction(long producerId, PersistentMap<TopicPartition, Entry> offsets) {}

  boolean isEmpty() {
    return committed.size() == 0 && open.size() == 0;
  }

  /** Whether an open transaction has an offset for the partition. */
  boolean isOpen(TopicPartition partition) {
    if (open.size() == 0) {
      return false;
    }
    return open.values().stream().anyMatch(it -> it.offsets().get(partition) != null);
  }

  /** Whether this commit is still the newest of its partition, or is in an open transaction. */
  boolean contains(Entry entry) {
    return entry.equals(committed.get(entry.partition()))
        || open.values().stream().anyMatch(it -> entry.equals(it.offsets().get(entry.partition())));
  }

  OffsetsState after(OffsetEvent event, long producerId) {
    TopicPartition partition = new TopicPartition(event.topic(), event.partition());
    if (!(event instanceof OffsetCommitted commit)) {
      return without(partition);
    }
    Entry entry = new Entry(partition, commit.committed(), nextOrder);
    if (producerId == CoordinatorStateMachine.NO_PRODUCER) {
      return new OffsetsState(committed.put(partition, entry), open, nextOrder + 1);
    }
    Transaction before = open.get(producerId);
    PersistentMap<TopicPartition, Entry> offsets =
        before == null ? PersistentMap.empty() : before.offsets();
    Transaction after = new Transaction(producerId, offsets.put(partition, entry));
    return new OffsetsState(committed, open.put(producerId, after), nextOrder + 1);
  }

  /** The state after a transaction committed or aborted. */
  OffsetsState afterTransaction(long producerId, boolean itCommitted) {
    Transaction ended = open.get(producerId);
    if (ended == null) {
      return this;
    }
    PersistentMap<TopicPartition, Entry> counting = committed;
    if (itCommitted) {
      for (Entry entry : ended.offsets().values()) {
        Entry present = counting.get(entry.partition());
        if (present == null || present.order() < entry.order()) {
          counting = counting.put(entry.partition(), entry);
        }
      }
    }
    return new OffsetsState(counting, open.remove(producerId), nextOrder);
  }

  /** A tombstone also removes the partition's offsets in open transactions. */
  private OffsetsState without(TopicPartition partition) {
    PersistentMap<Long, Transaction> stillOpen = open;
    for (Transaction transaction : open.values()) {
      PersistentMap<TopicPartition, Entry> rest = transaction.offsets().remove(partition);
      stillOpen =
          rest.size() == 0
              ? stillOpen.remove(transaction.producerId())
              : stillOpen.put(
                  transaction.producerId(), new Transaction(transaction.producerId(), rest));
    }
    return new OffsetsState(committed.remove(partition), stillOpen, nextOrder);
  }
}
