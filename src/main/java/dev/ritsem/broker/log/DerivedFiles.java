package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.index.IndexFile;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.recovery.ProducerReplay;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.recovery.ReplayTurn;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentHealth;
import dev.ritsem.broker.log.segment.SegmentIndexer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the indexes and producer snapshots of an open log, and rebuilds them from its records.
 * Only the files of closed segments are rebuilt, so a rebuild never competes with an append: an
 * active segment with a damaged index is rolled first.
 */
public final class DerivedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DerivedFiles.class);

  private final Log log;
  private final Disk disk;
  private final Object fileChanges;

  /** Segments with foreign indexes, or without an intact snapshot at their base offset. */
  private final Set<Segment> doubtful = ConcurrentHashMap.newKeySet();

  /** The segment whose files are being rebuilt. */
  private volatile @Nullable Segment rebuilding;

  /** The last snapshot for which retention has waited. For the log's writer. */
  private long awaitedSnapshot = -1;

  /**
   * @param fileChanges the lock without which the log is not closed
   */
  DerivedFiles(Log log, Disk disk, Object fileChanges) {
    this.fileChanges = fileChanges;
    this.log = log;
    this.disk = disk;
  }

  /** Whether {@link #rebuild} has work. For the log's writer; may roll the active segment. */
  public boolean prepareRebuild() {
    List<Segment> segments = log.published().segments();
    // Damaged records contradict an intact index too, and must be located first.
    if ((doubtful.isEmpty() && segments.stream().noneMatch(DerivedFiles::hasDamagedIndex))
        || log.integrity().needsVerification()) {
      return false;
    }
    Segment active = segments.getLast();
    if (hasDamagedIndex(active) && active.health().damage().isEmpty()) {
      replaceIndexesOf(active);
    }
    return true;
  }

  private void replaceIndexesOf(Segment active) {
    if (active.sizeInBytes() > 0) {
      log.roll();
      return;
    }
    try {
      active.resetIndexes();
      active.indexesRebuilt();
      active.transactionIndex().reset();
    } catch (IOException e) {
      throw new LogIoException("rebuild the indexes of", active.file().path(), e);
    }
  }

  private static boolean hasDamagedIndex(Segment segment) {
    return segment.hasDamagedIndex() || segment.hasDamagedTransactionIndex();
  }

  /** Rebuilds all files that are damaged or in doubt. Any thread; blocks. */
  public void rebuild() {
    PublishedView view = log.published();
    for (int index = 0; index < view.segmentCount(); index++) {
      Segment segment = view.segments().get(index);
      try {
        if (hasDamagedIndex(segment) || doubtful.contains(segment)) {
          rebuild(view, index);
        }
      } catch (NoSuchFileException e) {
        LOG.debug("{}: deleted before its indexes were rebuilt", segment);
      } catch (IOException e) {
        throw new LogIoException("rebuild the indexes of", segment.file().path(), e);
      }
    }
    doubtful.removeIf(segment -> segment.health().isRemoved());
  }

  /** Rebuilds those files of a segment that are damaged or foreign. Blocks. */
  void rebuild(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    synchronized (fileChanges) {
      rebuilding = segment;
      doubtful.remove(segment);
      try {
        if (log.isOpen() && !segment.health().isRemoved()) {
          rebuildFiles(view, index);
        }
      } finally {
        rebuilding = null;
      }
    }
  }

  private void rebuildFiles(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    if (index > 0) {
      var _ = snapshotAt(view, segment.baseOffset());
    } else {
      restoreFirstSnapshot(view.history());
    }
    if (index == view.segmentCount() - 1) {
      return;
    }
    for (IndexFile file : segment.indexFiles()) {
      if (file.damage() != null) {
        LOG.warn("{}: {}; rebuilding it from the records", file.path(), file.damage());
      }
    }
    boolean foreign = segment.hasForeignIndexes();
    if (foreign || segment.hasDamagedIndex()) {
      SegmentIndexer.rebuild(segment, log.config().indexIntervalBytes());
    }
    if (foreign || segment.hasDamagedTransactionIndex()) {
      rebuildTransactionIndex(view, index);
    }
  }

  private void rebuildTransactionIndex(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    List<AbortedTransaction> aborted = new ArrayList<>();
    long firstDamaged;
    try (ReplayTurn turn = snapshots().newReplayTurn()) {
      ProducerStates producers = new ProducerStates(log.id().topicPartition());
      firstDamaged =
          replay(view, index, producers, turn, segment.baseOffset())
              .indexingInto((same, transaction) -> aborted.add(transaction))
              .upTo(view.endOffsetOf(index), snapshots().offsets());
    }
    // Damaged batches may be markers. After their repair the log is opened again.
    if (firstDamaged == LogManifest.NO_REPLAY) {
      segment.transactionIndex().replace(aborted);
    } else {
      log.integrity().replayedAcross(firstDamaged);
    }
  }

  private ProducerReplay replay(
      PublishedView view,
      int lastIndex,
      ProducerStates producers,
      ReplayTurn turn,
      long indexFrom) {
    LogHistory history = new LogHistory(view.segments().subList(0, lastIndex + 1), view.epochs());
    return new ProducerReplay(
        snapshots(),
        producers,
        turn,
        history,
        log.config(),
        log.integrity().durableLogStartOffset(),
        indexFrom);
  }

  /**
   * Reads the indexes of a segment and the snapshot at its base, and has those rebuilt that are
   * damaged or foreign. Any thread; blocks.
   *
   * @return the number of damaged files
   */
  public int verify(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    int damagedIndexes = segment.verifyIndexes();
    boolean lacksSnapshot =
        index > 0 ? !isIntact(view, segment.baseOffset()) : restoreFirstSnapshot(view.history());
    if (segment.health().isRemoved()) {
      return 0;
    }
    if (lacksSnapshot || (segment.hasForeignIndexes() && index < view.segmentCount() - 1)) {
      distrust(segment);
    }
    return damagedIndexes + (lacksSnapshot ? 1 : 0);
  }

  /** Has the foreign indexes and the damaged snapshot of a segment rebuilt. Any thread. */
  void distrust(Segment segment) {
    if (doubtful.add(segment)) {
      log.integrity().changed();
    }
  }

  /**
   * Writes the first snapshot from its copy, or the copy from the snapshot, unless both are intact.
   *
   * @return whether the snapshot itself was restored
   */
  private synchronized boolean restoreFirstSnapshot(LogHistory history) throws IOException {
    long offset = history.firstBase();
    SegmentHealth health = history.segments().get(0).health();
    if (offset == 0 || health.isRemoved()) {
      return false;
    }
    boolean hasOriginal = snapshots().hasOriginal(offset, history);
    boolean hasCopy = snapshots().hasCopy(offset, history);
    if (!hasOriginal && !hasCopy) {
      health.lostSnapshot();
    } else if (!hasOriginal) {
      LOG.info("{} is damaged or missing; restoring it from its copy", snapshots().at(offset));
      snapshots().restoreOriginal(offset);
      return true;
    } else if (!hasCopy) {
      snapshots().copyOriginal(offset);
    }
    return false;
  }

  /** Gives a closed log its first snapshot, from which the next start replays all records. */
  public void replaceFirstSnapshot(List<ProducerState> producers) {
    LogHistory history = log.published().history();
    long offset = history.firstBase();
    try {
      disk.open(LogFileNames.file(log.directory(), offset, LogFileNames.REPLAY)).close();
      disk.forceDirectory(log.directory());
      ByteBuffer content = snapshots().encode(offset, history, producers);
      snapshots().writeCopy(offset, content);
      snapshots().writeDurably(offset, history, content);
    } catch (IOException e) {
      throw new LogIoException("write", snapshots().at(offset), e);
    }
  }

  /**
   * Copies the snapshot of a segment that is about to become the first one. For the log's writer.
   *
   * @return whether retention may delete the earlier segments, from which alone the snapshot can be
   *     rebuilt. It waits for one attempt
   */
  boolean prepareAsFirst(Segment segment) throws IOException {
    PublishedView view = log.published();
    long offset = segment.baseOffset();
    boolean isAwaited =
        awaitedSnapshot == offset && (doubtful.contains(segment) || segment.equals(rebuilding));
    if (view.lacksRemoteProducers() || isAwaited) {
      return false;
    }
    if (isIntact(view, offset)) {
      tryToCopy(offset);
    } else if (awaitedSnapshot != offset) {
      awaitedSnapshot = offset;
      distrust(segment);
      return false;
    }
    return true;
  }

  /** Retention must also work on a full disk. */
  private void tryToCopy(long offset) {
    try {
      snapshots().copyOriginal(offset);
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be copied ({}); the next scrub tries again",
          snapshots().at(offset),
          e.getMessage());
    }
  }

  /**
   * The producer snapshot at the base of a segment, which is rebuilt unless it is intact. Blocks.
   */
  Path snapshotAt(PublishedView view, long offset) throws IOException {
    Path snapshot = snapshots().at(offset);
    if (offset == view.history().firstBase()) {
      restoreFirstSnapshot(view.history());
    } else if (!isIntact(view, offset)) {
      rebuildSnapshot(view, offset);
    }
    return snapshot;
  }

  private void rebuildSnapshot(PublishedView view, long offset) throws IOException {
    synchronized (fileChanges) {
      if (!log.isOpen()) {
        throw new NoSuchFileException(snapshots().at(offset).toString());
      }
      LOG.info("{} is damaged or missing; rebuilding it from the records", snapshots().at(offset));
      snapshots().writeDurably(offset, view.history(), replayedSnapshot(view, offset));
    }
  }

  private ByteBuffer replayedSnapshot(PublishedView view, long offset) throws IOException {
    try (ReplayTurn turn = snapshots().newReplayTurn()) {
      ProducerStates producers = new ProducerStates(log.id().topicPartition());
      long firstDamaged =
          replay(view, view.floor(offset - 1), producers, turn, Long.MAX_VALUE)
              .upTo(offset, snapshots().offsets());
      log.integrity().replayedAcross(firstDamaged);
      return snapshots().encode(offset, view.history(), producers.all());
    }
  }

  private boolean isIntact(PublishedView view, long snapshotOffset) throws IOException {
    return snapshots().hasOriginal(snapshotOffset, view.history());
  }

  /** The directory has another name once the log is deleted. */
  private ProducerSnapshots snapshots() {
    return new ProducerSnapshots(disk, log.directory(), log.id());
  }
}
