package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.replication.role.VerificationGuard;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the partitions of a produce request with the transaction's coordinator, in one request,
 * and completes their {@link VerificationGuard}s.
 */
public final class TransactionVerification {
  private static final Logger log = LoggerFactory.getLogger(TransactionVerification.class);

  private final TransactionVerifier verifier;

  public TransactionVerification(TransactionVerifier verifier) {
    this.verifier = verifier;
  }

  /**
   * Sends the request and completes the guards with its result.
   *
   * @param adds whether missing partitions are added to the transaction
   * @param guards to be completed
   */
  // The guards must be completed in any case, because waiting requests block their connections.
  public void ask(
      String account,
      String transactionalId,
      ProducerIdAndEpoch producer,
      boolean adds,
      Map<TopicPartition, VerificationGuard> guards) {
    if (guards.isEmpty()) {
      return;
    }
    CompletionStage<Map<TopicPartition, ErrorCode>> verdicts;
    try {
      verdicts =
          verifier.addOrVerify(
              account,
              transactionalId,
              producer.producerId(),
              producer.producerEpoch(),
              guards.keySet(),
              /* verifyOnly= */ !adds);
    } catch (RuntimeException fault) {
      settle(guards, null, fault);
      return;
    }
    Callbacks.onComplete(verdicts, (answers, fault) -> settle(guards, answers, fault));
  }

  private static void settle(
      Map<TopicPartition, VerificationGuard> guards,
      @Nullable Map<TopicPartition, ErrorCode> answers,
      @Nullable Throwable fault) {
    if (answers == null) {
      log.error("Transaction verification failed", fault);
    }
    guards.forEach((partition, guard) ->
        guard.settle(
            answers == null
                ? ErrorCode.NETWORK_EXCEPTION
                : answers.getOrDefault(partition, ErrorCode.NETWORK_EXCEPTION)));
  }
}
