package dev.ritsem.broker.coordinator.group.record;

import org.jspecify.annotations.Nullable;

/**
 * An event in the log of a group. The newest event of a key replaces all earlier ones, as the topic
 * is compacted. A {@code …Removed} event is a tombstone.
 */
public sealed interface GroupEvent
    permits OffsetEvent,
        ClassicGroupEvent,
        ConsumerGroupEvent,
        ShareGroupEvent,
        StreamsGroupEvent,
        GroupEvent.RecordRemoved {
  String groupId();

  /**
   * Whether it belongs to a type of group.
   *
   * @param events the interface of the type's events
   */
  default boolean isOf(Class<? extends GroupEvent> events) {
    return events.isInstance(this);
  }

  /**
   * A tombstone for a record that has a {@link RecordSchema}.
   *
   * @param part the member or regular expression in the record's key; null for records of the whole
   *     group
   */
  record RecordRemoved(String groupId, RecordType type, @Nullable String part)
      implements GroupEvent {
    @Override
    public boolean isOf(Class<? extends GroupEvent> events) {
      return type.events() == events;
    }
  }
}
