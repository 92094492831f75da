package dev.ritsem.broker.log;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.log.read.TimeLookup;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The side of a log that tiered storage uses: which segments can be copied, and where a new replica
 * begins. Any thread; blocks.
 */
public final class LogTiering {
  private final Log log;
  private final Disk disk;
  private final LogFlusher flusher;

  LogTiering(Log log, Disk disk, LogFlusher flusher) {
    this.log = log;
    this.disk = disk;
    this.flusher = flusher;
  }

  /**
   * The closed segments that have records from an offset on and can be copied: their records are
   * committed, decided about and flushed.
   *
   * @return a view that reads the files of a segment each time it is asked for, and throws {@link
   *     LogIoException} if it cannot
   */
  public List<ClosedSegment> closedSegments(long fromOffset) {
    PublishedView view = log.published();
    long bound = Math.min(view.lastStableOffset(), uploadableUpTo(view));
    int first = view.floor(fromOffset);
    int count = Math.max(0, view.floor(bound) - first);
    return new AbstractList<>() {
      @Override
      public ClosedSegment get(int index) {
        return closed(view, first + Objects.checkIndex(index, count));
      }

      @Override
      public int size() {
        return count;
      }
    };
  }

  /**
   * The segment with an offset, if it is closed and flushed, and ends at or before a committed
   * offset.
   *
   * @throws LogIoException if a file cannot be read
   */
  public Optional<ClosedSegment> closedSegmentWith(long offset, long upToOffset) {
    PublishedView view = log.published();
    int index = view.floor(offset);
    return offset >= view.localLogStartOffset()
            && index < view.segments().size() - 1
            && view.endOffsetOf(index) <= Math.min(upToOffset, uploadableUpTo(view))
        ? Optional.of(closed(view, index))
        : Optional.empty();
  }

  /** An object would keep an incomplete transaction index forever. */
  private long uploadableUpTo(PublishedView view) {
    return view.lacksRemoteProducers() ? -1 : flusher.closedUpTo();
  }

  /**
   * Whether a follower may discard its records and begin at this start, because the committed ones
   * have verified copies. If not, the active segment is closed, so that it can replace a damaged
   * object. For the log's writer.
   */
  public boolean prepareRestart(RemoteStart start) {
    long end = log.published().logEndOffset();
    int epoch = log.published().epochAt(end - 1);
    if (end <= start.startOffset() && epoch >= 0 && epoch == start.epochs().epochAt(end - 1)) {
      // The high watermark may be from an old checkpoint; the leader has committed all these
      // records.
      log.advanceHighWatermark(end);
    }
    // The objects of deleted records are gone, and must not be reported as missing.
    log.deleteRecordsBefore(Math.min(start.logStartOffset(), log.highWatermark()));
    PublishedView view = log.published();
    long from = Math.max(view.localLogStartOffset(), start.logStartOffset());
    long to = Math.min(view.highWatermark(), start.startOffset());
    if (from >= to || view.remote().verifiedUpTo(new OffsetRange(from, to)) >= to) {
      return true;
    }
    log.roll();
    return false;
  }

  /**
   * Reads a segment before it is copied. Damage is noted in the log, which has it repaired. Damaged
   * and foreign indexes are rebuilt.
   *
   * @throws LogIoException if the segment is damaged, or no longer part of the log
   */
  public IndexCrcs verify(ClosedSegment closed) {
    PublishedView view = log.published();
    int index = view.floor(closed.baseOffset());
    try {
      SegmentVerifier verifier = view.verify(index);
      if (view.segments().get(index).baseOffset() != closed.baseOffset()
          || !verifier.damage().isEmpty()) {
        throw new CorruptFileException(
            closed.records(),
            "damaged offsets %s; it will be uploaded after it is repaired"
                .formatted(verifier.damage().stream().map(Damage::offsets).toList()));
      }
      return verifyDerivedFiles(view, index, closed);
    } catch (IOException e) {
      throw new LogIoException("verify", closed.records(), e);
    }
  }

  private IndexCrcs verifyDerivedFiles(PublishedView view, int index, ClosedSegment closed)
      throws IOException {
    Segment segment = view.segments().get(index);
    segment.verifyIndexes();
    log.derivedFiles().rebuild(view, index);
    if (log.integrity().replayFrom() <= closed.baseOffset()) {
      throw new CorruptFileException(
          closed.records(),
          "it will be uploaded after the repair of earlier damage; see 'ritsem health'");
    }
    if (!closed(view, index).equals(closed)) {
      throw new CorruptFileException(
          closed.records(), "it will be uploaded with its rebuilt indexes");
    }
    return new IndexCrcs(
        segment.offsetIndex().file().fileCrc(),
        segment.timeIndex().file().fileCrc(),
        segment.transactionIndex().file().fileCrc());
  }

  /**
   * Closes the active segment if it has records before an offset, so that they can be uploaded. For
   * the log's writer.
   *
   * @return whether it did
   */
  public boolean rollIfActiveBefore(long offset) {
    List<Segment> segments = log.published().segments();
    Segment active = segments.getLast();
    boolean isNeeded = active.baseOffset() < offset && active.sizeInBytes() > 0;
    if (isNeeded) {
      log.roll();
    }
    return isNeeded;
  }

  /** The size of the active segment. */
  public int activeBytes() {
    return log.published().activeBytes();
  }

  /** About how many bytes of the active segment have the records from an offset on. */
  public long activeBytesFrom(long offset) {
    PublishedView view = log.published();
    long baseOffset = view.segments().get(view.segmentCount() - 1).baseOffset();
    long endOffset = view.logEndOffset();
    if (offset <= baseOffset) {
      return view.activeBytes();
    }
    return offset >= endOffset
        ? 0
        : view.activeBytes() * (endOffset - offset) / (endOffset - baseOffset);
  }

  /** All closed segments with records from an offset on, also those that cannot be copied yet. */
  public RemoteLogState.Part closedFrom(long offset) {
    PublishedView view = log.published();
    int segments = 0;
    long bytes = 0;
    for (int i = view.segments().size() - 2; i >= 0 && view.endOffsetOf(i) > offset; i--) {
      segments++;
      bytes += view.segments().get(i).sizeInBytes();
    }
    return new RemoteLogState.Part(segments, bytes);
  }

  private ClosedSegment closed(PublishedView view, int index) {
    Segment segment = view.segments().get(index);
    long endOffset = view.endOffsetOf(index);
    return new ClosedSegment(
        segment.baseOffset(),
        endOffset,
        segment.sizeInBytes(),
        newestMs(view, index),
        segment.file().path(),
        file(segment, LogFileNames.OFFSET_INDEX),
        file(segment, LogFileNames.TIME_INDEX),
        segment.transactionIndex().isPresent()
            ? file(segment, LogFileNames.TRANSACTION_INDEX)
            : null,
        snapshotAt(view, endOffset),
        view.epochs().startsBefore(endOffset));
  }

  /** As in Kafka, records without timestamps are as old as their file. */
  private static long newestMs(PublishedView view, int index) {
    long largest = new TimeLookup(view).largestTimestamp(index);
    Segment segment = view.segments().get(index);
    try {
      if (segment.health().isSuspect() || !segment.health().damage().isEmpty()) {
        return Math.max(largest, Retention.lastWriteMs(view, index));
      }
      return largest == RecordBatch.NO_TIMESTAMP ? segment.lastModifiedMs() : largest;
    } catch (IOException e) {
      throw new LogIoException("read the modification time of", segment.file().path(), e);
    }
  }

  private Path file(Segment segment, String suffix) {
    return LogFileNames.file(log.directory(), segment.baseOffset(), suffix);
  }

  /** The producer snapshot at the beginning of a segment; logs of other programs may lack it. */
  private Path snapshotAt(PublishedView view, long offset) {
    try {
      Path snapshot = log.derivedFiles().snapshotAt(view, offset);
      if (view.lacksRemoteProducers()) {
        throw new CorruptFileException(snapshot, "the producers of the remote records are unknown");
      }
      return snapshot;
    } catch (IOException e) {
      throw new LogIoException("rebuild a producer snapshot in", log.directory(), e);
    }
  }

  /**
   * Where a new replica begins: at the last segment before which everything is copied.
   *
   * @return empty if nothing was copied
   */
  public Optional<RemoteStart> start() {
    PublishedView view = log.published();
    long startOffset = view.replicaStartOffset();
    if (startOffset <= view.logStartOffset()) {
      return Optional.empty();
    }
    Path snapshot = snapshotAt(view, startOffset);
    try {
      return Optional.of(
          RemoteStart.of(
              view.logStartOffset(),
              startOffset,
              view.epochs().truncatedTo(startOffset),
              AtomicFile.read(disk, snapshot)));
    } catch (IOException e) {
      throw new LogIoException("read", snapshot, e);
    }
  }

  /**
   * The end of the oldest local records that have verified copies; see {@link
   * RemoteLog#verifiedUpTo}. Does not block.
   */
  public long verifiedUpTo() {
    PublishedView view = log.published();
    return verifiedUpTo(Math.min(view.copiedUpTo(), view.highWatermark()));
  }

  /** Like {@link #verifiedUpTo()}, for the records before an offset. */
  public long verifiedUpTo(long to) {
    PublishedView view = log.published();
    long from = view.localLogStartOffset();
    return from < to ? view.remote().verifiedUpTo(new OffsetRange(from, to)) : from;
  }
}
