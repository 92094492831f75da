package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Verifies with a transaction's coordinator, on any broker, that partitions are in the transaction,
 * or adds them (KIP-890). Thread-safe; does not block.
 *
 * <p>The result per partition is one of:
 *
 * <ul>
 *   <li>NONE: the partition is in the open transaction;
 *   <li>TRANSACTION_ABORTABLE: the partition was only verified and is not in an open transaction. A
 *       client that does not know this error receives INVALID_TXN_STATE;
 *   <li>INVALID_PRODUCER_EPOCH, PRODUCER_FENCED, INVALID_PRODUCER_ID_MAPPING, INVALID_TXN_STATE:
 *       final errors of the coordinator;
 *   <li>CONCURRENT_TRANSACTIONS: the previous transaction is still ending after the coordinator has
 *       waited for {@code add.partitions.to.txn.retry.backoff.max.ms};
 *   <li>COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR,
 *       NETWORK_EXCEPTION: the coordinator is not reachable now; retriable.
 * </ul>
 */
public interface TransactionVerifier {
  /**
   * Adds or verifies all partitions of one request. With many topics, an error may concern only
   * some.
   *
   * @param account of the producer; accounts take turns
   * @param partitions at least one
   * @param verifyOnly whether the client has added the partitions itself (before
   *     transaction.version 2); otherwise missing ones are added
   * @return never fails; has a result for each partition
   */
  CompletionStage<Map<TopicPartition, ErrorCode>> addOrVerify(
      String account,
      String transactionalId,
      long producerId,
      short producerEpoch,
      Set<TopicPartition> partitions,
      boolean verifyOnly);
}
