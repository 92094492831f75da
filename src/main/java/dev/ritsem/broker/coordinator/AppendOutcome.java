package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;

/** The result of an append, for the state machines whose records were in it. */
enum AppendOutcome {
  /** The records are committed. */
  COMMITTED,
  /** The records are in the leader's log; they may still be committed or lost. */
  UNKNOWN,
  /** The records are not in the log and never will be. */
  REFUSED,
  /** This broker no longer leads the partition, or cannot use it. */
  LOST;

  static AppendOutcome of(ErrorCode error) {
    return switch (error) {
      case NONE -> COMMITTED;
      case REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND -> UNKNOWN;
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          KAFKA_STORAGE_ERROR,
          UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_SERVER_ERROR ->
          LOST;
      default -> REFUSED;
    };
  }

  /** The error that a client receives for a failed append: one that Kafka's clients can handle. */
  static ErrorCode clientError(ErrorCode error) {
    return switch (error) {
      case REQUEST_TIMED_OUT,
          NOT_ENOUGH_REPLICAS,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          UNKNOWN_TOPIC_OR_PARTITION ->
          ErrorCode.COORDINATOR_NOT_AVAILABLE;
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          ErrorCode.NOT_COORDINATOR;
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE, CORRUPT_MESSAGE ->
          ErrorCode.UNKNOWN_SERVER_ERROR;
      default -> error;
    };
  }
}
