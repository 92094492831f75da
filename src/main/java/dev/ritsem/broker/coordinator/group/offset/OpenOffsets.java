package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.Entry;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.EntryId;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of one partition in open transactions. Clients can open any number of transactions,
 * so the offsets are indexed for the questions that requests ask. Immutable.
 */
record OpenOffsets(PersistentMap<Key, Open> offsets) {
  static final OpenOffsets NONE = new OpenOffsets(PersistentMap.empty());

  record Key(TopicId topicId, long order) implements Comparable<Key> {
    private static final Comparator<Key> BY_TOPIC =
        Comparator.comparing(Key::topicId).thenComparingLong(Key::order);

    static Key of(Entry entry) {
      return new Key(entry.offset().topicId(), entry.order());
    }

    @Override
    public int compareTo(Key other) {
      return BY_TOPIC.compare(this, other);
    }
  }

  record Open(long producerId, Entry entry) {
    TopicId topicId() {
      return entry.offset().topicId();
    }
  }

  OpenOffsets with(long producerId, Entry entry) {
    return new OpenOffsets(offsets.put(Key.of(entry), new Open(producerId, entry)));
  }

  OpenOffsets without(@Nullable Entry entry) {
    return entry == null ? this : new OpenOffsets(offsets.remove(Key.of(entry)));
  }

  boolean isEmpty() {
    return offsets.size() == 0;
  }

  boolean contains(EntryId entry) {
    Open open = offsets.get(new Key(entry.topicId(), entry.order()));
    return open != null && entry.isOf(open.entry());
  }

  /** The topics of the offsets, each once. There are several only if the name was used again. */
  Stream<TopicId> topics() {
    Stream.Builder<TopicId> topics = Stream.builder();
    Open open = isEmpty() ? null : offsets.iterator().next();
    while (open != null) {
      topics.add(open.topicId());
      open = offsets.firstFrom(new Key(open.topicId(), Long.MAX_VALUE));
    }
    return topics.build();
  }
}
