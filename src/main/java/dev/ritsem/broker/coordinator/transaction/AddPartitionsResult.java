package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HashedCopy;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The response to {@link AddPartitions}.
 *
 * @param errors by requested partition: NONE if it is in the transaction, else
 *     TRANSACTION_ABORTABLE (only when verifying), which clients that do not know this error
 *     receive as INVALID_TXN_STATE
 */
public record AddPartitionsResult(Map<TopicPartition, ErrorCode> errors) {
  public AddPartitionsResult {
    errors = HashedCopy.of(errors);
  }

  static AddPartitionsResult of(
      Set<TopicPartition> partitions, Function<TopicPartition, ErrorCode> error) {
    Map<TopicPartition, ErrorCode> errors = new HashMap<>();
    partitions.forEach(partition -> errors.put(partition, error.apply(partition)));
    return new AddPartitionsResult(errors);
  }
}
