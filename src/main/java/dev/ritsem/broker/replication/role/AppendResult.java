package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The result of an append, as in a Produce response.
 *
 * @param error NONE if the records are as durable as requested. After REQUEST_TIMED_OUT and
 *     NOT_ENOUGH_REPLICAS_AFTER_APPEND the outcome is unknown: the records are in the leader's log
 *     and may become readable. After any other error they were not stored
 * @param message explains the error to the client, or null
 * @param baseOffset offset of the first record; -1 on error
 * @param logAppendTimeMs the broker's timestamp of the records if the topic is configured for it;
 *     else -1
 * @param logStartOffset the first offset that can be read; -1 on error
 * @param currentLeaderEpoch the leader epoch of this replica; -1 if unknown
 * @param rejection why a topic with a key index rejects the batch; otherwise null
 * @param claim if not null, the rejection is only valid once this is confirmed
 */
public record AppendResult(
    ErrorCode error,
    @Nullable String message,
    long baseOffset,
    long logAppendTimeMs,
    long logStartOffset,
    int currentLeaderEpoch,
    @Nullable BatchRejected rejection,
    @Nullable LeaderClaim claim) {
  public static final long NO_OFFSET = -1L;

  public static AppendResult rejected(BatchRejected rejection, @Nullable LeaderClaim claim) {
    return new AppendResult(
        rejection.error(),
        rejection.getMessage(),
        NO_OFFSET,
        RecordBatch.NO_TIMESTAMP,
        NO_OFFSET,
        LeaderEpoch.NONE.value(),
        rejection,
        claim);
  }

  static AppendResult stored(
      long baseOffset, long logAppendTimeMs, long logStartOffset, int currentLeaderEpoch) {
    return new AppendResult(
        ErrorCode.NONE,
        null,
        baseOffset,
        logAppendTimeMs,
        logStartOffset,
        currentLeaderEpoch,
        null,
        null);
  }

  public static AppendResult failed(
      ErrorCode error, @Nullable String message, int currentLeaderEpoch) {
    return new AppendResult(
        error,
        message,
        NO_OFFSET,
        RecordBatch.NO_TIMESTAMP,
        NO_OFFSET,
        currentLeaderEpoch,
        null,
        null);
  }

  public boolean isStored() {
    return error == ErrorCode.NONE;
  }
}
