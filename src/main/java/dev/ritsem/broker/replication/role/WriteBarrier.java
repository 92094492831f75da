package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.RecordBatch;

/** Why a leader appends nothing that clients send. */
enum WriteBarrier {
  NONE(""),
  MIRROR("The topic is being restored, or is a read-only mirror until its link is promoted"),
  PROMOTION("The topic is being promoted"),
  FENCE(
      "The topic is fenced (ritsem.fenced.by), because a link moves its service to another cluster");

  private final String message;

  WriteBarrier(String message) {
    this.message = message;
  }

  /**
   * @param wasMirror when the leader's role began. A new role follows each change
   */
  static WriteBarrier of(boolean wasMirror, LogConfig config) {
    if (config.isMirror()) {
      return MIRROR;
    }
    if (wasMirror) {
      return PROMOTION;
    }
    return config.isFenced() ? FENCE : NONE;
  }

  String message() {
    return message;
  }

  /** A fence lets open transactions end. */
  boolean stops(RecordBatch batch, Log log) {
    return switch (this) {
      case NONE -> false;
      case MIRROR, PROMOTION -> true;
      case FENCE -> !batch.isControl() || !log.producers().hasOpenTransaction(batch.producerId());
    };
  }

  /**
   * The response to a batch that it stops. A marker succeeds, because its transaction has no
   * records here and must be able to end. Behind a fence, producers retry until they reach the
   * other cluster, but transactions must abort for the switch to finish.
   */
  ErrorCode responseTo(RecordBatch batch, LogView log) {
    if (batch.isControl()) {
      // It may repeat a marker that the followers lack.
      boolean waits = this == FENCE && log.highWatermark() < log.logEndOffset();
      return waits ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE;
    }
    return this == MIRROR || (this == FENCE && batch.isTransactional())
        ? ErrorCode.POLICY_VIOLATION
        : ErrorCode.NOT_ENOUGH_REPLICAS;
  }
}
