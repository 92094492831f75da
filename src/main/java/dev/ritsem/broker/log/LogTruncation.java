package dev.ritsem.broker.log;

import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.VerifiedPrefetch;
import dev.ritsem.broker.log.recovery.ProducerReplay;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.recovery.ReplayTurn;
import dev.ritsem.broker.log.segment.GapMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from the end of a log, and brings all that is derived from them in line. For the
 * log's writer. A disk error breaks the log, because its files are then in an unknown state.
 */
final class LogTruncation {

  private final Log log;
  private final SegmentChain chain;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final LeaderEpochFile epochs;
  private final LogFlusher flusher;
  private final GapMark gaps;

  /** What becomes of the removed records. */
  enum Removed {
    DELETED,

    /** Set aside as a precaution; the leader's compacted log replaces them. */
    SPARE,

    /** Set aside, because they may be the last copy. */
    KEPT
  }

  /** Changes the files, and returns the new log end offset. */
  private interface FileChange {
    long run() throws IOException;
  }

  LogTruncation(
      Log log,
      SegmentChain chain,
      ProducerStates producers,
      ProducerSnapshots snapshots,
      LeaderEpochFile epochs,
      LogFlusher flusher,
      GapMark gaps) {
    this.log = log;
    this.chain = chain;
    this.producers = producers;
    this.snapshots = snapshots;
    this.epochs = epochs;
    this.flusher = flusher;
    this.gaps = gaps;
  }

  /** See {@link Log#truncateTo}, {@link Log#setAsideFrom} and {@link Log#replaceFrom}. */
  void to(long offset, Removed requested) {
    long logEndOffset = log.published().logEndOffset();
    // The high watermark of a short log may be too low.
    Removed removed = log.integrity().isShort() ? Removed.KEPT : requested;
    if (offset >= logEndOffset) {
      // The next leader may not know an epoch that began here and got no records.
      log.writeEpochs(epochs.epochs().truncatedTo(logEndOffset));
      log.publish();
      log.integrity().truncatingFrom(Long.MAX_VALUE);
    } else if (offset < chain.firstBase()) {
      // The remote segments may be of the abandoned history, and the producer state at the offset
      // is unknown. So a tiered log starts over as a new replica.
      restartAt(log.config().isTiered() && log.logStartOffset() < offset ? 0 : offset, removed);
    } else {
      log.integrity().truncatingFrom(offset);
      truncate(offset, log.logStartOffset(), () -> cut(offset, removed));
    }
  }

  /** See {@link Log#prepareTruncation}. */
  void prepare(long offset) {
    log.integrity().truncatingFrom(offset);
    try {
      if (offset > Math.max(chain.firstBase(), log.logStartOffset())) {
        requireDamagedRecordsBefore(offset);
      }
    } catch (IOException e) {
      throw log.breakDown("a truncation could not begin", e);
    }
    log.hideFrom(offset);
    flusher.truncated(offset, chain.baseOfSegmentBefore(offset));
  }

  /** A cut in a damaged range takes the earlier records of that range, which may be committed. */
  private void requireDamagedRecordsBefore(long offset) throws IOException {
    PublishedView view = log.published();
    int index = view.floor(offset);
    // A damaged header can make an earlier batch seem to contain the offset.
    if (chain.isSuspectAt(offset) || !new VerifiedPrefetch(view, index).isIntactAround(offset)) {
      // The position of the offset is unknown until the damage is located.
      view.verify(index);
    }
    if (log.integrity().damage().stream()
        .anyMatch(range -> range.from() < offset && offset < range.to())) {
      long end = Math.max(log.integrity().requiredEnd(), offset);
      log.integrity().requireEnd(end, log.integrity().epochBefore(end));
    }
  }

  /** Removes all records and their leader epochs; the next record gets the given offset. */
  void restartAt(long offset, Removed removed) {
    truncate(
        log.logStartOffset(),
        offset,
        () -> {
          long endOffset = empty(offset, removed);
          snapshots.remove(offset);
          epochs.remember(LeaderEpochs.NONE);
          return endOffset;
        });
  }

  /** See {@link Log#truncateFullyAndStartAt(RemoteStart)}. */
  void restartAt(RemoteStart start) {
    LeaderEpochs known = start.epochs();
    long offset = start.startOffset();
    ByteBuffer remote = snapshotOf(start, known);
    truncate(log.logStartOffset(), start.logStartOffset(), () -> empty(offset, known, remote));
    // Only committed records are copied.
    log.advanceHighWatermark(offset);
  }

  private ByteBuffer snapshotOf(RemoteStart start, LeaderEpochs known) {
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      turn.awaitFor(start.producerCount());
      LogHistory history = new LogHistory(chain.list(), known);
      return snapshots.encode(start.startOffset(), history, start.producers());
    } catch (IOException e) {
      throw log.breakDown("a truncation could not begin", e);
    }
  }

  /** See {@link Log#setAsideAll}. */
  void setAsideAll(Removed removed) {
    long committed = log.integrity().reliedOnUpTo();
    int lastEpoch = log.integrity().epochBefore(committed);
    long offset = log.published().localLogStartOffset();
    truncate(
        log.logStartOffset(),
        log.logStartOffset(),
        () -> {
          log.integrity().setAsideUnknownSegments();
          long endOffset = empty(offset, removed);
          if (log.config().compacts()) {
            // The leader may have purged the markers of the transactions that were open there.
            snapshots.remove(offset);
          }
          return endOffset;
        });
    log.integrity().requireEnd(committed > offset ? committed : 0, lastEpoch);
  }

  private void truncate(long firstRemoved, long nextLogStartOffset, FileChange change) {
    try {
      log.hideFrom(firstRemoved);
      LogAttachment derived = log.attachment();
      if (derived != null) {
        derived.truncateTo(firstRemoved);
      }
      long endOffset = change.run();
      flusher.truncated(endOffset, chain.baseOfSegmentBefore(endOffset));
      epochs.truncateTo(endOffset);
      log.copyMark().truncatedTo(endOffset);
      replayProducers(endOffset);
      log.truncated(nextLogStartOffset, endOffset);
      // A flush that began since may still have used the longer view.
      flusher.truncated(endOffset, chain.baseOfSegmentBefore(endOffset));
      log.integrity().truncatingFrom(Long.MAX_VALUE);
    } catch (IOException e) {
      throw log.breakDown("a truncation did not complete", e);
    }
  }

  private long cut(long offset, Removed removed) throws IOException {
    if (log.config().compacts() && offset < chain.active().baseOffset()) {
      gaps.extendTo(chain.active());
    }
    requireDamagedRecordsBefore(offset);
    if (chain.list().stream().allMatch(segment -> segment.health().damageFrom(offset) == null)) {
      return cut(offset, aside(removed));
    }
    // A damaged log may not know the epochs of its records, or which of them were committed.
    SetAsideRecords setAside = log.integrity().setAside();
    Path source = setAside.newSourceDirectory();
    long endOffset = cut(offset, source);
    setAside.filled(source);
    return endOffset;
  }

  private long cut(long offset, @Nullable Path aside) throws IOException {
    long endOffset = chain.cut(offset, aside, log.config(), log.nowMs());
    snapshots.removeAfter(endOffset);
    return endOffset;
  }

  /** A snapshot at the offset stays: it describes earlier records, which may be remote ones. */
  private long empty(long offset, Removed removed) throws IOException {
    chain.restartAt(offset, aside(removed), log.config(), log.nowMs());
    snapshots.removeOthers(offset);
    flusher.startedAt(offset);
    return offset;
  }

  private long empty(long offset, LeaderEpochs known, ByteBuffer remote) throws IOException {
    // They come first: a log that begins here without them would take repeated batches again.
    LogHistory history = new LogHistory(chain.list(), known);
    snapshots.writeCopy(offset, remote);
    snapshots.writeDurably(offset, history, remote);
    epochs.replace(known);
    chain.restartAt(offset, null, log.config(), log.nowMs());
    snapshots.removeOthers(offset);
    flusher.startedAt(offset);
    return offset;
  }

  private @Nullable Path aside(Removed removed) throws IOException {
    return switch (removed) {
      case DELETED -> null;
      case SPARE -> log.integrity().setAside().newSpareDirectory();
      case KEPT -> log.integrity().newAsideDirectory();
    };
  }

  private void replayProducers(long endOffset) throws IOException {
    Set<Long> known = producers.ids();
    producers.clear();
    LogHistory history = new LogHistory(chain.list(), epochs.epochs());
    long logStartOffset = log.integrity().durableLogStartOffset();
    long replayFrom = log.integrity().replayFrom();
    // Later snapshots do not say that they lack the damaged batches.
    boolean hasDamage =
        replayFrom >= chain.firstBase()
            && chain.list().stream()
                .anyMatch(one -> one.health().damageFrom(logStartOffset) != null);
    NavigableSet<Long> usable =
        new TreeSet<>(snapshots.offsets().headSet(hasDamage ? replayFrom : endOffset, true));
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      ProducerReplay replay =
          new ProducerReplay(
              snapshots, producers, turn, history, log.config(), logStartOffset, Long.MAX_VALUE);
      log.integrity().replayedAcross(replay.upTo(endOffset, usable));
      replay.expireAgain(log.nowMs(), known);
    }
  }
}
