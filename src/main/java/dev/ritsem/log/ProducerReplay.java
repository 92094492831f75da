package dev.ritsem.log;

import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.log.producer.ProducerListing;
import dev.ritsem.log.producer.ProducerState;
import dev.ritsem.log.producer.ProducerStates;
import dev.ritsem.record.EndTransactionMarker;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the producers' state at the end of a log from the newest valid snapshot and the batches
 * after it. Damaged snapshots are removed.
 *
 * <p>Compaction may have removed the marker of a transaction that the snapshot has as open. It does
 * so only after all batches of the transaction, and it never passes an open one. So a transaction
 * without a batch has ended when the replay reaches an offset that compaction has removed.
 */
final class ProducerReplay {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerReplay.class);

  private final ProducerSnapshots snapshots;
  private final LogHistory history;

  /** Segments from this base on get their transaction index from the replay. */
  private final long indexTransactionsFrom;

  private final ProducerStates producers;

  /** The offset after those that are replayed. */
  private long nextOffset;

  private long endOffset;

  private long uncheckedBefore = Long.MAX_VALUE;

  /** After that, each open transaction has a batch in the log, and so keeps its marker. */
  private boolean hasPassedGap;

  private long firstDamaged = LogManifest.NO_REPLAY;

  private AbortedSink index = (segment, aborted) -> segment.transactionIndex().append(aborted);

  /** Takes an aborted transaction, with the segment of its marker. */
  interface AbortedSink {
    void add(Segment segment, AbortedTransaction aborted) throws IOException;
  }

  /**
   * @param producers an empty state, to be filled
   */
  ProducerReplay(
      ProducerSnapshots snapshots,
      ProducerStates producers,
      LogHistory history,
      long indexTransactionsFrom) {
    this.snapshots = snapshots;
    this.producers = producers;
    this.history = history;
    this.indexTransactionsFrom = indexTransactionsFrom;
  }

  /** Leaves the transaction indexes as they are, and passes their entries on instead. */
  ProducerReplay indexingInto(AbortedSink sink) {
    index = sink;
    return this;
  }

  /** The recovery has just verified the checksums of the batches from this offset on. */
  ProducerReplay trustingFrom(long offset) {
    uncheckedBefore = offset;
    return this;
  }

  /**
   * Restores the state at the end of the log.
   *
   * @param stored offsets of the snapshots that are there
   * @return the base offset of the first segment with damage that it passed; or {@link
   *     LogManifest#NO_REPLAY}
   */
  long upTo(long logEndOffset, NavigableSet<Long> stored) throws IOException {
    endOffset = logEndOffset;
    long from = restoreNewest(stored.headSet(Math.min(logEndOffset, indexTransactionsFrom), true));
    if (from < logEndOffset) {
      replay(from);
      reach(logEndOffset);
    }
    return firstDamaged;
  }

  /** Returns the offset from which on the batches must be replayed. */
  private long restoreNewest(NavigableSet<Long> stored) throws IOException {
    long firstBase = history.firstBase();
    for (long offset : stored.descendingSet()) {
      if (offset > firstBase) {
        if (restore(offset)) {
          return offset;
        }
        snapshots.remove(offset);
      }
    }
    if (firstBase > 0 && !restore(firstBase)) {
      // A follower that starts over at its leader's log start offset has no snapshot either.
      LOG.info(
          "{} {}; the producers of earlier records are unknown",
          snapshots.at(firstBase),
          stored.contains(firstBase) ? "is damaged" : "does not exist");
      history.segments().get(0).health().lostSnapshot();
    }
    return firstBase;
  }

  private boolean restore(long offset) throws IOException {
    List<ProducerState> stored = snapshots.read(offset, history);
    if (stored != null) {
      stored.forEach(producers::restore);
    }
    return stored != null;
  }

  private void replay(long from) throws IOException {
    nextOffset = from;
    for (Segment segment : history.segmentsFrom(from)) {
      if (segment.baseOffset() > from) {
        reach(segment.baseOffset());
        // An existing snapshot may be incomplete, and earlier segments may be deleted later.
        snapshots.writeDurably(segment.baseOffset(), history, producers.all());
      }
      if (segment.sizeInBytes() > 0) {
        replay(segment, from);
      }
    }
  }

  private void replay(Segment segment, long from) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = batchesFrom(segment, file, from);
      while (batches.next() || skipNewDamage(segment, batches)) {
        RecordBatch batch = batches.batch();
        if (batch.baseOffset() > nextOffset && isDamagedBefore(segment, batch.baseOffset())) {
          passedDamage(segment);
        }
        if (batch.baseOffset() < uncheckedBefore && !batches.hasValidChecksum()) {
          passedDamage(segment);
          continue;
        }
        batch = batches.batch();
        // Kafka may keep the batch of a marker that it has removed.
        boolean isRemoved = batch.isControl() && batch.isEmpty();
        reach(isRemoved ? batch.nextOffset() : batch.baseOffset());
        nextOffset = batch.nextOffset();
        if (batch.hasProducerId()) {
          EndTransactionMarker marker =
              batch.isControl() ? EndTransactionMarker.in(batches.wholeBatch()) : null;
          AbortedTransaction aborted = producers.update(batch, marker);
          if (aborted != null && segment.baseOffset() >= indexTransactionsFrom) {
            index.add(segment, aborted);
          }
        }
      }
      if (isDamagedBefore(segment, Long.MAX_VALUE)) {
        passedDamage(segment);
      }
    } finally {
      segment.file().release();
    }
  }

  /** Moves to the next intact batch, if there is one. Deleted records are never repaired. */
  private boolean skipNewDamage(Segment segment, BatchScanner batches) throws IOException {
    if (batches.isAtEnd()) {
      return false;
    }
    passedDamage(segment);
    SegmentBounds bounds =
        SegmentBounds.complete(
            segment.sizeInBytes(), endOffset, KnownEpochs.NONE, /* compacted= */ true);
    return batches.skipping(SegmentVerifier.damageOf(segment, bounds)).next();
  }

  /** Whether known damage lies between the replayed batches and an offset. */
  private boolean isDamagedBefore(Segment segment, long offset) {
    Damage damage = segment.health().damageFrom(nextOffset);
    return damage != null && damage.offsets().from() < offset;
  }

  private void passedDamage(Segment segment) {
    producers.passedDamage(nextOffset);
    firstDamaged = Math.min(firstDamaged, segment.baseOffset());
    if (segment.health().damage().isEmpty()) {
      segment.health().suspect();
    }
  }

  /** Ends the transactions without a batch if offsets are missing before this one. */
  private void reach(long offset) throws IOException {
    if (offset <= nextOffset || hasPassedGap) {
      return;
    }
    hasPassedGap = true;
    for (ProducerListing producer : producers.listing()) {
      if (producer.transactionFirstOffset() >= 0 && !hasBatchBeforeGap(producer)) {
        producers.forgetTransaction(producer.producerId());
      }
    }
  }

  /** Whether the log has a batch of a producer's open transaction before the next offset. */
  private boolean hasBatchBeforeGap(ProducerListing producer) throws IOException {
    long from = producer.transactionFirstOffset();
    for (Segment segment : history.segmentsFrom(from)) {
      if (segment.baseOffset() >= nextOffset || segment.sizeInBytes() == 0) {
        continue;
      }
      DiskFile file = segment.file().acquire();
      try {
        BatchScanner batches = batchesFrom(segment, file, from);
        while (batches.next() && batches.batch().baseOffset() < nextOffset) {
          if (batches.batch().producerId() == producer.producerId()) {
            return true;
          }
        }
      } finally {
        segment.file().release();
      }
    }
    return false;
  }

  private static BatchScanner batchesFrom(Segment segment, DiskFile file, long offset)
      throws IOException {
    int end = segment.sizeInBytes();
    int start =
        offset <= segment.baseOffset() ? 0 : SegmentLookup.positionOf(segment, file, offset, end);
    return segment.scanner(
        file,
        start == SegmentLookup.NOT_FOUND ? end : start,
        end,
        ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES));
  }
}
