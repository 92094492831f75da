package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;

/**
 * The version of the transaction protocol that a request uses (KIP-890). In the first, clients add
 * their partitions and keep their epoch. In the second, brokers add partitions with the first
 * write, and each transaction has its own epoch.
 */
final class TransactionVersions {
  /** The protocol of KIP-98. */
  static final int FIRST = 0;

  /** The protocol of KIP-890. */
  static final int SECOND = 2;

  private TransactionVersions() {}

  /**
   * The error for a client that may not support PRODUCER_FENCED.
   *
   * @param hasProducerFenced whether the request's version has PRODUCER_FENCED
   */
  static ErrorCode clientError(ErrorCode error, boolean hasProducerFenced) {
    return error == ErrorCode.PRODUCER_FENCED && !hasProducerFenced
        ? ErrorCode.INVALID_PRODUCER_EPOCH
        : error;
  }
}
