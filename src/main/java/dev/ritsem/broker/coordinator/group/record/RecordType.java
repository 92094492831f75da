package dev.ritsem.broker.coordinator.group.record;

import org.jspecify.annotations.Nullable;

/** The record types of the topic; each key starts with the number of its type. */
public enum RecordType {
  /** The offset format of brokers before 0.9; read, never written. */
  LEGACY_OFFSET_COMMIT(0, OffsetEvent.class),
  OFFSET_COMMIT(1, OffsetEvent.class),
  CLASSIC_GROUP_METADATA(2, ClassicGroupEvent.class),

  CONSUMER_GROUP_METADATA(3, ConsumerGroupEvent.class),
  CONSUMER_GROUP_MEMBER_METADATA(5, ConsumerGroupEvent.class),
  CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA(6, ConsumerGroupEvent.class),
  CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER(7, ConsumerGroupEvent.class),
  CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT(8, ConsumerGroupEvent.class),
  CONSUMER_GROUP_REGULAR_EXPRESSION(16, ConsumerGroupEvent.class),

  SHARE_GROUP_MEMBER_METADATA(10, ShareGroupEvent.class),
  SHARE_GROUP_METADATA(11, ShareGroupEvent.class),
  SHARE_GROUP_TARGET_ASSIGNMENT_METADATA(12, ShareGroupEvent.class),
  SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER(13, ShareGroupEvent.class),
  SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT(14, ShareGroupEvent.class),
  SHARE_GROUP_STATE_PARTITION_METADATA(15, ShareGroupEvent.class),

  STREAMS_GROUP_METADATA(17, StreamsGroupEvent.class),
  STREAMS_GROUP_MEMBER_METADATA(19, StreamsGroupEvent.class),
  STREAMS_GROUP_TARGET_ASSIGNMENT_METADATA(20, StreamsGroupEvent.class),
  STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER(21, StreamsGroupEvent.class),
  STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT(22, StreamsGroupEvent.class),
  STREAMS_GROUP_TOPOLOGY(23, StreamsGroupEvent.class);

  private static final RecordType[] BY_NUMBER = new RecordType[24];

  static {
    for (RecordType type : values()) {
      BY_NUMBER[type.number] = type;
    }
  }

  private final int number;
  private final Class<? extends GroupEvent> events;

  RecordType(int number, Class<? extends GroupEvent> events) {
    this.number = number;
    this.events = events;
  }

  /** The interface of the events in records of this type. */
  Class<? extends GroupEvent> events() {
    return events;
  }

  int number() {
    return number;
  }

  /** Null if this version does not know the type. */
  static @Nullable RecordType of(int number) {
    return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : null;
  }
}
