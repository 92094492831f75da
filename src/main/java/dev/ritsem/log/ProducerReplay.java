package dev.ritsem.log;

import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.log.producer.ProducerSnapshotFile;
import dev.ritsem.log.producer.ProducerState;
import dev.ritsem.log.producer.ProducerStates;
import dev.ritsem.record.EndTransactionMarker;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores the producers' state at the end of a log from the newest valid snapshot and the batches
 * after it. Damaged snapshots are removed.
 */
final class ProducerReplay {
  private final Disk disk;
  private final Path directory;
  private final List<Segment> segments;

  /** Segments from this base on get their transaction index from the replay. */
  private final long indexTransactionsFrom;

  private final ProducerStates producers;

  /** Snapshots up to this offset are those that the log has written for its present records. */
  private long flushedUpTo = -1;

  /**
   * @param producers an empty state, to be filled
   */
  ProducerReplay(
      Disk disk,
      Path directory,
      ProducerStates producers,
      List<Segment> segments,
      long indexTransactionsFrom) {
    this.disk = disk;
    this.directory = directory;
    this.producers = producers;
    this.segments = segments;
    this.indexTransactionsFrom = indexTransactionsFrom;
  }

  /** Lets the snapshots up to an offset correct the replay of the segments before them. */
  ProducerReplay trustingSnapshotsUpTo(long offset) {
    flushedUpTo = offset;
    return this;
  }

  /**
   * Restores the state at the end of the log.
   *
   * @param snapshots offsets of the snapshots that are there
   */
  void upTo(long logEndOffset, NavigableSet<Long> snapshots) throws IOException {
    long usable = Math.min(logEndOffset, indexTransactionsFrom);
    long from = segments.get(0).baseOffset();
    for (long offset : snapshots.headSet(usable, true).descendingSet()) {
      if (restore(offset)) {
        from = Math.max(from, offset);
        break;
      }
    }
    if (from < logEndOffset) {
      replay(from);
    }
  }

  private boolean restore(long offset) throws IOException {
    Collection<ProducerState> written = read(offset);
    if (written != null) {
      written.forEach(producers::restore);
    }
    return written != null;
  }

  /** Null if the snapshot is missing, or was damaged. */
  private @Nullable Collection<ProducerState> read(long offset) throws IOException {
    Path snapshot = snapshot(offset);
    try {
      return ProducerSnapshotFile.read(disk, snapshot);
    } catch (NoSuchFileException | CorruptFileException e) {
      disk.delete(snapshot);
      return null;
    }
  }

  private Path snapshot(long offset) {
    return LogFileNames.file(directory, offset, LogFileNames.PRODUCER_SNAPSHOT);
  }

  private void replay(long from) throws IOException {
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      boolean endsBefore = i + 1 < segments.size() && segments.get(i + 1).baseOffset() <= from;
      if (segment.baseOffset() > from) {
        endCompactedTransactions(segment.baseOffset());
        // An existing snapshot may be incomplete, and earlier segments may be deleted later.
        ProducerSnapshotFile.write(disk, snapshot(segment.baseOffset()), producers.all());
      }
      if (!endsBefore && segment.sizeInBytes() > 0) {
        replay(segment, from);
      }
    }
  }

  /**
   * Compaction may have removed the marker of a transaction that an earlier snapshot has as open.
   * Then only a later snapshot knows that it has ended.
   */
  private void endCompactedTransactions(long baseOffset) throws IOException {
    Set<Long> open = firstOffsetsOfTransactions(producers.all());
    if (open.isEmpty() || baseOffset > flushedUpTo) {
      return;
    }
    Collection<ProducerState> written = read(baseOffset);
    if (written != null && !firstOffsetsOfTransactions(written).containsAll(open)) {
      producers.clear();
      written.forEach(producers::restore);
    }
  }

  private static Set<Long> firstOffsetsOfTransactions(Collection<ProducerState> states) {
    return states.stream()
        .filter(ProducerState::hasOpenTransaction)
        .map(ProducerState::transactionFirstOffset)
        .collect(Collectors.toSet());
  }

  private void replay(Segment segment, long from) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      int start =
          from <= segment.baseOffset()
              ? 0
              : SegmentLookup.positionOf(segment, file, from, segment.sizeInBytes());
      if (start == SegmentLookup.NOT_FOUND) {
        return;
      }
      BatchScanner batches =
          new BatchScanner(
              file,
              start,
              segment.sizeInBytes(),
              ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES));
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (batch.hasProducerId()) {
          EndTransactionMarker marker =
              batch.isControl() ? EndTransactionMarker.in(batches.wholeBatch()) : null;
          AbortedTransaction aborted = producers.update(batch, marker);
          if (aborted != null && segment.baseOffset() >= indexTransactionsFrom) {
            segment.transactionIndex().append(aborted);
          }
        }
      }
    } finally {
      segment.file().release();
    }
  }
}
