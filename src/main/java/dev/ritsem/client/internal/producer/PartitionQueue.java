package dev.ritsem.client.internal.producer;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.client.internal.producer.PendingProducerBatch.State;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition: unsent ones, and sent ones without acknowledgement.
 *
 * <p>Sent batches are in the order of their sequences, without gaps. After a failure nothing is
 * sent until all requests in flight have a response. Then the sent batches are sent again, from the
 * first on and one at a time, before new ones. A broker recognises a batch that it has already
 * stored by its sequence.
 */
final class PartitionQueue {
  final TopicPartition partition;
  private final boolean transactional;

  /** Never sent; only the last may be open. */
  private final Deque<PendingProducerBatch> unsent = new ArrayDeque<>();

  /** Sent at least once and not acknowledged, oldest first. At most the in-flight bound. */
  private final List<PendingProducerBatch> sent = new ArrayList<>();

  /** The compression ratio of the last batch, as an estimate for the next one. */
  private double compressionRatio = 1.0;

  private int inFlight;
  private boolean recovering;
  private int failures;
  private long retryAtMs;

  /** The producer id and epoch of the sequences; changes only while nothing is in flight. */
  private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;

  private int nextSequence;
  private boolean newEpochNeeded;

  /**
   * Whether the broker knows the producer id. Until then only the first batch is in flight: a
   * broker accepts any first sequence, so a second batch that overtakes the first would make that
   * look like a duplicate.
   */
  private boolean established;

  PartitionQueue(TopicPartition partition, boolean transactional) {
    this.partition = partition;
    this.transactional = transactional;
  }

  boolean isEmpty() {
    return unsent.isEmpty() && sent.isEmpty();
  }

  boolean hasInFlight() {
    return inFlight > 0;
  }

  boolean isRecovering() {
    return recovering;
  }

  long retryAtMs() {
    return retryAtMs;
  }

  /** The open batch, if there is one. */
  @Nullable PendingProducerBatch open() {
    PendingProducerBatch last = unsent.peekLast();
    return last != null && last.state() == State.OPEN ? last : null;
  }

  /** Adds a batch, and closes the previous one. */
  PendingProducerBatch addOpen(Compression compression, int batchSizeBytes, long nowMs) {
    PendingProducerBatch last = unsent.peekLast();
    if (last != null) {
      last.close();
    }
    // No limit counts spare room, so only records that are still buffered justify it.
    int expectedBytes = last == null ? 0 : (int) Math.min(batchSizeBytes, 2 * last.bufferedBytes());
    PendingProducerBatch batch =
        new PendingProducerBatch(
            partition, compression, expectedBytes, compressionRatio, transactional, nowMs);
    unsent.addLast(batch);
    return batch;
  }

  /** The oldest batch, which expires first. */
  @Nullable PendingProducerBatch oldest() {
    return sent.isEmpty() ? unsent.peekFirst() : sent.get(0);
  }

  /** The first batch that was never sent. */
  @Nullable PendingProducerBatch firstUnsent() {
    return unsent.peekFirst();
  }

  /** Whether several batches wait, so that the first need not linger. */
  boolean hasBacklog() {
    return unsent.size() > 1;
  }

  /** Whether another batch can be sent while others are in flight. */
  boolean takesAnother(int maxInFlight) {
    boolean firstIsOut = producer.isPresent() && !established && !sent.isEmpty();
    return sent.size() < maxInFlight && !firstIsOut && !newEpochNeeded;
  }

  /** The batch to retry now; null if there is none, or its pause is not over. */
  @Nullable PendingProducerBatch dueRetry(long nowMs) {
    if (!recovering || inFlight > 0 || nowMs < retryAtMs) {
      return null;
    }
    return sent.get(0);
  }

  /** Moves the first unsent batch to the sent ones, and gives it the next sequence. */
  PendingProducerBatch takeUnsent(ProducerIdAndEpoch current) {
    PendingProducerBatch batch = unsent.removeFirst();
    batch.close();
    if (current.isPresent()) {
      // The epoch can change with each transaction; an idempotent producer keeps one per partition.
      if (!producer.isPresent() || (transactional && !producer.equals(current))) {
        startEpoch(current);
      }
      batch.assignSequence(producer, nextSequence);
      nextSequence = RecordBatch.incrementSequence(nextSequence, batch.recordCount());
    } else {
      batch.bytes();
    }
    compressionRatio = batch.compressionRatio();
    sent.add(batch);
    return batch;
  }

  void onSent(PendingProducerBatch batch) {
    batch.onSent(sent.get(0) != batch);
    inFlight++;
  }

  void onAcknowledged(PendingProducerBatch batch) {
    inFlight--;
    established = true;
    sent.remove(batch);
    failures = 0;
    recovering &= sent.stream().anyMatch(b -> b.state() == State.RETRY);
    retryAtMs = 0;
  }

  /**
   * Whether a batch cannot be given up yet. An earlier one may be stored already, and would be
   * stored again with the sequences of a new epoch.
   */
  boolean waitsForEarlier(PendingProducerBatch batch) {
    return producer.isPresent() && sent.get(0) != batch;
  }

  /**
   * Removes a batch that can never be stored. Its sequences leave a gap, so later batches are sent
   * again under a new epoch.
   */
  void onRejected(PendingProducerBatch batch) {
    inFlight--;
    int place = sent.indexOf(batch);
    sent.remove(place);
    if (place == sent.size() && !newEpochNeeded) {
      // Nothing was sent after it, so its sequences are free again.
      nextSequence = batch.baseSequence();
    } else {
      newEpochNeeded = producer.isPresent();
    }
    recovering &= sent.stream().anyMatch(b -> b.state() == State.RETRY);
  }

  /** Sends the batch again after a pause. */
  void onRetry(long retryAtMs) {
    inFlight--;
    failures++;
    recovering = true;
    this.retryAtMs = Math.max(this.retryAtMs, retryAtMs);
  }

  int failures() {
    return failures;
  }

  void onSplit(PendingProducerBatch batch, List<PendingProducerBatch> halves) {
    inFlight--;
    recovering = true;
    int place = sent.indexOf(batch);
    sent.remove(place);
    sent.addAll(place, halves);
  }

  /** Restarts the sequences under a new epoch: the broker has forgotten the producer id. */
  void demandNewEpoch() {
    newEpochNeeded = true;
  }

  boolean needsNewEpoch() {
    return newEpochNeeded && inFlight == 0;
  }

  ProducerIdAndEpoch producer() {
    return producer;
  }

  /** Assigns new sequences to all sent batches; only while nothing is in flight. */
  void startEpoch(ProducerIdAndEpoch next) {
    producer = next;
    established = false;
    newEpochNeeded = false;
    nextSequence = 0;
    for (PendingProducerBatch batch : sent) {
      batch.assignSequence(producer, nextSequence);
      nextSequence = RecordBatch.incrementSequence(nextSequence, batch.recordCount());
    }
  }
}
