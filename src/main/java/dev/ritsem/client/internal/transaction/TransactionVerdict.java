package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.BrokersUnavailableException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** The meaning of a response for the transaction (KIP-1050). */
enum TransactionVerdict {
  /** Success. */
  DONE,
  /** To be retried after a pause. */
  LATER,
  /** The broker is not the coordinator. */
  ELSEWHERE,
  /** The group rejected the member's epoch as too old; a new one can succeed. */
  STALE_MEMBER,
  /** The transaction must be aborted. */
  ABORTABLE,
  /** The producer is fenced or not allowed: it cannot even abort. */
  FATAL;

  static TransactionVerdict of(ErrorCode error) {
    return switch (error) {
      case NONE -> DONE;
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> ELSEWHERE;
      case STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS -> STALE_MEMBER;
      case PRODUCER_FENCED,
          INVALID_PRODUCER_EPOCH,
          INVALID_TXN_STATE,
          INVALID_PRODUCER_ID_MAPPING,
          INVALID_TRANSACTION_TIMEOUT,
          TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          CLUSTER_AUTHORIZATION_FAILED,
          UNSUPPORTED_VERSION ->
          FATAL;
      default -> error.retriable() ? LATER : ABORTABLE;
    };
  }

  /** Whether a producer that failed like this can still end its transaction. */
  static boolean isAbortable(RuntimeException failure) {
    return !(failure instanceof ProducerFencedException
        || failure instanceof InvalidPidMappingException
        || failure instanceof InvalidTxnStateException
        || failure instanceof TransactionalIdAuthorizationException
        || failure instanceof ClusterAuthorizationException
        || failure instanceof UnsupportedVersionException
        || failure instanceof AuthenticationException
        || failure instanceof BrokersUnavailableException);
  }

  /** The exception that Kafka's producer would give. */
  static ApiException exception(ErrorCode error, String transactionalId, String what) {
    if (error == ErrorCode.PRODUCER_FENCED || error == ErrorCode.INVALID_PRODUCER_EPOCH) {
      return new ProducerFencedException(
          "There is a newer producer with the transactional id %s, which fences the current one, or the transaction had timed out (%s)."
              .formatted(transactionalId, what));
    }
    Errors kafka = Errors.forCode(error.code());
    return kafka.exception(
        "Transactional id %s, %s: %s".formatted(transactionalId, what, kafka.message()));
  }
}
