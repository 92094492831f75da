package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the producers' state at the end of a log from the newest valid snapshot and the batches
 * after it. Damaged snapshots are removed.
 *
 * <p>Compaction may have removed the marker of a transaction that the snapshot has as open. It does
 * so only after all batches of the transaction, and it never passes an open one. So a transaction
 * without a batch has ended when the replay reaches an offset that compaction has removed.
 *
 * <p>A damaged header can look like such a gap. So a segment whose offsets are not contiguous is
 * verified first, and a state that has passed damage is computed again after the repair.
 */
public final class ProducerReplay {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerReplay.class);

  private final ProducerSnapshots snapshots;
  private final LogHistory history;
  private final LogConfig config;
  private final long logStartOffset;

  /** Segments from this base on get their transaction index from the replay. */
  private final long indexTransactionsFrom;

  private final ProducerStates producers;
  private final ReplayTurn turn;

  /** The offset after those that are replayed. */
  private long nextOffset;

  private long endOffset;
  private long uncheckedBefore = Long.MAX_VALUE;

  /** Whether the batches from {@link #nextOffset} on are damaged, and so are no gap. */
  private boolean isInDamage;

  /** After that, each open transaction has a batch in the log, and so keeps its marker. */
  private boolean hasPassedGap;

  private long firstDamaged = LogManifest.NO_REPLAY;

  private AbortedSink index = (segment, aborted) -> segment.transactionIndex().append(aborted);

  /** Takes an aborted transaction, with the segment of its marker. */
  public interface AbortedSink {
    void add(Segment segment, AbortedTransaction aborted) throws IOException;
  }

  /**
   * @param producers an empty state, to be filled
   * @param turn to be closed once that state is dropped, or has {@linkplain #expireAgain expired}
   * @param logStartOffset a durable one: no repair restores the records below it
   */
  public ProducerReplay(
      ProducerSnapshots snapshots,
      ProducerStates producers,
      ReplayTurn turn,
      LogHistory history,
      LogConfig config,
      long logStartOffset,
      long indexTransactionsFrom) {
    this.config = config;
    this.logStartOffset = logStartOffset;
    this.snapshots = snapshots;
    this.producers = producers;
    this.turn = turn;
    this.history = history;
    this.indexTransactionsFrom = indexTransactionsFrom;
  }

  /** Leaves the transaction indexes as they are, and passes their entries on instead. */
  public ProducerReplay indexingInto(AbortedSink sink) {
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
  public long upTo(long logEndOffset, NavigableSet<Long> stored) throws IOException {
    endOffset = logEndOffset;
    producers.expiresAfter(config.producerIdExpirationMs());
    long from = restoreNewest(stored.headSet(Math.min(logEndOffset, indexTransactionsFrom), true));
    if (from < logEndOffset) {
      replay(from);
    }
    return firstDamaged;
  }

  /**
   * Removes the producers that had expired before this replay, also early.
   *
   * @param known see {@link ProducerStates#expireAgain}
   */
  public void expireAgain(long nowMs, Set<Long> known) throws IOException {
    producers.expireAgain(nowMs, config.producerIdExpirationMs(), known);
    long earlyMs = producers.size() > ProducerStates.FEW ? snapshots.earlyExpiryMs() : 0;
    if (earlyMs > 0) {
      long oldBefore = snapshots.newestConfirmed(endOffset, history);
      producers.expireEarlyAgain(Math.min(earlyMs, nowMs), oldBefore, known);
    }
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
    List<ProducerState> stored = snapshots.read(offset, history, turn);
    if (stored != null) {
      stored.forEach(producers::restore);
    }
    return stored != null;
  }

  private void replay(long from) throws IOException {
    nextOffset = from;
    for (Segment segment : history.segmentsFrom(from)) {
      if (segment.baseOffset() > from) {
        // An existing snapshot may be incomplete, and earlier segments may be deleted later.
        snapshots.writeDurably(segment.baseOffset(), history, producers.all());
      }
      if (segment.sizeInBytes() > 0) {
        replay(segment);
      }
      reach(endOf(segment));
    }
  }

  private long endOf(Segment segment) {
    List<Segment> rest = history.segmentsFrom(segment.baseOffset());
    return rest.size() > 1 ? rest.get(1).baseOffset() : endOffset;
  }

  private void replay(Segment segment) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      long from = nextOffset;
      boolean isChecked = endOf(segment) > uncheckedBefore || isContiguous(segment, file);
      List<Damage> damage = isChecked ? segment.health().damage() : findDamage(segment);
      // A lookup would trust the headers.
      BatchScanner batches = batchesFrom(segment, file, isChecked ? from : 0).skipping(damage);
      while (batches.next()) {
        if (batches.batch().nextOffset() > from) {
          passDamage(segment, damage, batches.batch().baseOffset());
          replayBatch(segment, batches);
        }
      }
      passDamage(segment, damage, Long.MAX_VALUE);
      if (!batches.isAtEnd()) {
        passedDamage(segment);
      }
    } finally {
      segment.file().release();
    }
  }

  /** Whether the headers lead from the next offset to the end of the segment without a gap. */
  private boolean isContiguous(Segment segment, DiskFile file) throws IOException {
    long expected = nextOffset;
    BatchScanner batches = batchesFrom(segment, file, expected);
    while (batches.next()) {
      if (batches.batch().baseOffset() != expected) {
        return false;
      }
      expected = batches.batch().nextOffset();
    }
    return batches.isAtEnd() && expected == endOf(segment);
  }

  /** The known and the new damage, in order. The log's own verification locates the latter. */
  private List<Damage> findDamage(Segment segment) throws IOException {
    SegmentBounds bounds =
        SegmentBounds.ofOpenLog(
            segment, segment.sizeInBytes(), endOf(segment), history.epochs(), config);
    List<Damage> damage = new ArrayList<>(SegmentVerifier.damageOf(segment, bounds));
    if (!damage.isEmpty() && segment.health().damage().isEmpty()) {
      segment.health().suspect();
    }
    damage.addAll(segment.health().damage());
    damage.sort(Comparator.comparingInt(Damage::position));
    return damage;
  }

  private void replayBatch(Segment segment, BatchScanner batches) throws IOException {
    if (batches.batch().baseOffset() < uncheckedBefore && !batches.hasValidChecksum()) {
      passedDamage(segment);
      return;
    }
    RecordBatch batch = batches.batch();
    // Kafka may keep the batch of a marker that it has removed.
    boolean isRemoved = batch.isControl() && batch.isEmpty();
    // A repair has written this one in place of damaged batches that were deleted.
    boolean isFiller =
        batch.isEmpty()
            && batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP
            && !batch.hasProducerId()
            && batch.nextOffset() <= logStartOffset;
    isInDamage |= isFiller;
    reach(isRemoved || isFiller ? batch.nextOffset() : batch.baseOffset());
    nextOffset = batch.nextOffset();
    if (batch.hasProducerId()) {
      EndTransactionMarker marker =
          batch.isControl() ? EndTransactionMarker.in(batches.wholeBatch()) : null;
      AbortedTransaction aborted = producers.update(batch, marker);
      producers.trimReplayed();
      turn.awaitFor(producers.size());
      if (aborted != null && segment.baseOffset() >= indexTransactionsFrom) {
        index.add(segment, aborted);
      }
    }
  }

  /** Notes damage that lies between the replayed batches and an offset. */
  private void passDamage(Segment segment, List<Damage> damage, long offset) {
    for (Damage one : damage) {
      if (offset > nextOffset && one.offsets().to() > nextOffset && one.offsets().from() < offset) {
        passedDamage(segment);
      }
    }
  }

  private void passedDamage(Segment segment) {
    isInDamage = true;
    producers.passedDamage(nextOffset);
    firstDamaged = Math.min(firstDamaged, segment.baseOffset());
    if (segment.health().damage().isEmpty()) {
      segment.health().suspect();
    }
  }

  /** Moves to an offset, and ends the transactions whose markers may lie in a gap before it. */
  private void reach(long offset) throws IOException {
    boolean isGap = offset > nextOffset;
    if (isGap && isInDamage && offset <= logStartOffset) {
      // No repair restores deleted batches, so the producers before them become unknown.
      producers.passedDamage(nextOffset);
      producers.logStartsAt(logStartOffset);
      firstDamaged = LogManifest.NO_REPLAY;
    } else if (isGap && !isInDamage && !hasPassedGap) {
      hasPassedGap = true;
      for (ProducerListing open : openTransactions()) {
        if (!mayHaveBatchBeforeGap(open)) {
          producers.forgetTransaction(open.producerId());
        }
      }
    }
    isInDamage = false;
    nextOffset = Math.max(nextOffset, offset);
  }

  private List<ProducerListing> openTransactions() {
    return producers.listing().stream().filter(one -> one.transactionFirstOffset() >= 0).toList();
  }

  /** Whether a producer's open transaction has a batch before the next offset, or damage there. */
  private boolean mayHaveBatchBeforeGap(ProducerListing producer) throws IOException {
    long from = producer.transactionFirstOffset();
    for (Segment segment : history.segmentsFrom(from)) {
      if (segment.baseOffset() >= nextOffset || segment.sizeInBytes() == 0) {
        continue;
      }
      if (hasBatch(segment, producer)) {
        return true;
      }
      if (findDamage(segment).stream()
          .anyMatch(one -> one.offsets().to() > Math.max(from, logStartOffset))) {
        passedDamage(segment);
        return true;
      }
    }
    return false;
  }

  private boolean hasBatch(Segment segment, ProducerListing producer) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = batchesFrom(segment, file, producer.transactionFirstOffset());
      while (batches.next() && batches.batch().baseOffset() < nextOffset) {
        if (batches.batch().producerId() == producer.producerId()) {
          return true;
        }
      }
      return false;
    } finally {
      segment.file().release();
    }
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
