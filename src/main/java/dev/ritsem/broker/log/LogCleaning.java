package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.producer.ActiveProducers;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.log.recovery.InterruptedSwap;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The writer's part of compaction: offers the dirty part and installs the finished segments.
 * Meanwhile the log can be written, read, flushed and shortened by retention. A truncation or the
 * end of the log {@link #interrupt}s the compaction.
 */
public final class LogCleaning {
  /** A number of interruptions that no log has. */
  private static final int NEVER = -1;

  private final Log log;
  private final SegmentChain chain;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final LogFlusher flusher;
  private final LogPurges purges;
  private final GapMark gaps;

  /** The number of interruptions. */
  private final AtomicInteger interruptions = new AtomicInteger();

  /** A result of {@link #candidate}, and the number of interruptions before it was computed. */
  private record Offer(CleanableLog target, int interruptions) {}

  private volatile @Nullable Offer lastOffer;

  LogCleaning(
      Log log,
      SegmentChain chain,
      ProducerStates producers,
      ProducerSnapshots snapshots,
      LogFlusher flusher,
      LogPurges purges,
      GapMark gaps) {
    this.log = log;
    this.chain = chain;
    this.producers = producers;
    this.snapshots = snapshots;
    this.flusher = flusher;
    this.purges = purges;
    this.gaps = gaps;
  }

  /**
   * The part that can be compacted. Any thread; may read batch headers.
   *
   * @param cleanedUpToOffset from the last compaction, or 0
   */
  public CleanableLog candidate(long cleanedUpToOffset) {
    int known = interruptions.get();
    PublishedView view = log.published();
    try {
      CleanableLog target =
          CleanableLog.of(view, log.config(), flusher.closedUpTo(), cleanedUpToOffset, log.nowMs());
      lastOffer = new Offer(target, known);
      return target;
    } catch (IOException e) {
      throw new LogIoException("scan", log.directory(), e);
    }
  }

  /**
   * What only the writer knows at the start of a compaction.
   *
   * @param interruptions before its target was computed
   */
  public record Start(ActiveProducers producers, int interruptions) {}

  /** Notes that a compaction of the last {@link #candidate} begins. For the writer's thread. */
  public Start begin(CleanableLog target) {
    log.checkUsable();
    log.digests().compactionBegins();
    Offer offer = lastOffer;
    int begun = offer != null && offer.target().equals(target) ? offer.interruptions() : NEVER;
    return new Start(ActiveProducers.of(producers), begun);
  }

  /**
   * Replaces segments by their compacted one. For the writer's thread; renames files. If the
   * process dies within it, the next start finishes it ({@link InterruptedSwap}).
   *
   * @return false if the compaction was interrupted, or a digest reads the segments: nothing was
   *     changed
   * @throws BrokenLogException if it stopped half-way
   */
  public boolean replace(CleanedSegment cleaned) {
    log.checkUsable();
    List<Segment> sources = cleaned.sources();
    if (!isAt(cleaned.interruptions())
        || log.digests().isReading()
        || !chain.holds(sources)
        || !cleaned.take()) {
      return false;
    }
    try {
      if (cleaned.purgedBefore() > 0) {
        long offset = Math.max(purges.mark().offset(), cleaned.purgedBefore());
        purges.set(purges.mark().next(offset, cleaned.segment().sizeInBytes(), log.nowMs()));
      } else if (!purges.isStored()) {
        purges.set(purges.mark());
      }
      chain.replace(sources, cleaned.segment(), log.config(), log.nowMs());
      for (Segment source : sources.subList(1, sources.size())) {
        snapshots.removeWithSegment(source.baseOffset(), chain.list());
      }
    } catch (IOException e) {
      throw log.breakDown("a cleaned segment was only partially swapped in", e);
    }
    cleaned.putInPlace();
    log.publish();
    return true;
  }

  /**
   * Prepares a follower's log for the records of a leader with another purge mark. If the log ends
   * below that mark, it starts over: its records are set aside, and it inherits the mark. Blocks,
   * like {@link Log#truncateTo}.
   */
  public void continueFrom(PurgeMark leaders) {
    log.checkUsable();
    if (log.view().logEndOffset() >= leaders.offset()) {
      endCopy();
      return;
    }
    if (log.view().sizeInBytes() > 0) {
      log.replaceAll();
    }
    replaceMark(leaders);
  }

  /**
   * The next records do not come from the log whose purge mark this one has inherited. If that copy
   * is incomplete, it must never be resumed.
   */
  void endCopy() {
    LogView view = log.view();
    if (view.logEndOffset() < purges.mark().offset()) {
      replaceMark(purges.mark().next(view.logEndOffset(), view.sizeInBytes(), log.nowMs()));
    }
  }

  private void replaceMark(PurgeMark next) {
    interrupt();
    try {
      purges.setDurably(next);
    } catch (IOException e) {
      throw log.breakDown("the purge mark could not be written", e);
    }
    log.publish();
  }

  /** Whether a file shows that this log, or one that it has copied, was ever compacted. */
  public boolean hasLeftMarks() {
    return purges.isStored() || gaps.exists();
  }

  /** A repair brings gaps into a segment. Does not wait for the disk. */
  public void markGapsOf(Segment segment) throws IOException {
    gaps.extendTo(segment);
  }

  /** Makes the checksums of a new segment's indexes durable. Any thread; blocks. */
  public void forceIndexChecksums() throws IOException {
    flusher.forceIndexChecksums(log.directory());
  }

  /** Invalidates running compactions. */
  void interrupt() {
    interruptions.incrementAndGet();
  }

  int interruptions() {
    return interruptions.get();
  }

  public boolean isAt(int known) {
    return interruptions.get() == known;
  }
}
