package dev.ritsem.broker.coordinator.group.record;

/** The events of committed offsets. */
public sealed interface OffsetEvent extends GroupEvent {
  String topic();

  int partition();

  record OffsetCommitted(String groupId, String topic, int partition, CommittedOffset committed)
      implements OffsetEvent {}

  record OffsetRemoved(String groupId, String topic, int partition) implements OffsetEvent {}
}
