package dev.ritsem.service.rest;

import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.record.BatchBuilder;
import java.util.HashMap;
import java.util.Map;

/**
 * The identity of an idempotent producer, which one request after the other uses. So a batch whose
 * response was lost can be sent again without being stored twice. Not thread-safe.
 */
final class PooledProducer {
  /** Above that, a new producer costs less than what this one remembers. */
  private static final int PARTITIONS_MAX = 1_000;

  private final long id;
  private final short epoch;

  /** The next sequence of each partition; without an entry it is 0. */
  private final Map<TopicIdPartition, Integer> sequences = new HashMap<>();

  PooledProducer(long id, short epoch) {
    this.id = id;
    this.epoch = epoch;
  }

  /** Gives a batch for a partition its place among those of this producer. */
  void sign(BatchBuilder batch, TopicIdPartition partition) {
    batch.producer(id, epoch, sequences.getOrDefault(partition, 0));
  }

  /** A batch of so many records is stored. */
  void onStored(TopicIdPartition partition, int records) {
    // Sequences begin again behind the highest number.
    sequences.merge(partition, records, (last, more) -> (last + more) & Integer.MAX_VALUE);
  }

  boolean isReusable() {
    return sequences.size() <= PARTITIONS_MAX;
  }
}
