package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;

/**
 * The rules of EndTxn. Before transaction version 2 the request needs the newest producer id and
 * epoch and an open transaction, and a retry gets the same response. From version 2 on the epoch
 * distinguishes a retry from a new request:
 *
 * <pre>
 *                  abort, repeated  abort, new   commit, repeated  commit, new
 *   Ongoing        fenced           ends         fenced            ends
 *   Empty          fenced           ends         fenced            invalid
 *   CompleteAbort  answered         ends         fenced            invalid
 *   CompleteCommit invalid          ends         answered          invalid
 * </pre>
 *
 * <p>"Repeated" is the epoch before the newest, or the last epoch of the previous producer id;
 * "new" is the newest epoch. A repeated commit after an abort means that the coordinator aborted
 * the transaction after its timeout. The producer is fenced, because an application can replace a
 * fenced producer, while INVALID_TXN_STATE is fatal (KAFKA-20785).
 */
final class EndRules {
  private EndRules() {}

  /** The result of the check. */
  enum Verdict {
    /** The transaction ends now. */
    END,
    /** The request is a retry; the transaction has ended already. */
    ANSWER
  }

  /**
   * @param current not in a prepared state
   * @throws WireException INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, INVALID_TXN_STATE
   */
  static Verdict check(EndTransaction request, TransactionMetadata current) {
    return request.transactionVersion() >= TransactionMetadata.EPOCH_BUMP_VERSION
        ? checkByEpoch(request, current)
        : checkByState(request, current);
  }

  private static Verdict checkByState(EndTransaction request, TransactionMetadata current) {
    ProducerFencing.requireNewest(request.transactionalId(), request.producer(), current);
    return switch (current.state()) {
      case ONGOING -> Verdict.END;
      case COMPLETE_COMMIT -> answeredIf(request.committed(), request, current);
      case COMPLETE_ABORT -> answeredIf(!request.committed(), request, current);
      default -> throw invalid(request, current);
    };
  }

  private static Verdict checkByEpoch(EndTransaction request, TransactionMetadata current) {
    if (isRepeated(request, current)) {
      boolean committed = current.state() == TransactionState.COMPLETE_COMMIT;
      if (request.committed() && !committed) {
        throw ProducerFencing.fenced(request.transactionalId(), request.producer());
      }
      boolean sameEnd = request.committed() == committed;
      return answeredIf(sameEnd, request, current);
    }
    ProducerFencing.requireNewest(request.transactionalId(), request.producer(), current);
    if (current.state() == TransactionState.ONGOING || !request.committed()) {
      return Verdict.END;
    }
    throw invalid(request, current);
  }

  /**
   * Whether the producer ended the completed transaction itself and missed the response. Never
   * returns an epoch above the last one for clients.
   */
  private static boolean isRepeated(EndTransaction request, TransactionMetadata current) {
    boolean complete = current.state().isClosed() && current.state() != TransactionState.EMPTY;
    if (!complete || current.transactionVersion() < TransactionMetadata.EPOCH_BUMP_VERSION) {
      return false;
    }
    boolean sameId = request.producerId() == current.producerId();
    boolean epochBefore =
        sameId
            && request.producerEpoch() + 1 == current.producerEpoch()
            && current.producerEpoch() <= TransactionMetadata.LAST_CLIENT_EPOCH;
    boolean idBefore =
        !sameId
            && request.producerId() == current.previousProducerId()
            && request.producerEpoch() == TransactionMetadata.LAST_CLIENT_EPOCH
            && current.producerEpoch() == 0;
    return epochBefore || idBefore;
  }

  private static Verdict answeredIf(
      boolean sameEnd, EndTransaction request, TransactionMetadata current) {
    if (!sameEnd) {
      throw invalid(request, current);
    }
    return Verdict.ANSWER;
  }

  private static WireException invalid(EndTransaction request, TransactionMetadata current) {
    return new WireException(
        ErrorCode.INVALID_TXN_STATE,
        "The transaction of %s cannot %s in state %s"
            .formatted(
                request.transactionalId(),
                request.committed() ? "commit" : "abort",
                current.state().text()));
  }
}
