package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.Set;

/**
 * Adds partitions to a producer's transaction (AddPartitionsToTxn, AddOffsetsToTxn), or verifies
 * them. The first partition starts the transaction. Fails as a whole with
 *
 * <ul>
 *   <li>INVALID_PRODUCER_ID_MAPPING if the transactional id is unknown or has another producer id;
 *   <li>PRODUCER_FENCED if there is a newer epoch;
 *   <li>CONCURRENT_TRANSACTIONS if the previous transaction is still ending after a short wait;
 *       retriable.
 * </ul>
 *
 * @param partitions added all or none
 * @param verifyOnly adds nothing: the response tells which partitions are in the transaction
 * @param transactionVersion of the client: 2 if every end raises the epoch, else 0
 */
public record AddPartitions(
    String transactionalId,
    long producerId,
    short producerEpoch,
    Set<TopicPartition> partitions,
    boolean verifyOnly,
    int transactionVersion,
    ResponseCallback<AddPartitionsResult> reply)
    implements TransactionRequest {
  public AddPartitions {
    partitions = HashedCopy.of(partitions);
  }

  ProducerIdAndEpoch producer() {
    return new ProducerIdAndEpoch(producerId, producerEpoch);
  }
}
