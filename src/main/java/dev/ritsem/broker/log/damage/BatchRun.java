package dev.ritsem.broker.log.damage;

import dev.ritsem.wire.record.RecordBatch;

/**
 * Batches with valid checksums that follow each other in a segment's file.
 *
 * @param nextOffset the offset after the last batch
 * @param epochDisputed whether the checkpoint of the leader epochs has another epoch for them
 */
record BatchRun(
    int position,
    int endPosition,
    long baseOffset,
    long nextOffset,
    int firstEpoch,
    int lastEpoch,
    int batches,
    Evidence evidence,
    boolean epochDisputed) {

  /** What other bytes say about the base offsets, which the checksums leave out. */
  enum Evidence {
    CONFIRMED,
    NONE,
    CONTRADICTED
  }

  static BatchRun of(RecordBatch batch, int position, Evidence evidence, boolean epochDisputed) {
    int epoch = batch.partitionLeaderEpoch();
    return new BatchRun(
        position,
        position + batch.sizeInBytes(),
        batch.baseOffset(),
        batch.nextOffset(),
        epoch,
        epoch,
        1,
        evidence,
        epochDisputed);
  }

  BatchRun with(Evidence other) {
    return new BatchRun(
        position,
        endPosition,
        baseOffset,
        nextOffset,
        firstEpoch,
        lastEpoch,
        batches,
        other,
        epochDisputed);
  }

  /** This run and the one that follows it directly, as one. */
  BatchRun joinedWith(BatchRun next) {
    return new BatchRun(
        position,
        next.endPosition,
        baseOffset,
        next.nextOffset,
        firstEpoch,
        next.lastEpoch,
        batches + next.batches,
        next.evidence,
        epochDisputed || next.epochDisputed);
  }

  int bytes() {
    return endPosition - position;
  }

  boolean sharesOffsetsWith(BatchRun other) {
    return baseOffset < other.nextOffset && other.baseOffset < nextOffset;
  }

  boolean touches(BatchRun next) {
    return endPosition == next.position;
  }

  boolean isContinuedBy(BatchRun next) {
    return touches(next) && nextOffset == next.baseOffset;
  }

  /** Whether both runs can be right. Bytes between them had at least one offset. */
  boolean mayPrecede(BatchRun later) {
    return nextOffset + (touches(later) ? 0 : 1) <= later.baseOffset
        && lastEpoch <= later.firstEpoch;
  }

  boolean isConfirmed() {
    return evidence == Evidence.CONFIRMED;
  }

  boolean isContradicted() {
    return evidence == Evidence.CONTRADICTED;
  }
}
