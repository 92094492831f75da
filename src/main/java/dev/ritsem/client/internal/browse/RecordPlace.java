package dev.ritsem.client.internal.browse;

import org.apache.kafka.common.TopicPartition;

/** Where a record is. */
public record RecordPlace(String topic, int partition, long offset) {
  TopicPartition in() {
    return new TopicPartition(topic, partition);
  }

  /** For example {@code partition 2 of orders, offset 17}. */
  @Override
  public String toString() {
    return "partition %s of %s, offset %s".formatted(partition, topic, offset);
  }
}
