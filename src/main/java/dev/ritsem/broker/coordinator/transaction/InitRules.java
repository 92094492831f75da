package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The rules of InitProducerId. A request without a producer id starts a new producer, whose epoch
 * fences all earlier ones. A request with one (KIP-360) continues after an error: with the newest
 * epoch it gets the next one; with the epoch before, it is a retry and gets the same response. When
 * the epochs are exhausted, a new producer id follows.
 */
final class InitRules {
  private InitRules() {}

  /**
   * @throws WireException INVALID_TRANSACTION_TIMEOUT, TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
   *     UNSUPPORTED_VERSION
   */
  static void check(InitTransaction request, TransactionSettings settings) {
    if (request.enableTwoPhase() && !settings.twoPhaseCommit()) {
      throw new WireException(
          ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "Two-phase commit is not enabled");
    }
    if (request.keepPrepared()) {
      throw new WireException(
          ErrorCode.UNSUPPORTED_VERSION, "Keeping prepared transactions is not supported");
    }
    if (!request.enableTwoPhase()
        && (request.timeoutMs() <= 0 || request.timeoutMs() > settings.maxTimeoutMs())) {
      throw new WireException(
          ErrorCode.INVALID_TRANSACTION_TIMEOUT,
          "The transaction timeout must be between 1 and %s ms, not %s ms"
              .formatted(settings.maxTimeoutMs(), request.timeoutMs()));
    }
  }

  static int timeoutMs(InitTransaction request) {
    return request.enableTwoPhase() ? TransactionMetadata.NO_TIMEOUT : request.timeoutMs();
  }

  /**
   * Checks a request that would abort an open transaction: a producer id in it must be that of the
   * transaction.
   *
   * @throws WireException PRODUCER_FENCED
   */
  static void requireMayAbort(InitTransaction request, TransactionMetadata open) {
    ProducerIdAndEpoch claimed = claimed(request);
    if (request.isClaimed() && !claimed.equals(open.producer())) {
      throw ProducerFencing.fenced(request.transactionalId(), claimed);
    }
  }

  /**
   * The next state.
   *
   * @param current null if the transactional id is unknown; without an open or prepared transaction
   * @return null if a new producer id is needed and the request has none
   * @throws WireException PRODUCER_FENCED
   */
  static @Nullable TransactionMetadata next(
      InitTransaction request, @Nullable TransactionMetadata current, long nowMs) {
    boolean offered = request.freshProducerId() != TransactionMetadata.NO_PRODUCER_ID;
    if (current == null) {
      return offered
          ? TransactionMetadata.created(request.freshProducerId(), timeoutMs(request), nowMs)
          : null;
    }
    short epoch = current.producerEpoch();
    short claimed = request.isClaimed() ? request.producerEpoch() : epoch;
    boolean sameAnswer =
        claimed == current.lastProducerEpoch()
            && claimed != epoch
            && claimed != TransactionMetadata.NO_EPOCH;
    requireSuccession(request, current, sameAnswer);
    if (sameAnswer && epoch <= TransactionMetadata.LAST_CLIENT_EPOCH) {
      return current.initialized(epoch, claimed, timeoutMs(request), nowMs);
    }
    short last = request.isClaimed() ? claimed : TransactionMetadata.NO_EPOCH;
    boolean keepsId = request.isClaimed() || current.producerId() >= request.lowestUsableId();
    if (keepsId && !current.isEpochExhausted()) {
      return current.initialized((short) (epoch + 1), last, timeoutMs(request), nowMs);
    }
    return offered
        ? current.rotated(request.freshProducerId(), last, timeoutMs(request), nowMs)
        : null;
  }

  /** A producer id in the request must be the newest one and not fenced. */
  private static void requireSuccession(
      InitTransaction request, TransactionMetadata current, boolean sameAnswer) {
    if (!request.isClaimed()) {
      return;
    }
    boolean sameId = request.producerId() == current.producerId();
    boolean idBefore =
        request.producerId() == current.previousProducerId()
            && request.producerEpoch() >= TransactionMetadata.LAST_CLIENT_EPOCH
            && sameAnswer;
    boolean newest = sameId && request.producerEpoch() == current.producerEpoch();
    if (!newest && !(sameId && sameAnswer) && !idBefore) {
      throw ProducerFencing.fenced(request.transactionalId(), claimed(request));
    }
  }

  private static ProducerIdAndEpoch claimed(InitTransaction request) {
    return new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
  }
}
