package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentIndexer;
import dev.ritsem.broker.log.segment.SegmentTail;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the files of a partition when its log is opened:
 *
 * <ol>
 *   <li>deleted and incomplete files, and indexes without records, are removed;
 *   <li>the segments are compared with the manifest: {@link ManifestCheck};
 *   <li>after a clean shutdown the indexes of closed segments only have to exist, and the end of
 *       the active segment is found from its last index entry;
 *   <li>after a crash the batches from the recovery point on are validated. The log ends at the
 *       first incomplete write above the flushed offset and the high watermark: {@link
 *       SegmentRecovery}. What follows is {@linkplain SetAsideRecords set aside};
 *   <li>leader epochs that begin beyond the end are dropped, those found in batches are added;
 *   <li>the producers' state comes from the newest valid snapshot and the batches after it.
 * </ol>
 */
public final class LogLoader {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

  private final Disk disk;
  private final Path directory;
  private final TopicId topicId;
  private final TopicPartition partition;
  private final LogConfig config;
  private final long nowMs;
  private final SetAsideRecords setAside;
  private final GapMark gaps;
  private final ProducerSnapshots snapshots;

  private final List<Segment> segments = new ArrayList<>();

  /** Replaced once, if the journal turns out to be outdated. */
  private OpenState state;

  private LeaderEpochs epochs = LeaderEpochs.NONE;
  private LeaderEpochs written = LeaderEpochs.NONE;

  /** Below this offset the leader epochs are those of the manifest. */
  private long journaledEpochsEnd;

  /** The offset of the {@link TakeoverMark} before the recovery; 0 without one. */
  private long takeoverOffset;

  /** See {@link TakeoverMark#readKept}. */
  private long keptGapsEnd;

  private long logEndOffset;
  private boolean hasDoubtfulEnd;
  private boolean lacksJournal;

  private final IndexChecksums indexChecksums;

  public LogLoader(
      Disk disk,
      Path directory,
      TopicIdPartition id,
      LogConfig config,
      OpenState state,
      Clock clock)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.topicId = id.topicId();
    this.partition = id.topicPartition();
    this.config = config;
    this.state = state;
    this.nowMs = clock.nowMs();
    this.setAside = new SetAsideRecords(disk, directory, id, clock);
    this.snapshots = new ProducerSnapshots(disk, directory, id);
    disk.createDirectories(directory);
    this.gaps = new GapMark(disk, directory);
    this.indexChecksums = IndexChecksums.read(disk, directory);
  }

  public LoadedLog load() throws IOException {
    OldMessageFormats.refuseForeign(disk, directory, state);
    try {
      return loadFiles();
    } catch (IOException e) {
      FailedFlush.noteIfPossible(disk, directory, e);
      throw e;
    }
  }

  private LoadedLog loadFiles() throws IOException {
    PartitionFiles files = PartitionFiles.sweep(disk, directory, setAside);
    FailedFlush.repair(disk, directory, files, state);
    ManifestMark mark =
        ManifestMark.read(disk, directory, topicId, files.namesEndingIn(ManifestMark.SUFFIX));
    lacksJournal = state.manifest().isLost() || mark.isNewerThan(state.manifest());
    state = mark.check(state);
    gaps.read(files.namesEndingIn(GapMark.SUFFIX));
    loadEpochs();
    findSegments(files);
    indexChecksums.applyTo(segments, state.manifest().flushedOffset());
    long rebuiltFrom = Math.min(recover(files), forgetStateAcrossDamage(files));
    if (!segments.isEmpty() && (logEndOffset < state.logStartOffset() || isRestartDue())) {
      LOG.warn(
          "{}: the log ends at offset {} and starts at offset {}; no record is readable",
          directory,
          logEndOffset,
          state.logStartOffset());
      setAsideFrom(0);
      removeSnapshots(files, Set.of());
    }
    if (state.manifest().isRestarting()) {
      removeSnapshots(files, Set.of());
      disk.forceDirectory(directory);
    }
    if (segments.isEmpty()) {
      logEndOffset = state.logStartOffset();
      segments.add(Segment.create(disk, directory, logEndOffset, nowMs));
    }
    long activeBaseOffset = segments.getLast().baseOffset();
    if (Math.max(takeoverOffset, keptGapsEnd) > activeBaseOffset) {
      TakeoverMark.lowerTo(disk, directory, activeBaseOffset);
    }
    if (setAside.ofRecovery() != null) {
      LOG.warn(
          "{}: the log ends at offset {}; the bytes that recovery has cut are in {}",
          directory,
          logEndOffset,
          setAside.ofRecovery());
    }
    removeStraySnapshots(files);
    completeEpochs();
    LogHistory history = new LogHistory(segments, epochs);
    if (logStartOffset() < history.firstBase()
        && !snapshots.hasCopy(history.firstBase(), history)
        && !snapshots.hasOriginal(history.firstBase(), history)) {
      // The later snapshots may have been computed without it.
      segments.get(0).health().lostSnapshot();
    }
    ProducerStates producers = new ProducerStates(partition);
    long replayFrom;
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      ProducerReplay replay =
          new ProducerReplay(
                  snapshots, producers, turn, history, config, logStartOffset(), rebuiltFrom)
              .trustingFrom(state.cleanShutdown() ? Long.MAX_VALUE : state.recoveryPoint());
      replayFrom = replay.upTo(logEndOffset, files.snapshots());
      replay.expireAgain(nowMs, Set.of());
    }
    forceTransactionsFrom(rebuiltFrom);
    indexChecksums.writeAfterLoad(segments);
    for (String name : files.namesEndingIn(LogFileNames.REPLAY)) {
      Removal.delete(disk, directory.resolve(name));
    }
    return loaded(producers, replayFrom, files, mark);
  }

  /** Whether a crash has come before {@link Log#prepareRestartAt a restart} removed anything. */
  private boolean isRestartDue() {
    return state.manifest().isRestarting()
        && logEndOffset == state.logStartOffset()
        && segments.get(0).baseOffset() < logEndOffset;
  }

  /**
   * Removes the snapshots and transaction indexes that were computed while a segment was damaged.
   * It is repaired by now, or the replay must meet the damage again. The same goes for a segment
   * that has got new abort markers.
   *
   * @return base of the first segment whose transactions have to be indexed again
   */
  private long forgetStateAcrossDamage(PartitionFiles files) throws IOException {
    long from = state.manifest().replayFrom();
    for (String name : files.namesEndingIn(LogFileNames.REPLAY)) {
      from = Math.min(from, LogFileNames.offset(name, LogFileNames.REPLAY).orElse(0));
    }
    if (from == LogManifest.NO_REPLAY || segments.isEmpty()) {
      return Long.MAX_VALUE;
    }
    List<Segment> later = segments.subList(floor(from), segments.size());
    long baseOffset = later.get(0).baseOffset();

    removeSnapshots(files, new HashSet<>(files.snapshots().headSet(baseOffset, true)));
    if (from < baseOffset && !state.manifest().isLost()) {
      // The damaged segment is deleted, so the first snapshot cannot be corrected.
      snapshots.remove(baseOffset);
      files.snapshots().remove(baseOffset);
    }
    // One within a segment would be kept if it returned after a power loss.
    disk.forceDirectory(directory);
    for (Segment segment : later) {
      segment.transactionIndex().reset();
    }
    return baseOffset;
  }

  /** An outdated index must not return after a power loss, together with its old checksum. */
  private void forceTransactionsFrom(long baseOffset) throws IOException {
    for (Segment segment : segments) {
      if (segment.baseOffset() >= baseOffset && segment.transactionIndex().isPresent()) {
        segment.transactionIndex().file().force();
      }
    }
  }

  private long logStartOffset() {
    return Math.max(state.logStartOffset(), firstReadable());
  }

  private void completeEpochs() throws IOException {
    long logStartOffset = logStartOffset();
    // An epoch that begins at the log end has no records yet and is kept.
    epochs = epochs.truncatedTo(logEndOffset + 1);
    long journaled = Math.min(journaledEpochsEnd, logEndOffset);
    EpochsInBatches inBatches = new EpochsInBatches(segments, journaled, logEndOffset);
    if (logEndOffset > Math.max(logStartOffset, journaled)
        && !(epochs.cover(Math.max(logStartOffset, segments.get(0).baseOffset()))
            && inBatches.confirm(epochs))) {
      // The checkpoint is missing, damaged, or beyond the log end.
      epochs = inBatches.read(epochs.truncatedTo(journaled), knownEpochs().max(), mayHaveGaps());
    }
  }

  private LoadedLog loaded(
      ProducerStates producers, long replayFrom, PartitionFiles files, ManifestMark mark)
      throws IOException {
    checkOrderOfSegments();
    long logStartOffset = logStartOffset();
    LeaderEpochs known = epochs.startingAt(logStartOffset);
    if (!known.equals(written)) {
      // Epochs of lost records must not apply to new ones.
      AtomicFile.replaceDurably(
          disk, directory.resolve(LogFileNames.LEADER_EPOCHS), LeaderEpochFile.text(known));
    }
    List<String> copyMarks = CopyMark.restore(disk, directory, files, state.manifest());
    long highWatermark = Math.min(Math.max(committedOffset(mark), logStartOffset), logEndOffset);
    producers.restoreUncommitted(abortedFrom(highWatermark));
    Segment active = segments.getLast();
    return new LoadedLog(
        segments,
        active.openForAppends(),
        producers,
        known,
        logStartOffset,
        highWatermark,
        logEndOffset,
        hasDoubtfulEnd,
        Math.min(state.recoveryPoint(), logEndOffset),
        closedUpTo(),
        indexChecksums,
        replayFrom,
        setAside,
        new PurgeMarkFile(disk, directory, files.namesEndingIn(PurgeMarkFile.SUFFIX)),
        gaps,
        copyMarks,
        mark,
        state);
  }

  /** The transactions that were aborted from an offset on, as far as the indexes are sound. */
  private List<AbortedTransaction> abortedFrom(long offset) throws IOException {
    List<AbortedTransaction> aborted = new ArrayList<>();
    long end = logEndOffset;
    for (Segment segment : segments.reversed()) {
      if (end <= offset) {
        break;
      }
      if (segment.transactionIndex().isSound(segment.baseOffset())) {
        var _ = segment.transactionIndex().collect(offset, Long.MAX_VALUE, aborted);
      }
      end = segment.baseOffset();
    }
    return aborted;
  }

  /** Segments with one base offset would share a file, so the log had better stay closed. */
  private void checkOrderOfSegments() {
    for (int i = 1; i < segments.size(); i++) {
      if (segments.get(i).baseOffset() <= segments.get(i - 1).baseOffset()) {
        throw new IllegalStateException(segments.get(i) + " follows " + segments.get(i - 1));
      }
    }
  }

  /**
   * An old copy of the directory can end with records that a later leader epoch has replaced, so a
   * checkpoint beyond its end says nothing about them. The manifest exposes such records, unless
   * compaction had removed the first ones of that epoch.
   */
  private long committedOffset(ManifestMark mark) {
    LogManifest manifest = state.manifest();
    boolean mayBeReplaced =
        state.highWatermark() > logEndOffset
            && mayHaveGaps()
            && mark.isOlderThan(manifest)
            && LeaderEpochs.ofStarts(manifest.epochs()).latest() > epochs.epochAt(logEndOffset - 1);
    return mayBeReplaced ? 0 : state.highWatermark();
  }

  /**
   * The start of a tiered log is that of the journal: its first local segment says nothing about
   * it.
   */
  private long firstReadable() {
    return config.isTiered() ? 0 : segments.get(0).baseOffset();
  }

  /**
   * A segment is only known to be flushed with all that belongs to it if the next one is, partly.
   */
  private long closedUpTo() {
    if (state.isFlushedUpTo(logEndOffset)) {
      return segments.getLast().baseOffset();
    }
    return segments.get(floor(state.recoveryPoint() - 1)).baseOffset();
  }

  private void findSegments(PartitionFiles files) throws IOException {
    List<Segment> found = new ArrayList<>();
    for (Disk.Entry file : files.logs().values()) {
      long baseOffset = LogFileNames.offset(file.name(), LogFileNames.LOG).orElseThrow();
      if (file.sizeInBytes() > Integer.MAX_VALUE) {
        throw new CorruptFileException(
            file.path(), file.sizeInBytes() + " bytes exceeds the maximum segment size");
      }
      Segment segment =
          Segment.existing(
              disk,
              directory,
              baseOffset,
              (int) file.sizeInBytes(),
              files.has(baseOffset, LogFileNames.TRANSACTION_INDEX));
      found.add(segment);
    }
    segments.addAll(
        ManifestCheck.of(
            disk, directory, state.manifest(), found, expected(files, found), setAside));
    segments.forEach(segment -> segment.setCreatedMs(nowMs));
    takeoverOffset =
        !found.isEmpty() && config.compacts() && isKafkas()
            ? TakeoverMark.ensure(disk, directory, files)
            : TakeoverMark.read(files);
    keptGapsEnd = TakeoverMark.readKept(files);
  }

  private ManifestCheck.Expected expected(PartitionFiles files, List<Segment> found)
      throws IOException {
    long flushed = state.cleanShutdown() ? Long.MAX_VALUE : state.flushedOffset();
    return new ManifestCheck.Expected(
        startByEpochs(),
        lacksJournal,
        found.size() > 1 ? endOfGapsOfKafka(files) : Long.MAX_VALUE,
        flushed,
        knownEpochs(),
        mayHaveGaps(),
        !mayHaveGaps()
            && files.namesEndingIn(PurgeMarkFile.SUFFIX).isEmpty()
            && !state.manifest().epochs().isEmpty(),
        gaps,
        config.batchBytesMax());
  }

  /**
   * Apache Kafka's compaction can end a segment before the next one begins. Such segments are
   * sealed in the first manifest, and lie below a {@link TakeoverMark}, which outlasts the journal.
   *
   * @return the offset below which there may be such gaps that the manifest does not explain
   */
  private long endOfGapsOfKafka(PartitionFiles files) throws IOException {
    if (state.manifest().flushedOffset() > 0) {
      return 0;
    }
    boolean isOurs = StoredTopicId.read(disk, directory).filter(id -> !id.isKafkas()).isPresent();
    return isOurs && (lacksJournal || !config.compacts())
        ? TakeoverMark.read(files)
        : Long.MAX_VALUE;
  }

  /**
   * The first leader epoch begins at the log start offset, also in Apache Kafka's logs. Without
   * their file, a manifest tells even if it has no flushed records. So does one that agrees with
   * it, because the copy of a compacted log can begin before its first epoch.
   */
  private long startByEpochs() {
    LogManifest manifest = state.manifest();
    boolean agrees =
        written.entries().isEmpty()
            || (!manifest.epochs().isEmpty()
                && manifest.epochs().get(0).offset() == written.entries().get(0).startOffset());
    if (agrees && !manifest.requiresNothing() && !manifest.isLost()) {
      return Math.max(state.logStartOffset(), manifest.localStartOffset());
    }
    if (config.isTiered()) {
      return Long.MAX_VALUE;
    }
    if (written.entries().isEmpty()) {
      // A generation is known only together with its start offset, at least from the mark. After
      // the loss of both, a start that is too low finds damage; one that is too high deletes.
      return manifest.generation() > 0 || manifest.isLost()
          ? state.logStartOffset()
          : Long.MAX_VALUE;
    }
    return Math.max(state.logStartOffset(), written.entries().get(0).startOffset());
  }

  /**
   * Repairs segments and indexes and finds the log end.
   *
   * @return base of the first segment whose transactions have to be indexed again
   */
  private long recover(PartitionFiles files) throws IOException {
    if (segments.isEmpty()) {
      return Long.MAX_VALUE;
    }
    Segment last = segments.getLast();
    markUnknownGaps(last, files);
    last.setMayHaveGaps(gaps.covers(last));
    int recoverFrom;
    long checksumsFrom;
    if (!state.cleanShutdown()) {
      // If the point is just where a segment begins, the indexes before it may not be flushed.
      recoverFrom = floor(state.recoveryPoint() - 1);
      checksumsFrom = state.recoveryPoint();
    } else if (!files.hasIndexes(last.baseOffset()) || !resume(last)) {
      LOG.warn(
          "{}: closed cleanly, but the last segment is damaged or repaired; recovering it",
          directory);
      recoverFrom = segments.size() - 1;
      checksumsFrom = last.baseOffset();
    } else {
      recoverFrom = segments.size();
      checksumsFrom = Long.MAX_VALUE;
    }
    for (int i = 0; i < Math.min(recoverFrom, segments.size() - 1); i++) {
      if (!files.hasIndexes(segments.get(i).baseOffset()) || segments.get(i).hasDamagedIndex()) {
        LOG.info("{}: rebuilding the indexes", segments.get(i));
        SegmentIndexer.rebuild(segments.get(i), config.indexIntervalBytes());
        segments.get(i).force(true);
      }
    }
    long rebuiltFrom = emptyDamagedTransactionIndexes(recoverFrom);
    if (recoverFrom < segments.size()) {
      rebuiltFrom = Math.min(rebuiltFrom, segments.get(recoverFrom).baseOffset());
      recoverSegments(recoverFrom, checksumsFrom);
    }
    return rebuiltFrom;
  }

  /**
   * Checks the transaction indexes of the first segments, which are not recovered.
   *
   * @return base of the first segment from which on the indexes must be rebuilt
   */
  private long emptyDamagedTransactionIndexes(int count) throws IOException {
    int sound = 0;
    while (sound < count
        && segments.get(sound).transactionIndex().isSound(segments.get(sound).baseOffset())) {
      sound++;
    }
    if (sound == count) {
      return Long.MAX_VALUE;
    }
    LOG.warn("{}: rebuilding the damaged transaction index", segments.get(sound));
    for (Segment segment : segments.subList(sound, count)) {
      segment.transactionIndex().reset();
    }
    return segments.get(sound).baseOffset();
  }

  private void recoverSegments(int from, long checksumsFrom) throws IOException {
    boolean hasUnknownPolicy = from + 1 < segments.size() && isUnmarkedTakeover();
    for (int i = from; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      long endOffset =
          i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : SegmentBounds.OPEN_END;
      boolean wasDamaged = state.manifest().damagedSegments().contains(segment.baseOffset());
      if (wasDamaged) {
        segment.health().suspect();
      }
      boolean hasGaps = segment.mayHaveGaps() && mayHaveGaps();
      boolean endsLog =
          segments.subList(i + 1, segments.size()).stream().allMatch(one -> one.sizeInBytes() == 0);
      boolean isGapDoubtful =
          hasUnknownPolicy && i + 1 < segments.size() && endOffset > state.flushedOffset();
      boolean mayEndWithGap = endOffset <= takeoverOffset;
      if (isGapDoubtful && segment.fileBytes() == 0) {
        keepGapBefore(endOffset);
      } else {
        mayEndWithGap |= isGapDoubtful;
      }
      SegmentRecovery recovery =
          new SegmentRecovery(
              segment,
              config,
              state,
              knownEpochs(),
              new SegmentRecovery.Place(
                  endOffset, hasGaps, endsLog, mayEndWithGap, endOffset <= keptGapsEnd));
      logEndOffset = recovery.run(wasDamaged ? 0 : checksumsFrom);
      hasDoubtfulEnd |= recovery.hasDoubtfulEnd();
      boolean endsEarly = i + 1 < segments.size() && logEndOffset != endOffset;
      boolean endsWithGap =
          endsEarly && mayEndWithGap && segment.fileBytes() <= segment.sizeInBytes();
      if (endsWithGap && isGapDoubtful) {
        // As part of this segment, the damage would spread to the batches beside its other gaps.
        addEmptySegment(i + 1);
      } else if (endsWithGap) {
        LOG.warn(
            "{}: no segment has offsets {} to {}; accepting this as a gap of Apache Kafka's"
                + " compaction, as Kafka does",
            directory,
            logEndOffset,
            endOffset - 1);
      } else if (endsEarly && endOffset > Math.max(state.keptOffset(), keptGapsEnd)) {
        endLogWith(i, mayEndWithGap);
      } else {
        setAside.addTail(segment, logEndOffset);
      }
    }
    Segment last = segments.getLast();
    if (!last.isSizeKnown()) {
      if (last.baseOffset() == logEndOffset) {
        // It has no offsets left to repair, and the new segment takes its name.
        setAsideFrom(segments.size() - 1);
      }
      // Appends would land among the bytes that the repair replaces.
      segments.add(Segment.create(disk, directory, logEndOffset, nowMs));
    }
  }

  /**
   * Whether this is the first start on a log of Kafka that is not compacted now, or on one whose
   * author is unknown. A gap between its segments can come from Kafka's compaction or from a power
   * loss, so it counts as damage.
   */
  private boolean isUnmarkedTakeover() throws IOException {
    return takeoverOffset == 0 && state.manifest().epochs().isEmpty() && mayBeKafkas();
  }

  private void keepGapBefore(long baseOffset) throws IOException {
    if (baseOffset > keptGapsEnd) {
      TakeoverMark.keep(disk, directory, keptGapsEnd, baseOffset);
      keptGapsEnd = baseOffset;
    }
  }

  /** Stands for the offsets from the recovered end up to the next segment. */
  private void addEmptySegment(int index) throws IOException {
    disk.open(LogFileNames.file(directory, logEndOffset, LogFileNames.LOG)).close();
    Segment empty = Segment.existing(disk, directory, logEndOffset, 0, false);
    empty.setCreatedMs(nowMs);
    segments.add(index, empty);
  }

  /**
   * Sets a segment's tail and all later segments aside. The tail goes first, so that nothing has
   * changed if the disk has no room for its copy. In a log of Kafka it goes last: after a crash,
   * only the tail tells the gap from one of Kafka's compaction.
   */
  private void endLogWith(int index, boolean mayEndWithGap) throws IOException {
    if (mayEndWithGap) {
      setAsideFrom(index + 1);
      setAside.addTail(segments.get(index), logEndOffset);
    } else {
      setAside.addTail(segments.get(index), logEndOffset);
      setAsideFrom(index + 1);
    }
  }

  private boolean mayHaveGaps() {
    return config.compacts() || gaps.exists();
  }

  /**
   * Nothing is known about a last segment that Apache Kafka may have written, or that was closed
   * before the later ones were lost. Kafka may also have compacted a topic under an earlier policy.
   */
  private void markUnknownGaps(Segment last, PartitionFiles files) throws IOException {
    LogManifest manifest = state.manifest();
    boolean isUnknown =
        manifest.epochs().isEmpty()
            || manifest.segments().stream().anyMatch(one -> one.endOffset() > last.baseOffset());
    if (!isUnknown || last.sizeInBytes() == 0) {
      return;
    }
    if (config.compacts()) {
      gaps.extendTo(last);
    } else if (endsWithGapOfKafka(last, files) && gaps.extendTo(last)) {
      // Only the first start knows that Kafka has written the segment.
      disk.forceDirectory(directory);
    }
  }

  private boolean endsWithGapOfKafka(Segment segment, PartitionFiles files) throws IOException {
    return mayBeKafkas() && SegmentTail.hasGap(segment, files.hasIndexes(segment.baseOffset()));
  }

  private boolean isKafkas() throws IOException {
    return StoredTopicId.read(disk, directory).filter(StoredTopicId::isKafkas).isPresent();
  }

  /** A power loss can take the topic id from a new log of ours too, but not its replica's role. */
  private boolean mayBeKafkas() throws IOException {
    return StoredTopicId.read(disk, directory)
        .map(StoredTopicId::isKafkas)
        .orElse(!state.hasHadRole());
  }

  private KnownEpochs knownEpochs() {
    return new KnownEpochs(
        epochs, journaledEpochsEnd, written, Math.max(state.leaderEpochMax(), epochs.latest()));
  }

  private boolean resume(Segment segment) throws IOException {
    SegmentTail tail = SegmentTail.resume(segment);
    logEndOffset = tail.nextOffset();
    long flushed = state.flushedOffset();
    return tail.sound()
        && tail.timesEnd()
        && (flushed == 0 || flushed == logEndOffset)
        && !state.manifest().damagedSegments().contains(segment.baseOffset());
  }

  private void loadEpochs() throws IOException {
    Path file = directory.resolve(LogFileNames.LEADER_EPOCHS);
    try {
      epochs = LeaderEpochFile.read(disk, file);
    } catch (NoSuchFileException e) {
      epochs = LeaderEpochs.NONE;
    } catch (CorruptFileException e) {
      LOG.warn("{}; reading the leader epochs from the batches", e.getMessage());
      epochs = LeaderEpochs.NONE;
    }
    written = epochs;
    // The file has no checksum, and neither has the epoch in a batch.
    LogManifest manifest = state.manifest();
    LeaderEpochs journaled = LeaderEpochs.ofStarts(manifest.epochs());
    journaledEpochsEnd = Math.min(manifest.epochsEnd(), rewrittenFrom(journaled));
    epochs = journaled.continuedAt(journaledEpochsEnd, written);
  }

  /**
   * After a power loss, new records can take the offsets of unflushed ones before the next manifest
   * is journaled. Only the checkpoint file has their epoch then.
   *
   * @return the offset at which they begin; {@code Long.MAX_VALUE} if the file shows none
   */
  private long rewrittenFrom(LeaderEpochs journaled) {
    return written.entries().stream()
        .filter(entry -> entry.startOffset() >= state.manifest().flushedOffset())
        .filter(entry -> entry.epoch() >= journaled.latest())
        .filter(entry -> entry.epoch() <= state.leaderEpochMax())
        .filter(entry -> entry.epoch() != journaled.epochAt(entry.startOffset()))
        .mapToLong(LeaderEpochs.Entry::startOffset)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** Takes the segments from an index on out of the log, the last one first. */
  private void setAsideFrom(int index) throws IOException {
    while (segments.size() > index) {
      Segment segment = segments.removeLast();
      setAside.addSegment(segment.file().path(), segment.baseOffset());
      segment.deleteIndexes();
    }
    disk.forceDirectory(directory);
  }

  /** Removes snapshots that are not {@linkplain SnapshotAges#needed needed}. */
  private void removeStraySnapshots(PartitionFiles files) throws IOException {
    boolean hasLostRecords = files.snapshots().higher(logEndOffset) != null;
    SnapshotAges ages =
        new SnapshotAges(
            disk, snapshots, new LogHistory(segments, epochs), nowMs, config.earlyExpirationMs());
    removeSnapshots(files, ages.needed(files.snapshots(), logEndOffset));
    for (String copy : files.namesEndingIn(ProducerSnapshots.COPY_SUFFIX)) {
      if (!copy.equals(ProducerSnapshots.copyName(segments.get(0).baseOffset()))) {
        Removal.delete(disk, directory.resolve(copy));
      }
    }
    if (hasLostRecords) {
      // After another crash, their snapshot must not describe the new records at these offsets.
      disk.forceDirectory(directory);
    }
  }

  private void removeSnapshots(PartitionFiles files, Set<Long> kept) throws IOException {
    for (long offset : files.snapshots()) {
      if (!kept.contains(offset)) {
        Removal.delete(disk, LogFileNames.file(directory, offset, LogFileNames.PRODUCER_SNAPSHOT));
      }
    }
    files.snapshots().retainAll(kept);
  }

  /** The last segment that begins at or before an offset, or the first one. */
  private int floor(long offset) {
    int found = 0;
    for (int i = 0; i < segments.size() && segments.get(i).baseOffset() <= offset; i++) {
      found = i;
    }
    return found;
  }
}
