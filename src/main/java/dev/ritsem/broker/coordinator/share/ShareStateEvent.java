package dev.ritsem.broker.coordinator.share;

import java.util.List;

/** The events of a share partition's state. */
public sealed interface ShareStateEvent {
  SharePartitionKey key();

  /**
   * The whole state.
   *
   * @param snapshotEpoch rises with each snapshot
   * @param createTimestampMs when the state was initialized
   * @param writeTimestampMs when this snapshot was written
   */
  record ShareSnapshot(
      SharePartitionKey key,
      int snapshotEpoch,
      ShareState state,
      long createTimestampMs,
      long writeTimestampMs)
      implements ShareStateEvent {}

  /**
   * A change of the last snapshot.
   *
   * @param startOffset {@link ShareState#NO_OFFSET} if it did not change
   */
  record ShareUpdate(
      SharePartitionKey key,
      int snapshotEpoch,
      int leaderEpoch,
      long startOffset,
      int deliveryCompleteCount,
      List<StateBatch> batches)
      implements ShareStateEvent {
    public ShareUpdate {
      batches = List.copyOf(batches);
    }
  }

  /** The state was deleted. */
  record ShareStateRemoved(SharePartitionKey key) implements ShareStateEvent {}
}
