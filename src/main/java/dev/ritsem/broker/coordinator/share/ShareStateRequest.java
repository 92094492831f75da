package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.CoordinatorRequest;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.List;

/** A request to the stored state of one share partition. */
public sealed interface ShareStateRequest extends CoordinatorRequest {
  SharePartitionKey key();

  @Override
  default String entityId() {
    return key().text();
  }

  /**
   * Creates the state, or resets it in a newer state epoch.
   *
   * @param startOffset {@link ShareState#NO_OFFSET} if the leader is to decide it
   */
  record InitializeShareState(
      SharePartitionKey key, int stateEpoch, long startOffset, ResponseCallback<ErrorCode> reply)
      implements ShareStateRequest {}

  /**
   * Reads the state.
   *
   * @param leaderEpoch of the leader that reads it, which fences earlier leaders
   */
  record ReadShareState(SharePartitionKey key, int leaderEpoch, ResponseCallback<ShareState> reply)
      implements ShareStateRequest {}

  /** Reads the state for administrators; {@link ShareState#NONE} if there is none. */
  record DescribeShareState(SharePartitionKey key, ResponseCallback<ShareState> reply)
      implements ShareStateRequest {}

  /**
   * Writes a change of the state.
   *
   * @param startOffset {@link ShareState#NO_OFFSET} if it did not change
   */
  record WriteShareState(
      SharePartitionKey key,
      int stateEpoch,
      int leaderEpoch,
      long startOffset,
      int deliveryCompleteCount,
      List<StateBatch> batches,
      ResponseCallback<ErrorCode> reply)
      implements ShareStateRequest {
    public WriteShareState {
      batches = List.copyOf(batches);
    }
  }

  /** Deletes the state; one that does not exist counts as deleted. */
  record DeleteShareState(SharePartitionKey key, ResponseCallback<ErrorCode> reply)
      implements ShareStateRequest {}

  /** Writes the whole state again, so that earlier records can be deleted. */
  record RewriteShareState(SharePartitionKey key, ResponseCallback<ErrorCode> reply)
      implements ShareStateRequest {}
}
