package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.CleanedSegment;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogCleaning;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.producer.ActiveProducers;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.CompressionTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction of one log, from the first byte read to the last segment put in place. Begun by
 * the log's writer ({@link LogCleaning#begin}). The work:
 *
 * <ol>
 *   <li>record the newest offset of each key in the dirty part, as far as memory allows;
 *   <li>copy the retained records up to there, group by group, to new files, and force them;
 *   <li>after each group, the writer replaces the group's segments by the new one.
 * </ol>
 *
 * <p>Groups are processed in the order of the log. Thus a tombstone is never removed before the
 * value that it deletes, even if the compaction ends early. A truncation or the end of the log
 * interrupts it.
 */
public final class LogCompaction implements LogWork {
  /**
   * What a compaction that is done has achieved.
   *
   * @param cleanedUpToOffset the new start of the dirty part
   * @param bytesBefore of the processed segments
   * @param bytesAfter of their replacements
   */
  public record Result(long cleanedUpToOffset, long bytesBefore, long bytesAfter) {}

  private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

  /** A step begins no further batch after this time: some are slow to compress. */
  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Log log;
  private final int interruptions;
  private final PublishedView view;
  private final LogConfig config;
  private final ActiveProducers producers;
  private final CleanableLog target;
  private final CleanerLimits limits;
  private final PeakMemory memory;
  private final long salt;
  private final boolean deletionsExpire;
  private final long nowMs;
  private final Disk disk;

  private SegmentCopy.@Nullable Buffers buffers;
  private @Nullable OffsetMap newest;
  private @Nullable KeyScan scan;
  private @Nullable MarkerScan markers;
  private @Nullable BatchCleaner cleaner;
  private final Deque<List<Segment>> groups = new ArrayDeque<>();
  private @Nullable SegmentCopy copy;
  private @Nullable CleanedSegment replacing;
  private long bytesBefore;
  private long bytesAfter;
  private boolean hasWaited;

  /**
   * Begins a compaction. For the writer's thread; does not block.
   *
   * @param target the last result of {@link LogCleaning#candidate}. If the log was truncated or
   *     replaced since, the compaction is overtaken from the start
   * @param deletionsExpire false while a replica may lack tombstones and markers: they stay
   */
  public static LogCompaction begin(
      Log log, CleanableLog target, CleanerLimits limits, boolean deletionsExpire) {
    return begin(log, target, limits, PeakMemory.uncharged(), /* salt= */ 0, deletionsExpire);
  }

  /**
   * The same within a node, whose memory is charged with large batches during each step.
   *
   * @param salt a number that producers cannot predict; it does not change the result
   */
  public static LogCompaction begin(
      Log log,
      CleanableLog target,
      CleanerLimits limits,
      PeakMemory memory,
      long salt,
      boolean deletionsExpire) {
    return new LogCompaction(
        log, log.cleaning().begin(target), target, limits, memory, salt, deletionsExpire);
  }

  private LogCompaction(
      Log log,
      LogCleaning.Start start,
      CleanableLog target,
      CleanerLimits limits,
      PeakMemory memory,
      long salt,
      boolean deletionsExpire) {
    this.log = log;
    this.disk = log.disk();
    this.view = log.published();
    this.config = log.config();
    this.producers = start.producers();
    this.interruptions = start.interruptions();
    this.target = target;
    this.limits = limits;
    this.memory = memory;
    this.salt = salt;
    this.deletionsExpire = deletionsExpire;
    this.nowMs = log.nowMs();
  }

  /** The log that is cleaned. */
  public Log log() {
    return log;
  }

  /** Whether the compaction can continue. Any thread. */
  public boolean isCurrent() {
    return log.cleaning().isAt(interruptions);
  }

  /**
   * Does a part of the work. Blocks.
   *
   * @throws LogIoException if the disk fails: the compaction has ended, the log is unchanged
   * @throws dev.ritsem.base.WireException CORRUPT_MESSAGE if the log is damaged
   */
  @Override
  public Step step() {
    try (memory) {
      return isCurrent() ? work() : overtaken();
    } catch (PeakMemory.NoMemoryNow e) {
      if (!hasWaited) {
        hasWaited = true;
        LOG.info(
            "The compaction of {} waits for memory for a large batch", log.id().topicPartition());
      }
      return new Later();
    } catch (NoSuchFileException e) {
      // Retention has deleted a segment.
      return overtaken();
    } catch (IOException e) {
      abandon();
      throw new LogIoException("compact the log in", log.directory(), e);
    } catch (RuntimeException e) {
      abandon();
      throw e;
    }
  }

  /** Ends the compaction; installed segments remain. Blocks. */
  @Override
  public void abandon() {
    if (scan != null) {
      scan.close();
    }
    closeMarkers();
    groups.clear();
    CleanedSegment waiting = replacing;
    if (waiting != null && waiting.take()) {
      deleteFiles(waiting.segment());
    }
    replacing = null;
    dropCopy();
  }

  private void closeMarkers() {
    if (markers != null) {
      markers.close();
    }
  }

  private Step overtaken() {
    abandon();
    return End.OVERTAKEN;
  }

  private Step work() throws IOException {
    KeyScan reading = scan == null ? begin() : scan;
    if (!reading.isFinished()) {
      More more = new More(reading.run(limits.stepBytes()));
      if (reading.isFinished()) {
        plan();
      }
      return more;
    }
    if (replacing != null && !settle(replacing)) {
      return overtaken();
    }
    if (copy == null) {
      if (groups.isEmpty()) {
        closeMarkers();
        return End.DONE;
      }
      copy = beginCopy(groups.removeFirst());
    }
    return copyOn(copy);
  }

  private KeyScan begin() throws IOException {
    // Markers decide what goes, so they must not be lost with a tail that was not flushed.
    log.flushUpTo(view.logEndOffset());
    // An interrupted compaction may not have flushed its last swap, on which this result builds.
    disk.forceDirectory(log.directory());
    long keysMax = target.upToOffset() - target.firstDirtyOffset();
    OffsetMap map = OffsetMap.forKeys(keysMax, limits.offsetMapBytes(), limits.loadFactor(), salt);
    SegmentCopy.Buffers all =
        new SegmentCopy.Buffers(
            ByteBuffer.allocate(limits.bufferBytes()),
            ByteBuffer.allocate(limits.bufferBytes()),
            ByteBuffer.allocate(limits.bufferBytes()),
            limits.batchBytesMax(),
            memory);
    KeyScan begun = new KeyScan(view, target, map, config.erases(), all);
    newest = map;
    buffers = all;
    markers = new MarkerScan(view, view.segments().get(0).baseOffset(), all.readAhead());
    scan = begun;
    return begun;
  }

  private void plan() {
    OffsetMap map = offsets();
    if (!config.erases() || map.size() > 0) {
      groups.addAll(SegmentGroups.of(view, map.latestOffset() + 1, config.segmentBytes()));
    }
    cleaner =
        new BatchCleaner(
            map,
            config.erases(),
            producers,
            config.batchRules().levels(),
            CompressionTime.inBackground(log.clock()),
            memory,
            nowMs,
            config.deleteRetentionMs(),
            deletionsExpire);
  }

  private OffsetMap offsets() {
    OffsetMap map = newest;
    if (map == null) {
      throw new IllegalStateException("the offset map has not been built yet");
    }
    return map;
  }

  private SegmentCopy beginCopy(List<Segment> sources) throws IOException {
    BatchCleaner with = cleaner;
    SegmentCopy.Buffers all = buffers;
    MarkerScan ahead = markers;
    if (with == null || all == null || ahead == null) {
      throw new IllegalStateException("the compaction has not been planned yet");
    }
    boolean transactions = false;
    for (Segment source : sources) {
      transactions |= source.transactionIndex().isPresent();
      bytesBefore += source.sizeInBytes();
    }
    Segment made =
        Segment.createCleaned(disk, log.directory(), sources.get(0).baseOffset(), transactions);
    return SegmentCopy.begin(view, sources, with, ahead, all, config.indexIntervalBytes(), made);
  }

  private Step copyOn(SegmentCopy copying) throws IOException {
    long startNanos = log.clock().nanoTime();
    long bytes =
        copying.run(limits.stepBytes(), () -> log.clock().nanoTime() - startNanos > STEP_NANOS);
    if (!copying.isFinished()) {
      return new More(bytes);
    }
    if (!copying.hasChanged()) {
      bytesAfter += copying.sources().get(0).sizeInBytes();
      dropCopy();
      return new More(bytes);
    }
    copying.force();
    bytesAfter += copying.target().sizeInBytes();
    CleanedSegment cleaned =
        new CleanedSegment(
            interruptions, copying.sources(), copying.target(), copying.purgedBefore());
    replacing = cleaned;
    copy = null;
    return new Commit(current -> current.cleaning().replace(cleaned), bytes);
  }

  /** What has taken its place is to stay there before anything builds on it. */
  private boolean settle(CleanedSegment cleaned) throws IOException {
    if (!cleaned.isInPlace()) {
      return false;
    }
    replacing = null;
    log.cleaning().forceIndexChecksums();
    disk.forceDirectory(log.directory());
    return true;
  }

  /** For a compaction that is done. */
  public Result result() {
    long upTo =
        cleaner != null && cleaner.hasUnscannedTombstone()
            ? view.logStartOffset()
            : Math.max(target.firstDirtyOffset(), offsets().latestOffset() + 1);
    return new Result(upTo, bytesBefore, bytesAfter);
  }

  private void dropCopy() {
    SegmentCopy dropped = copy;
    copy = null;
    if (dropped != null) {
      dropped.close();
      deleteFiles(dropped.target());
    }
  }

  private void deleteFiles(Segment segment) {
    try {
      segment.deleteFiles();
    } catch (IOException e) {
      // The next start deletes them.
      return;
    }
  }
}
