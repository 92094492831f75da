package dev.ritsem.log;

import dev.ritsem.log.disk.CorruptFileException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.log.producer.ProducerSnapshotFile;
import dev.ritsem.log.producer.ProducerStates;
import dev.ritsem.record.EndTransactionMarker;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;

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
    Path snapshot = snapshot(offset);
    try {
      ProducerSnapshotFile.read(disk, snapshot).forEach(producers::restore);
      return true;
    } catch (NoSuchFileException | CorruptFileException e) {
      disk.delete(snapshot);
      return false;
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
        // An existing snapshot may be incomplete, and earlier segments may be deleted later.
        ProducerSnapshotFile.write(disk, snapshot(segment.baseOffset()), producers.all());
      }
      if (!endsBefore && segment.sizeInBytes() > 0) {
        replay(segment, from);
      }
    }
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
