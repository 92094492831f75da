package dev.ritsem.broker.log;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.producer.ProducerBatch;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.producer.TransactionTerms;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.RollRule;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** Appends batches to the active segment of a log. For the log's writer. */
final class LogAppender {
  /** The default of {@code delivery.timeout.ms}, after which producers give a batch up. */
  private static final long RETRY_MS_MAX = 120_000;

  private final Log log;
  private final SegmentChain chain;
  private final ProducerStates producers;
  private final LeaderEpochFile epochs;
  private final GapMark gaps;
  private final LogFlusher flusher;
  private final long openedMs;

  /** The base offset of a segment that has got nothing but markers; -1 if none is known. */
  private long markersOnlyBase = -1;

  /** The same for one that has got nothing but markers and delayed records. */
  private long brokersOnlyBase = -1;

  private boolean isReplicating;

  LogAppender(
      Log log,
      SegmentChain chain,
      ProducerStates producers,
      LeaderEpochFile epochs,
      GapMark gaps,
      LogFlusher flusher) {
    this.flusher = flusher;
    this.gaps = gaps;
    this.log = log;
    this.chain = chain;
    this.producers = producers;
    this.epochs = epochs;
    this.openedMs = log.nowMs();
  }

  /** See {@link Log#appendAsLeader(ValidatedBatches, int, TransactionTerms)}. */
  LogAppend appendAsLeader(ValidatedBatches batches, int leaderEpoch, TransactionTerms terms) {
    ByteBuffer buffer = batches.buffer();
    checkFitsSegment(buffer.remaining());
    checkIsNotAmongDamaged(RecordBatch.at(buffer, buffer.position()));
    long firstOffset = log.published().logEndOffset();
    long endOffset = batches.assign(firstOffset, leaderEpoch);
    ProducerBatch repeated = producers.check(buffer, terms);
    if (repeated != null) {
      return new LogAppend(
          repeated.firstOffset(),
          repeated.lastOffset(),
          repeated.timestamp(),
          log.published().logStartOffset(),
          true);
    }
    isReplicating = false;
    append(buffer, endOffset - 1, batches.maxTimestamp(), /* hasGaps= */ false);
    return new LogAppend(
        firstOffset,
        endOffset - 1,
        batches.logAppendTimeMs(),
        log.published().logStartOffset(),
        false);
  }

  /**
   * Markers, delayed records and replicated ones are never refused, so they must not be a way to
   * fill the memory with segments.
   */
  private boolean mayOverfill(ByteBuffer batches, long lastOffset) {
    if (log.footprint().defersRollOfReplica()
        && !RollRule.isFull(chain.active(), batches.remaining(), lastOffset)) {
      return true;
    }
    return log.footprint().isEarlyToRoll()
        && chain.active().fits(batches.remaining(), lastOffset)
        && (areMarkers(batches)
            || (areOfBrokers(batches) && log.footprint().defersRollOfDeliveries()));
  }

  /** The log is a leader's from now on. */
  void lead() {
    isReplicating = false;
  }

  /** Whether the last append was a follower's, and it has not become the leader since. */
  boolean isReplicating() {
    return isReplicating;
  }

  /**
   * Whether the active segment is empty, or is known to have nothing but markers, and delayed
   * records that may not add a segment now.
   */
  boolean activeLacksRecords() {
    return activeIsEmptyOr(markersOnlyBase)
        || (activeIsEmptyOr(brokersOnlyBase) && log.footprint().defersRollOfDeliveries());
  }

  private boolean activeIsEmptyOr(long baseOffset) {
    return chain.active().sizeInBytes() == 0 || chain.active().baseOffset() == baseOffset;
  }

  private static boolean areMarkers(ByteBuffer batches) {
    return areAll(batches, RecordBatch::isControl);
  }

  private static boolean areOfBrokers(ByteBuffer batches) {
    return areAll(batches, batch -> batch.isControl() || batch.isDelivered());
  }

  private static boolean areAll(ByteBuffer batches, Predicate<RecordBatch> kind) {
    for (RecordBatch batch : BatchIterator.over(batches.duplicate())) {
      if (!kind.test(batch)) {
        return false;
      }
    }
    return true;
  }

  private void checkIsNotAmongDamaged(RecordBatch batch) {
    if (producers.mayRepeatDamaged(batch, openedMs) && log.nowMs() - openedMs < RETRY_MS_MAX) {
      throw new WireException(
          ErrorCode.KAFKA_STORAGE_ERROR,
          "Partition %s has damaged records, so this batch cannot be checked for duplicates; retry after the repair"
              .formatted(log.id().topicPartition()));
    }
  }

  private void checkFitsSegment(int bytes) {
    if (bytes > log.config().segmentBytes()) {
      throw new WireException(
          ErrorCode.RECORD_LIST_TOO_LARGE,
          "Message batch size is %s bytes in append to partition %s, which exceeds the maximum configured segment size of %s."
              .formatted(bytes, log.id().topicPartition(), log.config().segmentBytes()));
    }
  }

  /** See {@link Log#appendAsFollower}. */
  LogAppend appendAsFollower(ByteBuffer batches) {
    long logEndOffset = log.published().logEndOffset();
    long logStartOffset = log.published().logStartOffset();
    FollowerBatches checked =
        FollowerBatches.check(batches, logEndOffset, log.id().topicPartition());
    if (checked.isEmpty()) {
      return new LogAppend(
          logEndOffset, logEndOffset - 1, LogAppend.NO_LOG_APPEND_TIME, logStartOffset, false);
    }
    isReplicating = true;
    append(checked.buffer(), checked.lastOffset(), checked.maxTimestamp(), checked.hasGaps());
    return new LogAppend(
        checked.firstOffset(),
        checked.lastOffset(),
        LogAppend.NO_LOG_APPEND_TIME,
        logStartOffset,
        false);
  }

  private void append(ByteBuffer buffer, long lastOffset, long newestMs, boolean hasGaps) {
    LogConfig config = log.config();
    int bytes = buffer.remaining();
    // An epoch that began at the log end without a record says nothing about those behind a gap.
    LeaderEpochs known =
        hasGaps ? epochs.epochs().truncatedTo(log.published().logEndOffset()) : epochs.epochs();
    LeaderEpochs withNew = known.withThoseOf(buffer);
    if (withNew.latest() != epochs.writtenLatest()
        || !withNew.entries().equals(epochs.epochs().entries())) {
      log.writeEpochs(withNew);
    }
    if (RollRule.beforeAppend(chain.active(), config, bytes, lastOffset, newestMs, log.nowMs())
        && !mayOverfill(buffer, lastOffset)) {
      log.roll();
    }
    Segment active = chain.active();
    if (!active.fits(bytes, lastOffset)) {
      throw new IllegalStateException(
          "offset %s is too far from the log end %s"
              .formatted(lastOffset, log.published().logEndOffset()));
    }
    if (hasGaps) {
      markGaps(active);
    }
    markersOnlyBase =
        activeIsEmptyOr(markersOnlyBase) && areMarkers(buffer) ? active.baseOffset() : -1;
    brokersOnlyBase =
        activeIsEmptyOr(brokersOnlyBase) && areOfBrokers(buffer) ? active.baseOffset() : -1;
    int position = active.sizeInBytes();
    DiskFile file = openActiveFile(active);
    try {
      active.append(buffer, file);
    } catch (IOException e) {
      cutTornAppend(active, file, e);
      throw new LogIoException("append to", active.file().path(), e);
    }
    try {
      active.appended(buffer, config.indexIntervalBytes());
      producers.appended(buffer, active.transactionIndex());
    } catch (IOException | RuntimeException e) {
      // The batches are in the file, but the states of producers and readers are unknown.
      throw log.breakDown("the log state could not be updated after an append", e);
    }
    log.appended(RecordBatch.at(buffer, buffer.position()).baseOffset(), lastOffset, position);
  }

  private void markGaps(Segment active) {
    try {
      if (gaps.extendTo(active)) {
        flusher.nameAdded();
      }
    } catch (IOException e) {
      throw new LogIoException("note the gaps of", active.file().path(), e);
    }
  }

  private DiskFile openActiveFile(Segment active) {
    try {
      if (!chain.hasActiveFileOpen()) {
        ActiveFile.requireOwnDirectory(log);
      }
      return chain.activeFile();
    } catch (IOException e) {
      throw new LogIoException("open", active.file().path(), e);
    }
  }

  private void cutTornAppend(Segment active, DiskFile file, IOException failure) {
    try {
      active.cutTornBytes(file);
    } catch (IOException e) {
      failure.addSuppressed(e);
      throw log.breakDown("a partially written append could not be rolled back", failure);
    }
  }
}
