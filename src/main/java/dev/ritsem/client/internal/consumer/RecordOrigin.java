package dev.ritsem.client.internal.consumer;

import dev.ritsem.wire.record.RecordBatch;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;

/**
 * The common properties of the records of one batch.
 *
 * @param leaderEpoch of the leader that appended them; empty if unknown
 */
public record RecordOrigin(
    TopicPartition partition, TimestampType timestampType, Optional<Integer> leaderEpoch) {
  /** The properties of this batch. */
  public static RecordOrigin of(TopicPartition partition, RecordBatch batch) {
    return new RecordOrigin(
        partition,
        batch.hasLogAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        batch.partitionLeaderEpoch() < 0
            ? Optional.empty()
            : Optional.of(batch.partitionLeaderEpoch()));
  }
}
