package dev.ritsem.broker.log;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.recovery.LoadedLog;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether a log has what it must have. A log is <em>suspect</em> if it is short, which means that
 * it has lost its newest records, or if it has damaged ranges. It keeps its files and can be
 * appended to, and reads of the damaged offsets fail until a patch has repaired them.
 *
 * <p>Changed by the log's writer, except for the damage, which any reader may find. Any thread
 * reads.
 */
public final class LogIntegrity {
  static final long NO_RESTART = -1;

  private final Log log;
  private final Disk disk;
  private final LogFlusher flusher;

  private volatile Runnable listener = () -> {};
  private volatile long requiredEnd;
  private volatile int requiredEpoch;
  private volatile boolean isLeftOver;
  private volatile long truncatingFrom = Long.MAX_VALUE;
  private volatile @Nullable OffsetRange diverged;
  private volatile long replayFrom;
  private volatile long released;
  private volatile long restartingAt = NO_RESTART;

  /** Whether the manifest was lost, and the segments are not verified for a new one yet. */
  private volatile boolean awaitsVerification;

  /** Null for a log without a journal, whose decisions count at once. */
  private volatile @Nullable LogManifest journaled;

  /** The last one that was made or loaded. Guarded by this. */
  private LogManifest latest;

  private final AtomicInteger patchCount = new AtomicInteger();
  private final ManifestMark mark;
  private final SetAsideRecords setAside;
  private final boolean hasOutdatedSegment;

  LogIntegrity(Log log, Disk disk, LogFlusher flusher, OpenState state, LoadedLog loaded) {
    this.log = log;
    this.disk = disk;
    this.flusher = flusher;
    this.requiredEnd = state.requiredEnd() > loaded.logEndOffset() ? state.requiredEnd() : 0;
    this.requiredEpoch = state.requiredEpoch();
    this.replayFrom = loaded.replayFrom();
    this.setAside = loaded.setAside();
    this.hasOutdatedSegment = loaded.hasOutdatedSegment();
    this.latest = state.manifest();
    this.mark = loaded.manifestMark();
    if (state.hadRecordsAfterDeletion() && loaded.logEndOffset() == loaded.logStartOffset()) {
      // Without a batch, only this epoch shows an election which longer logs continue this one.
      doubtEnd(state.firstEpoch());
    } else if (state.isEndUnknown()) {
      doubtEnd(state.manifest().requiredEpoch());
    } else if (loaded.hasDoubtfulEnd()) {
      doubtEnd();
    }
    this.awaitsVerification = state.manifest().isLost();
    if (awaitsVerification) {
      loaded.segments().forEach(segment -> segment.health().suspect());
    }
  }

  /**
   * Sets who is told, on any thread, when the log becomes suspect or ceases to be. It must not
   * block.
   */
  public void onChange(Runnable changed) {
    listener = changed;
  }

  void changed() {
    listener.run();
  }

  /**
   * Whether the log is short, damaged or diverged, a reader has met bytes that are not verified
   * yet, or it {@link #awaitsReplay}.
   */
  public boolean isSuspect() {
    return isShort()
        || diverged != null
        || needsVerification()
        || !damage().isEmpty()
        || replayFrom != LogManifest.NO_REPLAY;
  }

  /** See {@link LoadedLog#hasOutdatedSegment}. */
  public boolean hasOutdatedSegment() {
    return hasOutdatedSegment;
  }

  // The end of the log.

  public boolean isShort() {
    return requiredEnd > 0;
  }

  /**
   * The log may have lost records at its end. It counts as short until it has been compared with
   * the other replicas.
   */
  public void doubtEnd() {
    doubtEnd(0);
  }

  private void doubtEnd(int lostEpochMin) {
    if (!isShort()) {
      requireEnd(LogManifest.UNKNOWN_END, lostEpochMin);
    }
  }

  /** Takes over what the same log knew of its lost end before it failed. */
  public void inheritLoss(LogIntegrity failed) {
    if (failed.requiredEnd > Math.max(requiredEnd, log.view().logEndOffset())) {
      requireEnd(failed.requiredEnd, failed.requiredEpoch);
    }
  }

  /**
   * The offset up to which this replica may have told its leader that it has the records. Those
   * that it has begun to truncate do not count.
   */
  public long confirmedEnd() {
    long end = log.config().flushMessages() == 1 ? log.recoveryPoint() : log.view().logEndOffset();
    return Math.min(end, truncatingFrom);
  }

  /** Notes where a running truncation cuts the log; {@code Long.MAX_VALUE} once it has ended. */
  void truncatingFrom(long offset) {
    truncatingFrom = offset;
  }

  /** The offsets that a short log has lost; null unless it is known to have lost any. */
  public @Nullable OffsetRange lostEnd() {
    long required = requiredEnd;
    return required == 0 || required == LogManifest.UNKNOWN_END
        ? null
        : new OffsetRange(log.view().logEndOffset(), required);
  }

  /** The end offset that a short log has had, or {@link LogManifest#UNKNOWN_END}; otherwise 0. */
  public long requiredEnd() {
    return requiredEnd;
  }

  /** See {@link LogManifest#requiredEpoch}. */
  public int requiredEpoch() {
    return isShort() ? requiredEpoch : 0;
  }

  /** The log is complete as it is: its leader has no more, or no replica has. */
  public void acceptEnd() {
    requireEnd(0, 0);
  }

  /** The leader epoch of the record before an offset, which the log has or is required to have. */
  int epochBefore(long offset) {
    return offset == requiredEnd ? requiredEpoch : Math.max(0, log.published().epochAt(offset - 1));
  }

  void requireEnd(long offset, int lastEpoch) {
    if (offset != requiredEnd) {
      requiredEpoch = lastEpoch;
      requiredEnd = offset;
      changed();
    }
  }

  /** The records are those of an earlier replica, so nothing relies on them until it has a role. */
  public void markLeftOver() {
    isLeftOver = true;
  }

  /** The end offset that the log must reach again if its records are set aside. */
  long reliedOnUpTo() {
    if (isLeftOver) {
      return 0;
    }
    // A copy that has not reached its inherited purge mark was never in sync.
    PublishedView view = log.published();
    boolean isPartialCopy = view.logEndOffset() < view.purgeMark().offset();
    return isPartialCopy ? requiredEnd : Math.max(view.highWatermark(), requiredEnd);
  }

  /** The log follows or leads with the records that it has. */
  void markInUse() {
    if (isLeftOver) {
      isLeftOver = false;
    }
  }

  void endsAt(long logEndOffset) {
    if (requiredEnd > 0 && logEndOffset >= requiredEnd) {
      acceptEnd();
    }
  }

  /** The offsets and each leader epoch with records, from one view of the log. */
  public LogPosition position() {
    PublishedView view = log.published();
    return new LogPosition(
        view.logStartOffset(),
        view.highWatermark(),
        view.logEndOffset(),
        view.epochs().startsBefore(view.logEndOffset()));
  }

  /** The committed offsets that the leader does not have; null if there are none. */
  public @Nullable OffsetRange diverged() {
    return diverged;
  }

  public void setDiverged(@Nullable OffsetRange offsets) {
    if (!Objects.equals(offsets, diverged)) {
      diverged = offsets;
      changed();
    }
  }

  // Damage.

  /** The offsets that cannot be read, in order; none below the log start offset. */
  public List<OffsetRange> damage() {
    PublishedView view = log.published();
    List<OffsetRange> ranges = new ArrayList<>(0);
    if (view.lacksRemoteProducers()) {
      ranges.add(new OffsetRange(view.logStartOffset(), view.localLogStartOffset()));
    }
    for (Segment segment : view.segments()) {
      needed(segment, view)
          .forEach(damage ->
              ranges.add(
                  new OffsetRange(
                      Math.max(damage.offsets().from(), view.logStartOffset()),
                      damage.offsets().to())));
    }
    return ranges;
  }

  /** Whether none of these offsets can be read. */
  public boolean isAllDamaged(OffsetRange offsets) {
    long end = offsets.from();
    for (OffsetRange range : damage()) {
      end = range.contains(end) ? range.to() : end;
    }
    return end >= offsets.to();
  }

  /**
   * Whether the log has lost the state of the producers before its local records. Its remote
   * records count as damaged until a {@link LogRepair.FirstSnapshot} restores it.
   */
  public boolean lacksRemoteProducers() {
    return log.published().lacksRemoteProducers();
  }

  public static List<Damage> needed(Segment segment, PublishedView view) {
    List<Damage> all = segment.health().damage();
    return all.isEmpty()
        ? all
        : all.stream().filter(damage -> damage.offsets().to() > view.logStartOffset()).toList();
  }

  /** Whether a reader has met bytes that cannot be right. */
  public boolean needsVerification() {
    return log.published().segments().stream().anyMatch(segment -> segment.health().isSuspect());
  }

  /** A follower has received damaged records from this offset on. */
  public void suspect(long offset) {
    PublishedView view = log.published();
    view.segments().get(view.floor(offset)).health().suspect();
  }

  /**
   * Where the last batch, or the last readable one, begins if it alone has a leader epoch that the
   * partition has never had. A log that has lost its journal cannot tell that when it is opened,
   * and takes the batches behind it for the damaged ones.
   *
   * @param leaderEpoch the partition's current one
   */
  public OptionalLong batchWithEpochAfter(int leaderEpoch) {
    PublishedView view = log.published();
    if (view.latestEpoch() <= leaderEpoch) {
      return OptionalLong.empty();
    }
    long readableEnd = readableEnd(view);
    long lastOffset =
        (view.epochAt(readableEnd - 1) > leaderEpoch ? readableEnd : view.logEndOffset()) - 1;
    if (view.epochAt(lastOffset) <= leaderEpoch || lastOffset < view.localLogStartOffset()) {
      return OptionalLong.empty();
    }
    long baseOffset = view.baseOffsetOfBatchWith(lastOffset);
    return view.epochAt(baseOffset - 1) > leaderEpoch
        ? OptionalLong.empty()
        : OptionalLong.of(baseOffset);
  }

  /** The log end offset, or the start of the damage that reaches it. */
  private long readableEnd(PublishedView view) {
    return damage().stream()
        .filter(range -> range.to() >= view.logEndOffset())
        .mapToLong(OffsetRange::from)
        .findFirst()
        .orElse(view.logEndOffset());
  }

  /**
   * Treats {@linkplain #batchWithEpochAfter such a batch} as a damaged one of the epoch before it.
   * For the log's writer.
   */
  public void rejectEpochAfter(int leaderEpoch) {
    OptionalLong baseOffset = batchWithEpochAfter(leaderEpoch);
    if (baseOffset.isPresent()) {
      log.writeEpochs(log.published().epochs().upTo(leaderEpoch));
      log.publish();
      suspect(baseOffset.getAsLong());
    }
  }

  public int nextPatchNumber() {
    return patchCount.getAndIncrement();
  }

  /** See {@link LogManifest#replayFrom}. */
  long replayFrom() {
    return replayFrom;
  }

  /**
   * Whether the state of the producers was computed across damage that no repair will remove: it is
   * deleted, or was a passing read error. A {@link LogRepair.Replay} corrects the state.
   */
  public boolean awaitsReplay() {
    return replayFrom != LogManifest.NO_REPLAY && !needsVerification() && damage().isEmpty();
  }

  void replayedAcross(long damagedSegment) {
    synchronized (this) {
      if (damagedSegment >= replayFrom) {
        return;
      }
      replayFrom = damagedSegment;
    }
    changed();
  }

  // Records that are set aside.

  SetAsideRecords setAside() {
    return setAside;
  }

  /** Creates the directory of a stray partition, for records that may be the last copy. */
  public Path newAsideDirectory() throws IOException {
    return setAside.newDirectory();
  }

  /**
   * Sets aside the segment files that have appeared under the open log, for example from a backup.
   * Once the log is empty, the next start would take them for its records. For the log's writer.
   */
  public void setAsideUnknownSegments() {
    List<Path> unknown = unknownSegments();
    try {
      if (!unknown.isEmpty()) {
        Path aside = newAsideDirectory();
        for (Path file : unknown) {
          Removal.setAside(disk, file, aside.resolve(file.getFileName()));
        }
      }
    } catch (IOException e) {
      throw new LogIoException("set aside", unknown.get(0), e);
    }
  }

  /**
   * Blocks. On another thread than the writer's, the result can include a new or an expired
   * segment.
   */
  public List<Path> unknownSegments() {
    Set<Long> known = new HashSet<>();
    log.published().segments().forEach(segment -> known.add(segment.baseOffset()));
    try {
      return disk.list(log.directory()).stream()
          .filter(file -> {
            long baseOffset = LogFileNames.offset(file.name(), LogFileNames.LOG).orElse(-1);
            return baseOffset >= 0 && !known.contains(baseOffset);
          })
          .map(Disk.Entry::path)
          .toList();
    } catch (NoSuchFileException lost) {
      return List.of();
    } catch (IOException e) {
      throw new LogIoException("list", log.directory(), e);
    }
  }

  /** The directories in which records were set aside since the last call. */
  public List<Path> takeAsideDirectories() {
    return setAside.takeNewDirectories();
  }

  /**
   * Reads for the repair of another replica: from the log, or else like {@link #readSetAside}.
   * Blocks.
   *
   * @param mayCopy gets the size of the batches before they take memory; if it refuses, the result
   *     has no bytes
   */
  public ByteBuffer readForRepair(long offset, int maxBytes, IntPredicate mayCopy) {
    PublishedView view = log.published();
    // Also fresh records are verified: the reader may give up its own for these.
    view.readAhead(offset, maxBytes);
    if (offset < view.localLogStartOffset()
        || offset >= view.logEndOffset()
        || damage().stream().anyMatch(range -> range.from() <= offset && offset < range.to())) {
      return readSetAside(offset, maxBytes, mayCopy);
    }
    RecordsSlice records =
        view.read(offset, maxBytes, true, view.logEndOffset(), /* isForRepair= */ true).records();
    try {
      // A removed file goes with the process.
      return view.isOnDisk(view.floor(offset)) && mayCopy.test(records.sizeInBytes())
          ? records.toByteBuffer()
          : ByteBuffer.allocate(0);
    } catch (IOException e) {
      throw new LogIoException("read", log.directory(), e);
    } finally {
      records.release();
    }
  }

  /**
   * Reads batches that were cut from this log after a crash or corruption, for the repair of any
   * replica. Blocks.
   *
   * @param maxBytes the first batch may exceed it
   * @return whole batches from the one with the offset on; no bytes if there are none
   */
  public ByteBuffer readSetAside(long offset, int maxBytes) {
    return readSetAside(offset, maxBytes, bytes -> true);
  }

  private ByteBuffer readSetAside(long offset, int maxBytes, IntPredicate mayCopy) {
    try {
      return setAside.read(offset, log.published().epochAt(offset), maxBytes, mayCopy);
    } catch (IOException e) {
      throw new LogIoException("read the records set aside from", log.directory(), e);
    }
  }

  /** Whether a directory of another topic has taken the place of the log's. Any thread; blocks. */
  boolean isInOtherTopic() {
    try {
      return mark.isInOtherTopic();
    } catch (IOException e) {
      throw new LogIoException("inspect", log.directory(), e);
    }
  }

  // The manifest.

  /** What the log must contain from now on. Not while it is being truncated. */
  public synchronized LogManifest manifest() {
    latest = describe().following(latest);
    return latest;
  }

  private LogManifest describe() {
    if (restartingAt != NO_RESTART) {
      return LogManifest.restartingAt(restartingAt, requiredEnd, requiredEpoch());
    }
    PublishedView view = log.published();
    if (awaitsVerification && needsVerification()) {
      return LogManifest.lost(view.logStartOffset());
    }
    awaitsVerification = false;
    long flushed = Math.min(flusher.recoveryPoint(), view.logEndOffset());

    long localStart = Math.max(view.localLogStartOffset(), released);
    List<SealedSegment> sealed = new ArrayList<>();
    List<Long> damaged = new ArrayList<>();
    for (int i = view.floor(localStart); i < view.segmentCount(); i++) {
      Segment segment = view.segments().get(i);
      if (i < view.segmentCount() - 1 && view.endOffsetOf(i) <= flushed) {
        sealed.add(
            new SealedSegment(
                segment.baseOffset(),
                view.endOffsetOf(i),
                segment.sizeInBytes(),
                segment.checksum()));
      }
      if (!needed(segment, view).isEmpty()) {
        damaged.add(segment.baseOffset());
      }
    }
    return new LogManifest(
        view.logStartOffset(),
        localStart,
        flushed,
        requiredEnd,
        requiredEpoch(),
        view.epochs().startsBefore(view.logEndOffset()),
        sealed,
        damaged,
        replayFrom,
        log.copyMark().from(),
        /* generation= */ 0);
  }

  /** The leader epoch of the last record. The manifest changes with it. */
  public int lastEpoch() {
    PublishedView view = log.published();
    return view.epochAt(view.logEndOffset() - 1);
  }

  /** Changes when a flush has sealed another segment. */
  public long sealedUpTo() {
    return flusher.closedUpTo();
  }

  /** The journal has this manifest. From the first call on, no file is removed that it requires. */
  public void journaled(LogManifest manifest) {
    if (log.isOpen()) {
      mark.advanceTo(manifest);
    }
    journaled = manifest;
  }

  /** The manifest that the journal has. */
  public LogManifest journaled() {
    return Objects.requireNonNullElse(journaled, LogManifest.EMPTY);
  }

  /**
   * Whether the journal describes records that the log has lost. New records must not get their
   * offsets before that is corrected: the next recovery would take them for damage.
   */
  public boolean endsBeforeJournal() {
    return log.published().logEndOffset() < journaled().epochsEnd();
  }

  /** The log start offset that a restart keeps. */
  public long durableLogStartOffset() {
    LogManifest last = journaled;
    return Math.min(log.logStartOffset(), last == null ? Long.MAX_VALUE : last.logStartOffset());
  }

  /** See {@link Log#prepareRestartAt}; {@link #NO_RESTART} once the log is empty. */
  void restartingAt(long offset) {
    restartingAt = offset;
  }

  /** Retention no longer needs the local segments before an offset. */
  void released(long offset) {
    released = offset;
  }

  long journaledLocalStart() {
    LogManifest last = journaled;
    return last == null ? Long.MAX_VALUE : last.localStartOffset();
  }
}
