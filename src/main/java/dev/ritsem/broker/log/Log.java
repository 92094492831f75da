package dev.ritsem.broker.log;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.LogTruncation.Removed;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.PartitionMetadataFile;
import dev.ritsem.broker.log.producer.AppendAges;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.producer.TransactionTerms;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.ReadAheads;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.recovery.CopyMark;
import dev.ritsem.broker.log.recovery.FailedFlush;
import dev.ritsem.broker.log.recovery.LoadedLog;
import dev.ritsem.broker.log.recovery.LogLoader;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.segment.RecentFiles;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition on this node. It has one writer thread. After each change it publishes a
 * {@link LogView} that any thread may read. {@link #flush} may run on another thread while the
 * writer continues, and {@link #removeDeletedFiles} on any.
 *
 * <p>Always {@code logStartOffset <= highWatermark <= logEndOffset}. Every append begins at the log
 * end. Records below the {@link #recoveryPoint} survive a crash of the machine.
 *
 * <p>Errors: a {@link WireException} rejects one append and changes nothing. After a {@link
 * LogIoException} the log is unchanged. After a {@link BrokenLogException} the state on disk is
 * unknown, and every further call that could acknowledge records throws it.
 *
 * <p>Content of the disk after a crash within an operation:
 *
 * <ul>
 *   <li>append: an incomplete batch after the last complete one; the next start removes it.
 *   <li>roll: a producer snapshot, or an empty segment, at the log end; both are valid.
 *   <li>truncation: segments are deleted from the last to the first, then the last remaining one is
 *       truncated, then its indexes. Each step leaves a prefix, and the next start rebuilds the
 *       indexes.
 *   <li>deletion by retention: segments are deleted from the first one on. Each step leaves a
 *       suffix. The .log is renamed before its indexes, and indexes without a .log are deleted.
 *   <li>compaction: the old segments or, once its .log has its final name, the compacted one.
 *   <li>deletion of the log: the directory has its old or its new name.
 * </ul>
 */
public final class Log implements Checkpointed {
  /** In place of an offset: as far as everything is on all in-sync replicas. */
  public static final long HIGH_WATERMARK = -1L;

  private static final int NO_TAIL = -1;

  private final Disk disk;
  private final TopicIdPartition id;
  private final Clock clock;
  private final PublishedView.Source source;
  private final ProducerStates producers;
  private final LogFlusher flusher;

  /** Held by background work that changes files by their names. */
  private final Object fileChanges = new Object();

  private final SegmentChain chain;
  private final ProducerSnapshots snapshots;
  private final LogAppender appender;
  private final LogPurges purges;
  private final LogCleaning cleaning;
  private final LogTiering tiering;
  private final LogRetention retention;
  private final LogTruncation truncation;
  private final LeaderEpochFile epochs;
  private final LogIntegrity integrity;
  private final DerivedFiles derivedFiles;
  private final LogDigests digests;
  private final CopyMark copyMark;
  private final LogFootprint footprint;
  private final AppendAges appendAges;
  private final LogProducers logProducers;
  private volatile @Nullable LogAttachment attachment;

  private volatile Path directory;
  private volatile LogConfig config;
  private volatile PublishedView view;
  private volatile @Nullable BrokenLogException broken;
  private volatile boolean closed;

  // The writer's own.
  private long logStartOffset;
  private long highWatermark;
  private long logEndOffset;
  private long tailOffset = NO_TAIL;
  private int tailPosition;
  private boolean changedSinceOpen;
  private volatile boolean hasUnnotedFailedFlush;

  private Log(
      Disk disk,
      Path directory,
      TopicIdPartition id,
      LogConfig config,
      Clock clock,
      LoadedLog loaded,
      LogPurges purges) {
    OpenState state = loaded.state();
    this.disk = disk;
    this.directory = directory;
    this.id = id;
    this.config = config;
    this.clock = clock;
    this.source =
        new PublishedView.Source(
            id.topicPartition().toString(),
            this::config,
            new RecentFiles(disk.keptFiles()),
            new ReadAheads(clock),
            new PublishedView.AttachedRemote(config.tieredEpoch()),
            () -> integrity().isInOtherTopic());
    this.producers = loaded.producers();
    this.flusher = new LogFlusher(disk, loaded.recoveryPoint(), loaded.closedUpTo(), clock.nowMs());
    this.chain =
        new SegmentChain(
            disk,
            directory,
            source.recentFiles(),
            loaded.segments(),
            loaded.activeFile(),
            loaded.indexChecksums());
    this.snapshots = new ProducerSnapshots(disk, directory, id);
    this.integrity = new LogIntegrity(this, disk, flusher, state, loaded);
    this.derivedFiles = new DerivedFiles(this, disk, fileChanges);
    chain.reportHealthTo(integrity::changed);
    this.purges = purges;
    this.cleaning =
        new LogCleaning(this, chain, producers, snapshots, flusher, purges, loaded.gapMark());
    this.tiering = new LogTiering(this, disk, flusher);
    this.retention = new LogRetention(this, clock, chain, snapshots, flusher);
    this.epochs = new LeaderEpochFile(disk, directory, flusher, loaded.epochs());
    this.appender = new LogAppender(this, chain, producers, epochs, loaded.gapMark(), flusher);
    this.copyMark = new CopyMark(disk, directory, flusher, loaded);
    this.digests = new LogDigests(this, loaded.needsComparison());
    this.footprint = new LogFootprint(this, chain, producers, appender, source.recentFiles());
    this.appendAges = new AppendAges(clock, loaded.logEndOffset());
    this.logProducers = new LogProducers(this, producers, snapshots, appendAges);
    this.truncation =
        new LogTruncation(this, chain, producers, snapshots, epochs, flusher, loaded.gapMark());
    this.logStartOffset = loaded.logStartOffset();
    this.logEndOffset = loaded.logEndOffset();
    this.highWatermark = loaded.highWatermark();
    this.changedSinceOpen = !state.isFlushedUpTo(logEndOffset);
    producers.logStartsAt(logStartOffset);
    producers.highWatermarkMoved(highWatermark);
    this.view = newView();
  }

  /**
   * Opens the log in a directory, which is created if it is missing, and recovers it after a crash.
   * Blocks; after a crash, until all records that were not flushed are read.
   *
   * @throws LogIoException on an I/O error, or if the directory belongs to another topic
   */
  public static Log open(
      Disk disk,
      Path directory,
      TopicIdPartition id,
      LogConfig config,
      Clock clock,
      OpenState state) {
    try {
      LoadedLog loaded = new LogLoader(disk, directory, id, config, state, clock).load();
      PartitionMetadataFile.ensure(disk, directory, id);
      LogPurges purges =
          LogPurges.load(loaded, loaded.state().manifest(), config.compacts(), clock.nowMs());
      return new Log(disk, directory, id, config, clock, loaded, purges);
    } catch (IOException e) {
      throw new LogIoException("open the log in", directory, e);
    }
  }

  @Override
  public TopicIdPartition id() {
    return id;
  }

  /** The log as it is now. */
  public LogView view() {
    return view;
  }

  public PublishedView published() {
    return view;
  }

  public Disk disk() {
    return disk;
  }

  public Clock clock() {
    return clock;
  }

  public long nowMs() {
    return clock.nowMs();
  }

  public LogConfig config() {
    return config;
  }

  /** The partition's directory; it has another name after {@link #delete}. */
  public Path directory() {
    return directory;
  }

  /** From now on these settings count. */
  public void reconfigure(LogConfig changed) {
    boolean losesCopies = changed.tieredEpoch() > config.tieredEpoch();
    config = changed;
    producers.expiresAfter(changed.producerIdExpirationMs());
    source.remote().inEpoch(changed.tieredEpoch());
    if ((changed.deletesRemote() || losesCopies) && !closed) {
      // Settings from before the topic was tiered must not hide its remote records.
      startsAt(chain.firstBase());
    }
  }

  /** From now on readers find the copied records there. Any thread. */
  public void serveRemote(RemoteLog remote) {
    source.remote().set(remote);
  }

  /** Whether the log has what it must have. */
  public LogIntegrity integrity() {
    return integrity;
  }

  /** The indexes and producer snapshots. */
  public DerivedFiles derivedFiles() {
    return derivedFiles;
  }

  /** The digests by which this log is compared with other replicas. */
  public LogDigests digests() {
    return digests;
  }

  /** The records that the log has copied and not compared yet. */
  public CopyMark copyMark() {
    return copyMark;
  }

  /** Attaches derived data to a log that was just opened. */
  public void attach(LogAttachment derived) {
    attachment = derived;
  }

  public @Nullable LogAttachment attachment() {
    return attachment;
  }

  /** False after the log was closed, abandoned or deleted. Any thread. */
  public boolean isOpen() {
    return !closed;
  }

  /** What tiered storage does with this log. */
  public LogTiering tiering() {
    return tiering;
  }

  /** Appends as the leader, without asking whether transactions are known to a coordinator. */
  public LogAppend appendAsLeader(ValidatedBatches batches, int leaderEpoch) {
    return appendAsLeader(batches, leaderEpoch, TransactionTerms.UNVERIFIED);
  }

  /**
   * Appends what producers sent, as this partition's leader: gives the batches their offsets and
   * the epoch, in place.
   *
   * @param leaderEpoch the epoch under which this node leads
   * @param terms on which batches of transactions are taken
   * @throws WireException OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE
   *     or TRANSACTION_COORDINATOR_FENCED if a producer, or its coordinator, may not append this;
   *     NOT_ENOUGH_REPLICAS if an earlier batch of the producer may be on its way;
   *     RECORD_LIST_TOO_LARGE if the batches do not fit in a segment
   */
  public LogAppend appendAsLeader(
      ValidatedBatches batches, int leaderEpoch, TransactionTerms terms) {
    checkUsable();
    return appender.appendAsLeader(batches, leaderEpoch, terms);
  }

  /**
   * Appends what the leader sent, as a follower: offsets and epochs are the leader's.
   *
   * @param batches whole batches from position to limit; a cut-off one at the end is left out
   * @return where they landed; the first offset is the log end if there was no whole batch
   * @throws WireException CORRUPT_MESSAGE if a checksum is wrong, OFFSET_OUT_OF_RANGE if they begin
   *     before the log end
   */
  public LogAppend appendAsFollower(ByteBuffer batches) {
    checkUsable();
    return appender.appendAsFollower(batches);
  }

  /**
   * Sets the leader epoch of the following appends. It is stored with the first record of the
   * epoch: a restart does not need an epoch without records, and a node begins to lead thousands of
   * logs at the same time.
   */
  public void startEpoch(int leaderEpoch) {
    checkUsable();
    cleaning.endCopy();
    appender.lead();
    LeaderEpochs withNew = epochs.epochs().followedBy(leaderEpoch, logEndOffset);
    if (!withNew.equals(epochs.epochs())) {
      epochs.remember(withNew);
      publish();
    }
  }

  /**
   * Takes the place of {@link #startEpoch} for the leader of a mirror, whose batches bring their
   * epochs.
   */
  public void startMirroring() {
    checkUsable();
    cleaning.endCopy();
    // A topic that was writable ends with the epoch of its last leader, which its source does not
    // know.
    LeaderEpochs withRecords = epochs.epochs().truncatedTo(logEndOffset);
    if (!withRecords.equals(epochs.epochs())) {
      epochs.remember(withRecords);
      publish();
    }
  }

  /** Batches were appended to the active segment, at this position. */
  void appended(long firstOffset, long lastOffset, int position) {
    tailOffset = firstOffset;
    tailPosition = position;
    logEndOffset = lastOffset + 1;
    appendAges.appended(logEndOffset);
    source.readAheads().appended(firstOffset);
    integrity.endsAt(logEndOffset);
    changedSinceOpen = true;
    publish();
  }

  public void writeEpochs(LeaderEpochs changed) {
    changedSinceOpen |= epochs.write(changed);
  }

  /**
   * Closes the active segment and begins a new one at the log end; nothing happens if it is empty.
   */
  public void roll() {
    checkUsable();
    Segment old = chain.active();
    if (old.sizeInBytes() == 0 && old.baseOffset() == logEndOffset) {
      return;
    }
    // Closing a removed file would destroy its records.
    ActiveFile.confirmAppends(this);
    ActiveFile.requireOwnDirectory(this);
    try {
      snapshots.write(logEndOffset, view.history(), producers.all());
      chain.begin(logEndOffset, clock.nowMs());
    } catch (IOException e) {
      throw new LogIoException("create a segment in", directory, e);
    }
    tailOffset = NO_TAIL;
    changedSinceOpen = true;
    publish();
  }

  /** Raises the high watermark, at most to the log end; a lower one is ignored. */
  public void advanceHighWatermark(long offset) {
    integrity.markInUse();
    long raised = Math.min(offset, logEndOffset);
    if (raised > highWatermark) {
      highWatermark = raised;
      producers.highWatermarkMoved(raised);
      publish();
    }
  }

  /**
   * Removes all records from an offset on, with the whole batch that contains it, and the epochs
   * that begin there or later. {@link #recoveryPoint} must be stored before the next append.
   * Blocks; may run on another thread than the writer's while that one changes nothing.
   */
  public void truncateTo(long offset) {
    checkUsable();
    truncation.to(offset, Removed.DELETED);
  }

  /**
   * No longer counts the records from an offset on as flushed or committed. If that is stored
   * before they are truncated, a crash during the truncation does not make them look lost.
   */
  public void prepareTruncation(long offset) {
    checkUsable();
    truncation.prepare(offset);
  }

  /**
   * Like {@link #truncateTo}, for committed records: they are kept in the directory of a stray
   * partition.
   */
  public void setAsideFrom(long offset) {
    checkUsable();
    truncation.to(offset, Removed.KEPT);
  }

  /**
   * Sets all records aside, to copy them again. The log is short until it has the committed ones
   * back.
   */
  public void setAsideAll() {
    checkUsable();
    truncation.setAsideAll(Removed.KEPT);
  }

  /**
   * Like {@link #setAsideFrom}, for records that the leader's compacted log replaces. They are not
   * kept for longer than the topic's {@link LogConfig#removalLagMs}.
   */
  public void replaceFrom(long offset) {
    checkUsable();
    truncation.to(offset, Removed.SPARE);
  }

  /** The same for {@link #setAsideAll}. */
  void replaceAll() {
    truncation.setAsideAll(integrity.isSuspect() ? Removed.KEPT : Removed.SPARE);
  }

  /**
   * Makes the manifest say that the log begins again at an offset. If that is stored before {@link
   * #truncateFullyAndStartAt(long)}, the next start completes an interrupted removal.
   */
  public void prepareRestartAt(long offset) {
    checkUsable();
    integrity.restartingAt(offset);
  }

  /** Removes everything; the next record gets the given offset. See {@link #truncateTo}. */
  public void truncateFullyAndStartAt(long offset) {
    checkUsable();
    truncation.restartAt(offset, Removed.DELETED);
  }

  /**
   * Removes everything, and begins where the leader's remote log ends. See {@link #truncateTo}.
   *
   * @throws WireException CORRUPT_MESSAGE if the leader's state is damaged; then nothing is removed
   */
  public void truncateFullyAndStartAt(RemoteStart start) {
    checkUsable();
    truncation.restartAt(start);
  }

  /** Clients read nothing that a truncation is about to remove. */
  void hideFrom(long offset) {
    cleaning.interrupt();
    if (offset < highWatermark) {
      highWatermark = Math.max(logStartOffset, offset);
      publish();
    }
  }

  /** A truncation has changed the files. */
  void truncated(long startOffset, long endOffset) {
    logEndOffset = endOffset;
    logStartOffset = Math.min(startOffset, endOffset);
    highWatermark = Math.max(logStartOffset, Math.min(highWatermark, endOffset));
    tailOffset = NO_TAIL;
    changedSinceOpen = true;
    appendAges.truncated(endOffset);
    source.readAheads().truncated();
    integrity.released(0);
    integrity.restartingAt(LogIntegrity.NO_RESTART);
    producers.logStartsAt(logStartOffset);
    producers.highWatermarkMoved(highWatermark);
    publish();
    // The cleaner may have examined the longer view meanwhile.
    cleaning.interrupt();
    integrity.endsAt(endOffset);
    integrity.changed();
  }

  /**
   * Raises the log start offset; {@link #applyRetention} removes the segments below it. Survives a
   * crash once the new start is written down.
   *
   * @param offset the first offset to keep, or -1 for the high watermark
   * @return the log start offset
   * @throws WireException OFFSET_OUT_OF_RANGE above the high watermark
   */
  public long deleteRecordsBefore(long offset) {
    checkUsable();
    return retention.deleteRecordsBefore(offset);
  }

  void startsAt(long offset) {
    if (offset > logStartOffset) {
      writeEpochs(epochs.epochs().startingAt(offset));
      logStartOffset = offset;
      changedSinceOpen = true;
      producers.logStartsAt(offset);
      publish();
    }
  }

  /**
   * Closes the active segment if it is past its age or all in it has expired, and removes the
   * closed ones that have expired and were flushed. Those with a damaged index stay until it is
   * rebuilt. Files stay until a journaled manifest does without them, so this is called again after
   * {@link LogIntegrity#journaled}.
   *
   * @return how many were removed
   */
  public int applyRetention() {
    checkUsable();
    try {
      return retention.apply();
    } catch (IOException e) {
      throw new LogIoException("remove segments in", directory, e);
    }
  }

  /** Whether {@link #applyRetention} has closed a segment that can go once it is flushed. */
  public boolean expiredAwaitFlush() {
    return retention.expiredAwaitFlush();
  }

  /** Removes files of segments whose time to linger is over. Any thread; may block. */
  public int removeDeletedFiles() {
    return chain.deleted().removeDue(clock.nowMs(), footprint.isMemoryShort());
  }

  /** What this log holds in memory and in open files. */
  public LogFootprint footprint() {
    return footprint;
  }

  /** How this log is compacted. */
  public LogCleaning cleaning() {
    return cleaning;
  }

  /** The idempotent producers that this log remembers. */
  public LogProducers producers() {
    return logProducers;
  }

  /** The producers must be written down when the log is closed. */
  void producersExpired() {
    changedSinceOpen = true;
  }

  /** Waits until everything appended so far survives a crash of the machine. Any thread. */
  public void flush() {
    flushUpTo(Long.MAX_VALUE);
  }

  /**
   * Blocks until everything below an offset survives a crash of the machine. Called on any thread;
   * does not block the writer.
   *
   * @throws BrokenLogException on a disk error, after which the content of the disk is unknown
   */
  public void flushUpTo(long offset) {
    checkUsable();
    int begun = flusher.begin(clock.nowMs());
    PublishedView flushed = view;
    try {
      flusher.flush(directory, flushed, offset, begun);
    } catch (IOException e) {
      throw breakDown("a flush failed", e);
    }
  }

  /** Everything below this offset survives a crash of the machine. Any thread. */
  @Override
  public long recoveryPoint() {
    return flusher.recoveryPoint();
  }

  @Override
  public long highWatermark() {
    return view.highWatermark();
  }

  @Override
  public boolean hasUnjournaledLoss() {
    return integrity.requiredEnd() > integrity.journaled().requiredEnd();
  }

  @Override
  public long logStartOffset() {
    return view.logStartOffset();
  }

  @Override
  public @Nullable ClosedLog closed() {
    return closed && broken == null && !footprint.awaitsAttention()
        ? ClosedLog.of(id, view, config, recoveryPoint(), clock.nowMs())
        : null;
  }

  /**
   * Whether the settings want a flush now: by records or time since the last one, or because a
   * segment was closed. Any thread.
   */
  public boolean flushDue() {
    return flusher.isDue(view, config, clock.nowMs());
  }

  /** Whether the next flush has more to force than the active segment. Any thread. */
  public boolean hasUnflushedClosedSegments() {
    return flusher.lacksClosedSegments(view);
  }

  /**
   * The offset up to which a flush covers so many closed segments, after which another one is due;
   * {@link Long#MAX_VALUE} if no more than these wait. Any thread.
   */
  public long endOfFlushStep(int closedSegmentsMax) {
    return flusher.endOfStep(view, closedSegmentsMax);
  }

  /**
   * Closes the log in order: everything is flushed and the producers' state written down, so the
   * next start has nothing to scan. The name of the partition's directory is left to {@link
   * LogDirectory}. Blocks, unless nothing has changed.
   *
   * @throws BrokenLogException if the log is broken; it is closed as by a crash
   */
  public void close() {
    if (closed) {
      return;
    }
    try {
      checkUsable();
      logProducers.writeExpiryTime();
      if (changedSinceOpen) {
        chain.writeActiveIndexes();
        flusher.close(directory, view, writeLastSnapshot());
      } else if (chain.writeIndexChecksums()) {
        flusher.forceIndexChecksums(directory);
      }
    } catch (IOException e) {
      throw breakDown("it could not be closed cleanly", e);
    } finally {
      releaseSegments();
    }
  }

  /**
   * Returns the file if it must be forced. The first snapshot stays as it is, even if it is lost.
   */
  private @Nullable Path writeLastSnapshot() throws IOException {
    if (logEndOffset == chain.firstBase()) {
      return null;
    }
    logProducers.writeSnapshot();
    return producers.isEmpty() ? null : snapshots.at(logEndOffset);
  }

  /**
   * Runs a change of the files on a background thread. Until it has ended, the log cannot be
   * abandoned, and so no other one is opened in its directory.
   */
  public <T> T changeFiles(Supplier<T> change) {
    synchronized (fileChanges) {
      checkUsable();
      return change.get();
    }
  }

  /**
   * Saves what only this failed log has or knows, before its files are opened again. Blocks.
   *
   * @throws LogIoException if they must not be opened yet
   */
  public void prepareReopening() {
    ActiveFile.rescue(this);
    if (hasUnnotedFailedFlush) {
      try {
        FailedFlush.note(disk, directory);
      } catch (IOException e) {
        throw new LogIoException("note a failed flush in", directory, e);
      }
    }
  }

  /** Lets go of all files without writing anything, as a crash would. */
  public void abandon() {
    releaseSegments();
  }

  /**
   * Deletes the log: its directory gets a name that ends in {@code -delete}, and {@link
   * LogDirectory} removes it later. Readers that hold slices can finish.
   *
   * @return the directory's new name
   */
  public Path delete() {
    abandon();
    directory = PartitionFiles.markDeleted(disk, directory, id, clock.nowMs());
    return directory;
  }

  private void releaseSegments() {
    synchronized (fileChanges) {
      if (closed) {
        return;
      }
      closed = true;
    }
    LogAttachment derived = attachment;
    if (derived != null) {
      derived.close();
    }
    cleaning.interrupt();
    chain.releaseSegments();
  }

  public void publish() {
    view = newView();
  }

  private PublishedView newView() {
    return new PublishedView(
        source,
        chain.list(),
        chain.active().sizeInBytes(),
        tailOffset,
        tailPosition,
        logStartOffset,
        highWatermark,
        producers.lastStableOffset(logStartOffset, highWatermark),
        logEndOffset,
        chain.sizeInBytes(),
        epochs.epochs(),
        purges.mark());
  }

  void checkUsable() {
    BrokenLogException failure = broken;
    if (failure != null) {
      throw failure;
    }
    if (closed) {
      throw new IllegalStateException("The log in " + directory + " is closed");
    }
  }

  /** See {@link FailedFlush#noteIfPossible}. */
  public void noteIfFailedFlush(Throwable failure) {
    if (!FailedFlush.noteIfPossible(disk, directory, failure)) {
      hasUnnotedFailedFlush = true;
    }
  }

  public boolean isBroken() {
    return broken != null;
  }

  BrokenLogException breakDown(String reason, Throwable cause) {
    noteIfFailedFlush(cause);
    BrokenLogException failure = new BrokenLogException(directory, reason, cause);
    broken = failure;
    return failure;
  }
}
