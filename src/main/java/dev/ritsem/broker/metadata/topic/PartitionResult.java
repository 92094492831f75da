package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The result for one partition of a request.
 *
 * @param message explains the error to the client; may be null
 */
public record PartitionResult(TopicPartition partition, ErrorCode error, @Nullable String message) {
  static PartitionResult success(TopicPartition partition) {
    return new PartitionResult(partition, ErrorCode.NONE, null);
  }
}
