package dev.ritsem.broker.log.producer;

import static dev.ritsem.wire.record.RecordBatch.isSequenceBefore;

import dev.ritsem.wire.record.RecordBatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of an idempotent producer in a partition: its epoch, its newest batches (at most
 * {@value #BATCHES_MAX}), and its open transaction. A repeated batch gets the offsets of the first
 * one. Five is the maximum number of requests in flight (KIP-98, KAFKA-5494).
 *
 * <p>Sequences of the batches follow each other without a gap, oldest first. Only the log's writer
 * touches this.
 */
public final class ProducerState {
  public static final int BATCHES_MAX = 5;
  static final short NO_EPOCH = -1;
  static final long NO_OFFSET = -1;
  static final int NO_COORDINATOR_EPOCH = -1;

  private static final int NO_LEADER_EPOCH = -1;

  /** Enough for two leader epochs in quick succession, as at the end of a reassignment. */
  private static final int EARLIER_BATCHES_MAX = 2 * BATCHES_MAX;

  /** In offsets. Sequences wrap after twice as many records, and then belong to new batches. */
  private static final int RETRY_DISTANCE_MAX = 1 << 30;

  private final long producerId;
  private short epoch = NO_EPOCH;
  private int coordinatorEpoch = NO_COORDINATOR_EPOCH;
  private long lastTimestamp = RecordBatch.NO_TIMESTAMP;
  private long transactionFirstOffset = NO_OFFSET;

  // A ring: the newest batch is at (oldest + count - 1) mod BATCHES_MAX.
  private final long[] ring = PackedBatches.allocate(BATCHES_MAX);
  private int oldest;
  private int count;

  /** The leader epoch of the newest batch. Unknown after a snapshot was loaded. */
  private int leaderEpoch = NO_LEADER_EPOCH;

  /**
   * The last batches of earlier leaders, newest first; not part of snapshots. Kafka's Java producer
   * keeps writing to a new leader while it waits for the old one, so it can retry these after any
   * number of later batches (KAFKA-9199). Replaced instead of changed: copies share it.
   */
  private long[] ofEarlierLeaders = PackedBatches.NONE;

  ProducerState(long producerId) {
    this.producerId = producerId;
  }

  /** A copy that may be changed without changing this one. */
  ProducerState copy() {
    ProducerState copy = new ProducerState(producerId);
    copy.epoch = epoch;
    copy.coordinatorEpoch = coordinatorEpoch;
    copy.lastTimestamp = lastTimestamp;
    copy.transactionFirstOffset = transactionFirstOffset;
    System.arraycopy(ring, 0, copy.ring, 0, ring.length);
    copy.oldest = oldest;
    copy.count = count;
    copy.leaderEpoch = leaderEpoch;
    copy.ofEarlierLeaders = ofEarlierLeaders;
    return copy;
  }

  long producerId() {
    return producerId;
  }

  short epoch() {
    return epoch;
  }

  int coordinatorEpoch() {
    return coordinatorEpoch;
  }

  /** Largest timestamp of the newest batch, or time of the newest marker that counts; ms. */
  long lastTimestamp() {
    return lastTimestamp;
  }

  /** First offset of the open transaction, or -1. */
  long transactionFirstOffset() {
    return transactionFirstOffset;
  }

  public boolean hasOpenTransaction() {
    return transactionFirstOffset != NO_OFFSET;
  }

  int batchCount() {
    return count;
  }

  /** How many batches are known before the newest. */
  int earlierBatchCount() {
    return Math.max(0, count - 1);
  }

  /** Sequence of the newest record, or -1. */
  int lastSequence() {
    return count == 0 ? RecordBatch.NO_SEQUENCE : PackedBatches.lastSequence(ring, newest());
  }

  /** Offset of the newest record, or -1. */
  long lastOffset() {
    return count == 0 ? NO_OFFSET : PackedBatches.lastOffset(ring, newest());
  }

  /** How many offsets the newest batch has after its first, or -1. */
  int lastOffsetDelta() {
    return count == 0 ? -1 : PackedBatches.offsetDelta(ring, newest());
  }

  /** The known batches' sequences and offsets, oldest first; for tests and tools. */
  ProducerBatch batch(int index) {
    return PackedBatches.get(ring, (oldest + index) % BATCHES_MAX);
  }

  /** The known batch that this one repeats, or null. */
  @Nullable ProducerBatch findDuplicate(RecordBatch batch) {
    if (batch.producerEpoch() != epoch) {
      return null;
    }
    int lastSequence = batch.lastSequence();
    int offsetDelta = batch.lastOffsetDelta();
    for (int i = 0; i < count; i++) {
      int at = (oldest + i) % BATCHES_MAX;
      if (PackedBatches.lastSequence(ring, at) == lastSequence
          && PackedBatches.offsetDelta(ring, at) == offsetDelta) {
        return batch(i);
      }
    }
    if (isNext(batch.baseSequence())) {
      return null;
    }
    return PackedBatches.stream(ofEarlierLeaders)
        .filter(one ->
            one.firstSequence() == batch.baseSequence() && one.lastSequence() == lastSequence)
        .filter(one -> lastOffset() - one.lastOffset() < RETRY_DISTANCE_MAX)
        .findFirst()
        .orElse(null);
  }

  /** Whether a sequence follows the newest one; they wrap from the largest int to 0. */
  boolean isNext(int firstSequence) {
    return lastSequence() == RecordBatch.NO_SEQUENCE
        ? firstSequence == 0
        : RecordBatch.incrementSequence(lastSequence(), 1) == firstSequence;
  }

  /**
   * Whether a batch would be among the known ones if this replica had seen it: it is older than the
   * newest, few have followed it, and none has its sequence.
   */
  boolean hasMissed(RecordBatch batch) {
    if (batch.producerEpoch() != epoch) {
      return false;
    }
    int sequence = batch.baseSequence();
    int earlier = 0;
    while (earlier < count && isSequenceBefore(batch(earlier).lastSequence(), sequence)) {
      earlier++;
    }
    return earlier < count
        && count - earlier < BATCHES_MAX
        && isSequenceBefore(sequence, batch(earlier).firstSequence());
  }

  /** Adds an appended batch of records. */
  void add(RecordBatch batch) {
    moveToEpoch(batch.producerEpoch());
    moveToLeaderEpoch(batch.partitionLeaderEpoch());
    if (count > 0 && !isSequenceBefore(lastSequence(), batch.baseSequence())) {
      // The leader has stored a repeated batch, because the producer had expired there.
      forgetBatches();
    }
    add(batch.lastSequence(), batch.lastOffset(), batch.lastOffsetDelta(), batch.maxTimestamp());
    if (batch.isTransactional() && !hasOpenTransaction()) {
      transactionFirstOffset = batch.baseOffset();
    }
  }

  /** Adds an appended marker, which ends the open transaction. */
  void endTransaction(short markerEpoch, int markerCoordinatorEpoch, long timestamp) {
    moveToEpoch(markerEpoch);
    coordinatorEpoch = markerCoordinatorEpoch;
    lastTimestamp = timestamp;
    transactionFirstOffset = NO_OFFSET;
  }

  /** Ends the open transaction without a marker. */
  void forgetTransaction() {
    transactionFirstOffset = NO_OFFSET;
  }

  /** Restores the state from a snapshot, with the newest batch if there is one. */
  void restore(
      short restoredEpoch,
      int lastSequence,
      long lastOffset,
      int offsetDelta,
      long timestamp,
      int restoredCoordinatorEpoch,
      long restoredTransactionFirstOffset) {
    epoch = restoredEpoch;
    oldest = 0;
    count = 0;
    if (lastOffset >= 0) {
      add(lastSequence, lastOffset, offsetDelta, timestamp);
    }
    lastTimestamp = timestamp;
    coordinatorEpoch = restoredCoordinatorEpoch;
    transactionFirstOffset = restoredTransactionFirstOffset;
  }

  /** Restores the batch before those that are there, unless there are {@value #BATCHES_MAX}. */
  void restoreEarlier(int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
    if (count < BATCHES_MAX) {
      oldest = (oldest + BATCHES_MAX - 1) % BATCHES_MAX;
      count++;
      PackedBatches.set(ring, oldest, lastSequence, lastOffset, offsetDelta, timestamp);
    }
  }

  private void add(int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
    int at = (oldest + count) % BATCHES_MAX;
    if (count == BATCHES_MAX) {
      oldest = (oldest + 1) % BATCHES_MAX;
    } else {
      count++;
    }
    PackedBatches.set(ring, at, lastSequence, lastOffset, offsetDelta, timestamp);
    lastTimestamp = timestamp;
  }

  private void moveToEpoch(short newEpoch) {
    if (newEpoch != epoch) {
      epoch = newEpoch;
      forgetBatches();
    }
  }

  private void forgetBatches() {
    oldest = 0;
    count = 0;
    ofEarlierLeaders = PackedBatches.NONE;
  }

  private void moveToLeaderEpoch(int newEpoch) {
    if (newEpoch != leaderEpoch && leaderEpoch != NO_LEADER_EPOCH) {
      Stream<ProducerBatch> newestFirst =
          IntStream.range(0, count).mapToObj(age -> batch(count - 1 - age));
      ofEarlierLeaders =
          PackedBatches.of(
              Stream.concat(newestFirst, PackedBatches.stream(ofEarlierLeaders))
                  .distinct()
                  .limit(EARLIER_BATCHES_MAX)
                  .toList());
    }
    leaderEpoch = newEpoch;
  }

  private int newest() {
    return (oldest + count - 1) % BATCHES_MAX;
  }
}
