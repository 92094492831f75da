package dev.ritsem.broker.replication.role;

import static dev.ritsem.wire.record.RecordBatch.isSequenceBefore;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.wire.record.RecordBatch;
import java.util.Iterator;
import java.util.Map;

/**
 * The batches of idempotent producers that a replica has rejected with a retriable error. A
 * producer pipelines its batches. Those behind a rejected batch get the same error until the
 * rejected one is sent again. After OUT_OF_ORDER_SEQUENCE_NUMBER librdkafka would start a new
 * producer epoch and store records twice, or fail.
 *
 * <p>Independent of the replica's role. Thread-safe: requests are rejected on the threads of their
 * connections and on the log's.
 */
public final class RefusedBatches {
  /** One batch is remembered for each of so many producers; the oldest is forgotten first. */
  static final int PRODUCERS_MAX = 10_000;

  private final Map<Long, Refused> newest = Shrinking.linkedMap();
  private volatile int size;

  /** The newest refusal of a producer's epoch. */
  private static final class Refused {
    private final short epoch;
    private final int sequence;
    private final ErrorCode error;

    /** See {@link #addEarly}. */
    private boolean early;

    /** Whether it was there at the last {@link #forgetOld}. */
    private boolean old;

    Refused(short epoch, int sequence, ErrorCode error) {
      this.epoch = epoch;
      this.sequence = sequence;
      this.error = error;
    }
  }

  /** Remembers a refusal, if the producer counts its records and will send them again. */
  public void add(RecordBatch batch, ErrorCode error) {
    if (batch.hasProducerId()) {
      add(batch.producerId(), batch.producerEpoch(), batch.baseSequence(), error);
    }
  }

  /**
   * The same for a batch that did not reach the log's thread. Earlier batches may still be on their
   * way there, and must not be taken for repeats.
   */
  public synchronized void addEarly(RecordBatch batch, ErrorCode error) {
    Refused before = newest.get(batch.producerId());
    add(batch, error);
    Refused added = newest.get(batch.producerId());
    if (added != null && !added.equals(before)) {
      added.early = true;
    }
  }

  synchronized void add(long producerId, short epoch, int sequence, ErrorCode error) {
    if (sequence == RecordBatch.NO_SEQUENCE || !error.retriable()) {
      return;
    }
    Refused before = newest.get(producerId);
    if (before == null || before.epoch <= epoch) {
      newest.remove(producerId);
      newest.put(producerId, new Refused(epoch, sequence, error));
      if (newest.size() > PRODUCERS_MAX) {
        newest.remove(newest.keySet().iterator().next());
      }
      size = newest.size();
    }
  }

  /**
   * The error for a batch whose predecessor is not in the log. If a batch between the two was
   * refused and may come again, it is that batch's error. Else it is OUT_OF_ORDER_SEQUENCE_NUMBER:
   * a producer that repeats the later batch first has given the refused one up.
   *
   * @param missing the sequence that the log expects from the producer
   * @param hadOtherLeaders whether another broker may have refused the missing batch. librdkafka
   *     2.0 can then send the next one here before it repeats that one, so the first batch after a
   *     gap is refused with a retriable error
   */
  public synchronized ErrorCode errorForGapBefore(
      RecordBatch batch, int missing, boolean hadOtherLeaders) {
    int sequence = batch.baseSequence();
    if (!isSequenceBefore(missing, sequence)) {
      return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    Refused last = newest.get(batch.producerId());
    if (last != null
        && last.epoch == batch.producerEpoch()
        && !isSequenceBefore(last.sequence, missing)) {
      boolean wasOvertaken = last.early && isSequenceBefore(sequence, last.sequence);
      return isSequenceBefore(last.sequence, sequence) || wasOvertaken
          ? last.error
          : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    boolean sentAway = last != null && last.error == ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return hadOtherLeaders || sentAway
        ? ErrorCode.NOT_ENOUGH_REPLICAS
        : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
  }

  /** How many producers are remembered. */
  public int size() {
    return size;
  }

  /** Forgets all; their producers then get the errors that Kafka gives. */
  public synchronized void clear() {
    newest.clear();
    size = 0;
  }

  /** Removes the entries that already existed at the last call. */
  public synchronized void forgetOld() {
    for (Iterator<Refused> all = newest.values().iterator(); all.hasNext(); ) {
      Refused next = all.next();
      if (next.old) {
        all.remove();
      }
      next.old = true;
    }
    size = newest.size();
  }
}
