package dev.ritsem.broker.replication;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.replication.role.AppendResult;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to delete a partition's oldest records.
 *
 * @param error NONE, OFFSET_OUT_OF_RANGE (above the high watermark), POLICY_VIOLATION (the topic is
 *     not cleaned up by deletion), NOT_LEADER_OR_FOLLOWER, or KAFKA_STORAGE_ERROR
 * @param lowWatermark the new log start offset; -1 on error
 */
public record DeleteRecordsResult(ErrorCode error, @Nullable String message, long lowWatermark) {
  /** The log start has risen. */
  public static DeleteRecordsResult deleted(long lowWatermark) {
    return new DeleteRecordsResult(ErrorCode.NONE, null, lowWatermark);
  }

  public static DeleteRecordsResult failed(ErrorCode error, @Nullable String message) {
    return new DeleteRecordsResult(error, message, AppendResult.NO_OFFSET);
  }
}
