package dev.ritsem.broker.log.epoch;

import dev.ritsem.wire.record.RecordBatch;

/**
 * What a log knows about the leader epochs of its batches. A batch's checksum leaves out its epoch,
 * so only this knowledge can show that the field is damaged.
 *
 * @param certainUpTo below this offset the epochs come from the manifest or from memory. Later ones
 *     come from the checkpoint file, which can be stale or damaged
 * @param checkpointed the content of that file; no epochs if it is unreadable
 * @param max the newest epoch that the replica has known
 */
public record KnownEpochs(
    LeaderEpochs epochs, long certainUpTo, LeaderEpochs checkpointed, int max) {
  public static final KnownEpochs NONE =
      new KnownEpochs(LeaderEpochs.NONE, 0, LeaderEpochs.NONE, Integer.MAX_VALUE);

  /** The epochs of an open log. */
  public static KnownEpochs certain(LeaderEpochs epochs) {
    return new KnownEpochs(epochs, Long.MAX_VALUE, epochs, Integer.MAX_VALUE);
  }

  /** Whether the batch can have been written with its epoch. */
  public boolean allow(RecordBatch batch) {
    int epoch = batch.partitionLeaderEpoch();
    return batch.baseOffset() < certainUpTo
        ? epochs.agreeWith(batch)
        : epoch >= epochs.epochAt(certainUpTo - 1) && epoch <= max;
  }

  /** Whether the epoch of a batch is not certain, and the checkpoint file has another one. */
  public boolean dispute(RecordBatch batch) {
    return batch.baseOffset() >= certainUpTo && !checkpointed.agreeWith(batch);
  }
}
